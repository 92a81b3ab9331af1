import { useMemo, useState } from "react";
import { versionText, memoryAssignedRatio, memoryLeftMiB, memoryUsedRatio } from "@trunkline/model";
import type { HostEntry, HostObservation } from "@trunkline/model";
import { LoadBar } from "../../controls/load-bar.tsx";
import { ActButton } from "../../controls/act-button.tsx";
import { Stack } from "../../controls/columns.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { Age } from "../../show/age.tsx";
import { gibibytes, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { HostState } from "../../controls/host-state.tsx";
import { AddHost } from "./add-host.tsx";
import { CommonCpu } from "./cpu-baseline.tsx";
import { HostActions } from "./host-actions.tsx";
import { AlarmMark } from "../../alarms/active-alarms.tsx";
import { SizePanel } from "./size-panel.tsx";

const addCommand = "trunkline host add root@HOST";

const nameOrder = new Intl.Collator("en", { numeric: true });

export function Page() {
  const hosts = useAnswer("hosts.list", {});
  const address = useAddress();
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set());
  const rows = useMemo(() => hosts.data?.items.toSorted(byProblem) ?? [], [hosts.data]);
  const own = rows.flatMap(({ name, manager }) => (manager === undefined ? [name] : []));
  return (
    <>
      <ScreenHead title="Hosts" beside={hosts.data?.items.length}>
        {chosen.size > 0 && (
          <HostActions hosts={rows.filter(({ name }) => chosen.has(name))} onDone={() => setChosen(new Set())} />
        )}
        <ActButton needs="operator" variant="secondary" onAct={() => address.set({ add: "yes" })}>
          Add host
        </ActButton>
      </ScreenHead>
      {address.get("add") !== undefined && <AddHost onClose={() => address.set({ add: undefined })} />}
      <Stack>
        <AnswerView answer={hosts} name="hosts">
          {({ items }) =>
            items.length === 0 ? (
              <StateView
                kind="empty"
                title="No hosts"
                what="A host is a machine with libvirt that the controller can reach. Add the first one:"
                command={addCommand}
              />
            ) : (
              <DataTable
                caption="Hosts"
                exportAs="hosts"
                columns={columns}
                rows={rows}
                keyOf={({ name }) => name}
                pageOf={pageOf}
                actionsOf={actionsOf}
                selection={{ chosen, change: setChosen }}
              />
            )
          }
        </AnswerView>
        {hosts.data?.items[0] !== undefined && <SizePanel hosts={hosts.data.items} />}
        {own.length > 1 && <CommonCpu hosts={own.filter((name) => chosen.has(name))} />}
      </Stack>
    </>
  );
}

const pageOf = ({ name }: HostObservation): string => `/hosts/${encodeURIComponent(name)}`;

const actionsOf = (host: HostObservation) => [
  {
    label: host.manager?.allows.length === 0 ? "Check evacuation" : "Maintenance mode",
    address: `${pageOf(host)}/maintenance`,
  },
  ...(host.manager === undefined
    ? [
        { label: "Standby and wake-up", address: "/power" },
        { label: "Failover plan", address: `/high-availability?host=${encodeURIComponent(host.name)}` },
      ]
    : [{ label: `Manager ${host.manager.name}`, address: "/managers" }]),
  { label: "Tasks and events", address: `/events?about=${encodeURIComponent(host.name)}` },
  { label: "VMs", address: `/vms?host=${encodeURIComponent(host.name)}` },
  { label: "Show on map", address: `/?at=${encodeURIComponent(host.name)}` },
];

/** Hosts with the same state are sorted by name, so that rows do not move while figures change. */
const byProblem = (one: HostObservation, other: HostObservation): number =>
  problemRank(other) - problemRank(one) || nameOrder.compare(one.name, other.name);

const problemRank = ({ reach, quarantine, maintenance }: HostObservation): number =>
  reach.kind === "unreachable" ? 3 : quarantine !== undefined ? 2 : maintenance === "no" ? 0 : 1;

const columns: readonly Column<HostEntry>[] = [
  { title: "Name", cell: (host) => <ScreenLink to={pageOf(host)}>{host.name}</ScreenLink> },
  {
    title: "State",
    cell: (host) => (
      <>
        <HostState host={host} />
        <AlarmMark of={host.name} />
      </>
    ),
  },
  {
    title: "CPU",
    cell: ({ name, figures }) => <LoadBar name={`CPU of ${name}`} ratio={figures?.cpuUsedRatio ?? null} />,
  },
  { title: "Memory used", cell: (host) => <LoadBar name={`Memory of ${host.name}`} ratio={memoryUsedRatio(host)} /> },
  {
    title: "Memory assigned",
    cell: (host) => <LoadBar name={`Memory assigned on ${host.name}`} ratio={memoryAssignedRatio(host)} />,
  },
  { title: "Free for VMs", isNumber: true, cell: (host) => gibibytes(memoryLeftMiB(host)) },
  {
    title: "QEMU",
    isNumber: true,
    cell: ({ figures, manager }) =>
      figures === null || manager !== undefined ? unknown : versionText(figures.hypervisorVersion),
  },
  { title: "Last contact", isNumber: true, cell: ({ observedAt }) => <Age at={observedAt} /> },
];
