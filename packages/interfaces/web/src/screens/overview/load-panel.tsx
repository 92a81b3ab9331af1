import type { AnswerOf } from "@trunkline/api";
import { memoryUsedRatio } from "@trunkline/model";
import type { HostObservation } from "@trunkline/model";
import { HostState } from "../../controls/host-state.tsx";
import { LoadBar } from "../../controls/load-bar.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";

type Pressure = AnswerOf<"balance.show">["hosts"][number];

export interface LoadPanelProps {
  readonly hosts: readonly HostObservation[];
  readonly pressures: readonly Pressure[];
}

const shownHosts = 12;

export function LoadPanel({ hosts, pressures }: LoadPanelProps) {
  const uplinks = new Map(pressures.map(({ host, before }) => [host, before.uplinkRatio]));
  const load = (host: HostObservation): number =>
    Math.max(host.figures?.cpuUsedRatio ?? 0, memoryUsedRatio(host) ?? 0, uplinks.get(host.name) ?? 0);
  const fullest = hosts.toSorted((one, other) => load(other) - load(one)).slice(0, shownHosts);
  const columns: readonly Column<HostObservation>[] = [
    { title: "Host", cell: ({ name }) => <ScreenLink to={`/hosts/${encodeURIComponent(name)}`}>{name}</ScreenLink> },
    { title: "State", cell: (host) => <HostState host={host} /> },
    {
      title: "CPU",
      cell: ({ name, figures }) => <LoadBar name={`CPU of ${name}`} ratio={figures?.cpuUsedRatio ?? null} />,
    },
    { title: "Memory used", cell: (host) => <LoadBar name={`Memory of ${host.name}`} ratio={memoryUsedRatio(host)} /> },
    {
      title: "Uplink (average)",
      cell: ({ name }) => <LoadBar name={`Uplink of ${name}`} ratio={uplinks.get(name) ?? null} />,
    },
  ];
  return (
    <Panel
      title="Host utilization"
      beside={hosts.length > shownHosts ? <ScreenLink to="/hosts">All {hosts.length}</ScreenLink> : "highest first"}
    >
      <DataTable caption="Host utilization" columns={columns} rows={fullest} keyOf={({ name }) => name} />
    </Panel>
  );
}
