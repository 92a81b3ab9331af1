import type { StoragePool } from "@trunkline/model";
import { LoadBar } from "../../controls/load-bar.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { date } from "../../show/time.ts";
import { plural, dataSize, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { Balance } from "./balance.tsx";
import { DrainDialog } from "./drain-dialog.tsx";
import { SilentHosts } from "./silent-hosts.tsx";

export function Pools() {
  const pools = useAnswer("storage.pools", {}, { everyMs: limits.slowRefreshMs });
  const address = useAddress();
  const drained = address.get("drain");
  return (
    <AnswerView answer={pools} name="storage pools">
      {({ items, silent }) => {
        const pool = items.find(({ id }) => id === drained);
        return (
          <>
            <SilentHosts silent={silent} />
            {items.length === 0 ? (
              <StateView
                kind="empty"
                title="No storage pools"
                what="Trunkline uses the storage pools of libvirt. Define one on a host:"
                command="virsh pool-define-as images dir --target /var/lib/libvirt/images"
              />
            ) : (
              <DataTable
                caption="Storage pools"
                columns={columns}
                rows={items}
                keyOf={({ id }) => id}
                actionsOf={({ id, diskCount }) => [
                  { label: "Show disks", address: disksOf(id) },
                  ...(diskCount === 0
                    ? []
                    : [
                        {
                          label: "Move all disks …",
                          needs: "operator" as const,
                          act: () => address.set({ drain: id }),
                        },
                      ]),
                ]}
              />
            )}
            {items.length > 0 && <Balance />}
            {pool !== undefined && <DrainDialog pool={pool} close={() => address.set({ drain: undefined })} />}
          </>
        );
      }}
    </AnswerView>
  );
}

const disksOf = (pool: string): string => `/storage?show=disks&pool=${encodeURIComponent(pool)}`;

const usedRatio = ({ capacityBytes, freeBytes }: StoragePool): number | null =>
  capacityBytes === null || freeBytes === null ? null : 1 - freeBytes / Math.max(1, capacityBytes);

const columns: readonly Column<StoragePool>[] = [
  {
    title: "Pool",
    cell: ({ name, hosts, path, isActive }) => (
      <>
        <strong title={path ?? undefined}>{name}</strong>{" "}
        {!isActive && <StateLabel status="warning">Inactive</StateLabel>}
        <div className="tl-subtle" title={hosts.join(", ")}>
          {hosts.length > 1 ? `Shared by ${plural(hosts.length, "host")}` : hosts[0]}
        </div>
      </>
    ),
  },
  { title: "Used", cell: (pool) => <LoadBar name={`Used space of ${pool.id}`} ratio={usedRatio(pool)} /> },
  { title: "Size", isNumber: true, cell: ({ capacityBytes }) => dataSize(capacityBytes) },
  { title: "Free", isNumber: true, cell: ({ freeBytes }) => dataSize(freeBytes) },
  {
    title: "Promised",
    isNumber: true,
    cell: ({ promisedBytes }) => (
      <span title="Space that disks may still take if their guests fill them">{dataSize(promisedBytes)}</span>
    ),
  },
  {
    title: "Growth per day",
    isNumber: true,
    cell: ({ growthBytesPerDay }) => (
      <span title={growthBytesPerDay === null ? "Known after three days" : undefined}>
        {dataSize(growthBytesPerDay)}
      </span>
    ),
  },
  { title: "Full on", cell: ({ fullAt }) => (fullAt === null ? unknown : date(Date.parse(fullAt))) },
  {
    title: "Disks",
    isNumber: true,
    cell: ({ id, diskCount }) => <ScreenLink to={disksOf(id)}>{diskCount}</ScreenLink>,
  },
];
