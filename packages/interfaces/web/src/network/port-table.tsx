import { LoadBar } from "../controls/load-bar.tsx";
import { ScreenLink } from "../controls/screen-link.tsx";
import { StateLabel } from "../controls/state-label.tsx";
import { megabits, speed, unknown } from "../show/units.ts";
import { DataTable } from "../table/data-table.tsx";
import type { Column } from "../table/data-table.tsx";
import { listText, taggedText, untaggedOf } from "./port-rows.ts";
import type { PortRow } from "./port-rows.ts";

export function PortTable({ device, rows }: { readonly device: string; readonly rows: readonly PortRow[] }) {
  const hasState = rows.some(({ state }) => state !== undefined);
  return (
    <DataTable
      caption={`Ports of ${device}`}
      exportAs={`ports-${device}`}
      columns={hasState ? columns : columns.filter(({ title }) => title !== "State")}
      rows={rows}
      keyOf={({ name }) => name}
    />
  );
}

const states = {
  up: <StateLabel status="success">Up</StateLabel>,
  down: <StateLabel>Down</StateLabel>,
  disabled: <StateLabel>Disabled</StateLabel>,
  blocked: (
    <StateLabel status="info" title="Spanning tree blocks this port">
      Blocked
    </StateLabel>
  ),
} as const;

const loadOf = ({ speedBps = 0, receivedBps, sentBps }: PortRow): number | null =>
  speedBps === 0 || (receivedBps ?? sentBps) === null ? null : Math.max(receivedBps ?? 0, sentBps ?? 0) / speedBps;

const columns: readonly Column<PortRow>[] = [
  {
    title: "Port",
    cell: ({ name, description = "", lag }) => (
      <div>
        <strong>{name}</strong>
        {lag !== undefined && lag !== name && <span className="tl-subtle"> in {lag}</span>}
        {description !== "" && <div className="tl-subtle">{description}</div>}
      </div>
    ),
  },
  { title: "State", cell: ({ state }) => (state === undefined ? unknown : states[state]) },
  {
    title: "Connected to",
    cell: ({ peer }) =>
      peer === undefined ? (
        unknown
      ) : (
        <span>
          {peer.page === undefined ? peer.device : <ScreenLink to={peer.page}>{peer.device}</ScreenLink>}{" "}
          <span className="tl-subtle">{peer.port}</span>
        </span>
      ),
  },
  {
    title: "Untagged VLAN",
    cell: ({ vlans }) =>
      vlans.kind === "unknown" ? <span title={vlans.why}>Unknown</span> : listText(untaggedOf(vlans)),
  },
  {
    title: "Tagged VLANs",
    cell: ({ vlans }) => (vlans.kind === "unknown" ? <span title={vlans.why}>Unknown</span> : taggedText(vlans)),
  },
  { title: "MTU", isNumber: true, cell: ({ mtu }) => mtu ?? unknown },
  { title: "Speed", isNumber: true, cell: ({ speedBps }) => speed(speedBps) },
  { title: "In", isNumber: true, cell: ({ receivedBps }) => megabits(receivedBps) },
  { title: "Out", isNumber: true, cell: ({ sentBps }) => megabits(sentBps) },
  {
    title: "Load",
    cell: (port) => (loadOf(port) === null ? unknown : <LoadBar name={`Load of ${port.name}`} ratio={loadOf(port)} />),
  },
];
