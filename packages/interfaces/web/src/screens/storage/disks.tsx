import { Button, FormSelect, FormSelectOption, SearchInput } from "@patternfly/react-core";
import type { DiskUse } from "@trunkline/model";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { useTyped } from "../../data/use-typed.ts";
import { poolNames } from "../../disks/pool-columns.tsx";
import { limits } from "../../limits.ts";
import { plural, dataSize, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { MoveDialog } from "./move-dialog.tsx";
import { SilentHosts } from "./silent-hosts.tsx";

export function Disks() {
  const address = useAddress();
  const typed = useTyped(address, "name");
  const disks = useAnswer("storage.disks", {}, { everyMs: limits.slowRefreshMs });
  const pools = useAnswer("storage.pools", {}, { everyMs: limits.slowRefreshMs });
  const pool = address.get("pool") ?? "";
  const text = typed.text.trim().toLowerCase();
  const clear = (): void => {
    typed.type("");
    address.set({ name: undefined, pool: undefined });
  };
  const nameOf = poolNames(pools.data?.items ?? []);
  const by = address.get("sort") ?? "allocated";
  const isDescending = (address.get("order") ?? "descending") === "descending";
  const compare = orders.get(by) ?? byAllocated;
  const sort = (key: string, down: boolean): void => {
    // Sizes start with the largest.
    const isFirstDown = key !== by && key !== "vm";
    address.set({ sort: key, order: down || isFirstDown ? "descending" : "ascending" });
  };
  const moved = address.get("move");
  return (
    <>
      <search className="tl-filters">
        <SearchInput
          aria-label="Filter by VM or image"
          placeholder="VM or image"
          value={typed.text}
          onChange={(_event, value) => typed.type(value)}
          onClear={() => typed.type("")}
        />
        <FormSelect aria-label="Storage pool" value={pool} onChange={(_event, value) => address.set({ pool: value })}>
          <FormSelectOption value="" label="All storage pools" />
          {(pools.data?.items ?? []).map(({ id }) => (
            <FormSelectOption key={id} value={id} label={nameOf(id)} />
          ))}
        </FormSelect>
      </search>
      <AnswerView answer={disks} name="disks">
        {({ items, silent }) => {
          const found = items
            .filter(
              (disk) =>
                (pool === "" || disk.pool === pool) &&
                [disk.vmName, disk.path ?? ""].some((part) => part.toLowerCase().includes(text)),
            )
            .toSorted((one, other) => (isDescending ? compare(other, one) : compare(one, other)));
          const disk = items.find((one) => keyOf(one) === moved);
          return (
            <>
              <SilentHosts silent={silent} />
              {items.length === 0 ? (
                <StateView kind="empty" title="No disks" what="The disks of all VMs show up here automatically." />
              ) : found.length === 0 ? (
                <StateView kind="no-results" title="No results" what="No disk matches the filters.">
                  <Button variant="link" onClick={clear}>
                    Clear filters
                  </Button>
                </StateView>
              ) : (
                <DataTable
                  caption="Disks"
                  exportAs="disks"
                  allRows={async () => found}
                  sorting={{ by, isDescending, change: sort }}
                  columns={columnsOf(nameOf)}
                  rows={found.slice(0, limits.linksPerTable)}
                  keyOf={keyOf}
                  nameOf={({ vmName, target }) => `${target} of ${vmName}`}
                  actionsOf={(row) => [
                    { label: "Move disk …", needs: "operator", act: () => address.set({ move: keyOf(row) }) },
                  ]}
                />
              )}
              {found.length > limits.linksPerTable && (
                <p className="tl-subtle">
                  {limits.linksPerTable} of {plural(found.length, "disk")}. Use the filters to find others.
                </p>
              )}
              {disk !== undefined && (
                <MoveDialog
                  key={keyOf(disk)}
                  disk={disk}
                  pools={pools.data?.items ?? []}
                  close={() => address.set({ move: undefined })}
                />
              )}
            </>
          );
        }}
      </AnswerView>
    </>
  );
}

const keyOf = ({ vm, host, target }: DiskUse): string => `${vm} ${host} ${target}`;

type Order = (one: DiskUse, other: DiskUse) => number;

const byAllocated: Order = (one, other) => (one.heldBytes ?? -1) - (other.heldBytes ?? -1);

const orders = new Map<string, Order>([
  ["vm", (one, other) => one.vmName.localeCompare(other.vmName)],
  ["size", (one, other) => (one.capacityBytes ?? -1) - (other.capacityBytes ?? -1)],
  ["allocated", byAllocated],
  ["snapshots", (one, other) => (one.snapshots ?? -1) - (other.snapshots ?? -1)],
]);

const columnsOf = (nameOf: (pool: string) => string): readonly Column<DiskUse>[] => [
  { title: "VM", sort: "vm", cell: ({ vm, vmName }) => <ScreenLink to={`/vms/${vm}`}>{vmName}</ScreenLink> },
  { title: "Disk", cell: ({ target, device }) => (device === "disk" ? target : `${target} (${device})`) },
  { title: "Pool", cell: ({ pool, host }) => (pool === null ? `None (on ${host})` : nameOf(pool)) },
  { title: "Size", sort: "size", isNumber: true, cell: ({ capacityBytes }) => dataSize(capacityBytes) },
  { title: "Allocated", sort: "allocated", isNumber: true, cell: ({ heldBytes }) => dataSize(heldBytes) },
  { title: "Snapshots", sort: "snapshots", isNumber: true, cell: ({ snapshots }) => snapshots ?? unknown },
  { title: "Checkpoints", isNumber: true, cell: ({ checkpoints }) => checkpoints ?? unknown },
  { title: "Also used by", cell: ({ usedBy }) => usedBy.map(({ vmName }) => vmName).join(", ") || "Nobody" },
  { title: "Image", cell: ({ path }) => <span className="tl-subtle tl-path">{path ?? unknown}</span> },
];
