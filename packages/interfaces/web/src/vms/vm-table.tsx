import { useState } from "react";
import type { VmEntry, VmObservation, VmPowerAction } from "@trunkline/model";
import { AlarmMark } from "../alarms/active-alarms.tsx";
import { LoadBar } from "../controls/load-bar.tsx";
import { PowerLabel } from "../controls/power-label.tsx";
import { ScreenLink } from "../controls/screen-link.tsx";
import { bulkActionTexts } from "../show/bulk-action-text.ts";
import { moment } from "../show/time.ts";
import { gibibytes, megabits, unknown } from "../show/units.ts";
import { DataTable } from "../table/data-table.tsx";
import type { Column, DataTableProps, Selection, Sorting } from "../table/data-table.tsx";
import type { RowAction } from "../table/row-menu.tsx";
import { PowerDialog } from "./power-dialog.tsx";
import { hasDialog, powerActionsOf } from "./power-texts.ts";
import { uptimeText } from "./uptime-text.ts";
import { usePower } from "./use-power.ts";
import { isOffered, whyRefused } from "../show/refusal.ts";

export interface VmTableProps extends Pick<DataTableProps<VmEntry>, "exportAs" | "allRows"> {
  readonly vms: readonly VmEntry[];
  readonly columns?: readonly Column<VmEntry>[];
  readonly rowLimit?: number | undefined;
  readonly sorting?: Sorting;
  readonly selection?: Selection;
}

const pageOf = ({ id }: VmObservation): string => `/vms/${id}`;

export function VmTable({ vms, columns = columnsOnHost, ...others }: VmTableProps) {
  const power = usePower();
  const [asked, setAsked] = useState<{ readonly vm: VmEntry; readonly action: VmPowerAction }>();
  const ask = (vm: VmEntry, action: VmPowerAction): void => {
    if (hasDialog(action)) setAsked({ vm, action });
    else power.act(vm, action);
  };
  return (
    <>
      <DataTable
        caption="Virtual machines"
        columns={columns}
        rows={vms}
        keyOf={({ id, host }) => `${id} ${host}`}
        selectionKeyOf={({ id }) => id}
        nameOf={({ name }) => name}
        pageOf={pageOf}
        actionsOf={(vm) => actionsOf(vm, ask)}
        {...others}
      />
      {asked !== undefined && (
        <PowerDialog
          action={asked.action}
          vms={new Map([[asked.vm.id, asked.vm]])}
          power={power}
          close={() => setAsked(undefined)}
        />
      )}
    </>
  );
}

function actionsOf(vm: VmEntry, ask: (vm: VmEntry, action: VmPowerAction) => void): readonly RowAction[] {
  const { id, name, allows } = vm;
  const { actions } = vm.activity;
  if (allows !== undefined)
    return [{ label: isOffered(actions.migrate) ? "Migrate" : "Check migration", address: `/migrate?vm=${id}` }];
  return [
    { label: "Migrate", address: `/migrate?vm=${id}`, why: whyRefused(actions.migrate) },
    ...(isOffered(actions.console)
      ? [{ label: "Console", address: `/vms/${id}/console`, why: whyRefused(actions.console) }]
      : []),
    ...powerActionsOf(vm).map((action, at) => ({
      why: whyRefused(actions[action]),
      label: bulkActionTexts[action].title,
      act: () => ask(vm, action),
      needs: "operator" as const,
      isNewGroup: at === 0,
    })),
    {
      label: "Add rule …",
      address: `/rules?${new URLSearchParams({ add: "yes", vm: name }).toString()}`,
      isNewGroup: true,
    },
  ];
}

const firstOf = (values: readonly string[] | undefined): string => {
  const [first = unknown, ...others] = values ?? [];
  return others.length === 0 ? first : `${first} +${others.length}`;
};

export const vmColumns = {
  name: { title: "Name", sort: "name", cell: (vm) => <ScreenLink to={pageOf(vm)}>{vm.name}</ScreenLink> },
  power: {
    title: "State",
    sort: "power",
    cell: (vm) => (
      <>
        <PowerLabel vm={vm} />
        <AlarmMark of={vm} />
      </>
    ),
  },
  host: {
    title: "Host",
    sort: "host",
    cell: ({ host }) => <ScreenLink to={`/hosts/${encodeURIComponent(host)}`}>{host}</ScreenLink>,
  },
  addresses: {
    title: "IP address",
    cell: ({ addresses }) => <span title={addresses?.join(", ")}>{firstOf(addresses)}</span>,
  },
  macs: { title: "MAC address", cell: ({ macs }) => <span title={macs.join(", ")}>{firstOf(macs)}</span> },
  uptime: {
    title: "Uptime",
    isNumber: true,
    sort: "runningSince",
    cell: ({ runningSince, observedAt }) =>
      runningSince === undefined ? (
        unknown
      ) : (
        <span title={`Running since ${moment(Date.parse(runningSince))}`}>
          {uptimeText(Date.parse(observedAt) - Date.parse(runningSince))}
        </span>
      ),
  },
  cpu: {
    title: "CPU",
    sort: "cpuUsedRatio",
    cell: ({ name, cpuUsedRatio }) => <LoadBar name={`CPU of ${name}`} ratio={cpuUsedRatio} />,
  },
  vcpus: { title: "vCPUs", isNumber: true, cell: ({ vcpus }) => vcpus },
  memory: { title: "Memory", isNumber: true, sort: "memoryMiB", cell: ({ memoryMiB }) => gibibytes(memoryMiB) },
  memoryUsed: { title: "Memory used", isNumber: true, cell: ({ memoryInUseMiB }) => gibibytes(memoryInUseMiB) },
  networkIn: { title: "Network in", isNumber: true, cell: ({ rxBps }) => megabits(rxBps) },
  networkOut: { title: "Network out", isNumber: true, cell: ({ txBps }) => megabits(txBps) },
  uuid: { title: "UUID", cell: ({ id }) => id },
} as const satisfies Readonly<Record<string, Column<VmEntry>>>;

const columnsOnHost: readonly Column<VmEntry>[] = [
  vmColumns.name,
  vmColumns.power,
  vmColumns.addresses,
  vmColumns.cpu,
  vmColumns.memory,
  vmColumns.memoryUsed,
  vmColumns.networkIn,
  vmColumns.networkOut,
];
