import { rateText, samplingText } from "@trunkline/model";
import type { TrafficPeer, VmId } from "@trunkline/model";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";

export function Peers({ vm }: { readonly vm: VmId }) {
  const answer = useAnswer("vms.traffic", { params: { id: vm } }, { everyMs: limits.slowRefreshMs });
  return (
    <Panel title="Network peers" beside={<ScreenLink to="/fabric?show=traffic">Measurement</ScreenLink>} isWide>
      <AnswerView answer={answer} name="network peers">
        {(traffic) => (
          <>
            {traffic.peers.length > 0 && (
              <DataTable
                caption="Peers of the VM"
                columns={columns}
                rows={traffic.peers}
                keyOf={(peer) => String(traffic.peers.indexOf(peer))}
              />
            )}
            <p className="tl-subtle">Traffic is {samplingText(traffic)}.</p>
          </>
        )}
      </AnswerView>
    </Panel>
  );
}

const columns: readonly Column<TrafficPeer>[] = [
  {
    title: "Peer",
    cell: ({ name, host }) =>
      host === null ? name : <ScreenLink to={`/vms/${encodeURIComponent(name)}`}>{name}</ScreenLink>,
  },
  { title: "Sent", isNumber: true, cell: ({ sentBps }) => rateText(sentBps) },
  { title: "Received", isNumber: true, cell: ({ receivedBps }) => rateText(receivedBps) },
  { title: "Source", cell: ({ source }) => (source === "measured" ? "Measured" : "Fabric document") },
  { title: "Path", cell: ({ path }) => path?.join(" → ") ?? "Unknown" },
  {
    title: "Trombone",
    cell: ({ path, detour }) => (detour === null ? path === null ? "Unknown" : "None" : <strong>{detour}</strong>),
  },
];
