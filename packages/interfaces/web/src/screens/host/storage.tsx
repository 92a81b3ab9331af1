import type { HostName } from "@trunkline/model";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { poolColumns } from "../../disks/pool-columns.tsx";
import { limits } from "../../limits.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";

export function Storage({ host }: { readonly host: HostName }) {
  const pools = useAnswer("storage.pools", {}, { everyMs: limits.slowRefreshMs });
  return (
    <Panel title="Storage" beside={<ScreenLink to="/storage">All storage pools</ScreenLink>}>
      <AnswerView answer={pools} name="storage pools">
        {({ items, silent }) => {
          const why = silent.find((one) => one.host === host)?.why;
          if (why !== undefined) return <p className="tl-subtle">The storage pools could not be read: {why}.</p>;
          const own = items.filter(({ hosts }) => hosts.includes(host));
          if (own.length === 0) return <p className="tl-subtle">libvirt has no storage pool on this host.</p>;
          return (
            <DataTable
              caption={`Storage pools of ${host}`}
              columns={poolColumns(items)}
              rows={own}
              keyOf={({ id }) => id}
            />
          );
        }}
      </AnswerView>
    </Panel>
  );
}
