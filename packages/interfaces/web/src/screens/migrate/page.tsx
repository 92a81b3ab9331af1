/** Migrates one or more VMs: /migrate?vm=NAME&vm=NAME, or those selected in the list of VMs: /migrate?vms=selected. */
import { useMemo } from "react";
import { useSearchParams } from "react-router";
import { Alert, SearchInput } from "@patternfly/react-core";
import type { VmEntry, VmObservation } from "@trunkline/model";
import { PowerLabel } from "../../controls/power-label.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { MigrateMany } from "./migrate-many.tsx";
import { MigrateOne } from "./migrate-one.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { useTyped } from "../../data/use-typed.ts";
import { gibibytes, percent } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { limits } from "../../limits.ts";
import { useSelectedVms } from "../../vms/selection.ts";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";

function ChooseVm() {
  const { text: name, type } = useTyped(useAddress(), "name");
  const vms = useAnswer("vms.list", { query: { migrating: "once", ...(name !== "" && { name }) } });
  return (
    <>
      <SearchInput
        aria-label="Filter by name"
        placeholder="Filter by name"
        value={name}
        onChange={(_, value) => type(value)}
        onClear={() => type("")}
      />
      <AnswerView answer={vms} name="VMs">
        {({ items }) =>
          items.length === 0 ? (
            <StateView
              kind={name === "" ? "empty" : "no-results"}
              title={name === "" ? "No VMs" : `No VM matches “${name}”`}
              what="Running VMs migrate live. VMs that are off stay off."
            />
          ) : (
            <DataTable
              caption="VMs"
              columns={columns}
              rows={items}
              keyOf={({ id, host }) => `${id} ${host}`}
              pageOf={pageOf}
            />
          )
        }
      </AnswerView>
    </>
  );
}

const pageOf = ({ name }: VmObservation): string => `/migrate?vm=${encodeURIComponent(name)}`;

const columns: readonly Column<VmEntry>[] = [
  { title: "Name", cell: (vm) => <ScreenLink to={pageOf(vm)}>{vm.name}</ScreenLink> },
  { title: "State", cell: (vm) => <PowerLabel vm={vm} /> },
  { title: "Host", cell: ({ host }) => host },
  { title: "Memory", isNumber: true, cell: ({ memoryMiB }) => gibibytes(memoryMiB) },
  { title: "CPU", isNumber: true, cell: ({ cpuUsedRatio }) => percent(cpuUsedRatio) },
];

function MigrateNamed({ vms }: { readonly vms: readonly string[] }) {
  const names = useAnswer("vms.names", {}, { everyMs: limits.slowRefreshMs });
  const found = useMemo(
    () => {
      const wanted = new Set(vms);
      const matching = (names.data?.items ?? []).filter(({ id, name }) => wanted.has(id) || wanted.has(name));
      return new Map(matching.map((vm) => [String(vm.id), vm] as const));
    },
    // The list of the address is a new array at each rendering.
    [names.data, vms.join(" ")],
  );
  // The states of an earlier visit would give the plan the wrong options.
  if (found.size > 0 && names.isFetchedAfterMount) return <MigrateMany vms={found} />;
  return (
    <>
      <ScreenHead title="Migrate VMs" />
      <AnswerView answer={names} name="VMs">
        {() =>
          names.isFetchedAfterMount && (
            <StateView kind="not-found" title="VMs not found" what="No host has one of these VMs." />
          )
        }
      </AnswerView>
    </>
  );
}

export function Page() {
  const [search] = useSearchParams();
  const vms = search.getAll("vm");
  const selected = useSelectedVms();
  const isSelection = search.get("vms") === "selected";
  if (isSelection && selected.size > 0) return <MigrateNamed vms={[...selected.keys()]} />;
  const [first] = vms;
  if (first === undefined) {
    return (
      <>
        <ScreenHead title="Migrate" beside="Select a VM" />
        {isSelection && (
          <Alert component="p" isInline variant="info" title="The reload has cleared the selected VMs." />
        )}
        <ChooseVm />
      </>
    );
  }
  // The key resets the form if another VM is selected.
  return vms.length === 1 ? <MigrateOne key={first} vm={first} /> : <MigrateNamed vms={vms} />;
}
