import type { StoragePool } from "@trunkline/model";
import { LoadBar } from "../controls/load-bar.tsx";
import { ScreenLink } from "../controls/screen-link.tsx";
import { StateLabel } from "../controls/state-label.tsx";
import { date } from "../show/time.ts";
import { dataSize, percent, plural, unknown } from "../show/units.ts";
import type { Column } from "../table/data-table.tsx";

export const disksOf = (pool: string): string => `/storage?show=disks&pool=${encodeURIComponent(pool)}`;

/** Returns the name that all pages use for the ID of a pool. It contains the host only if several pools have this name. */
export function poolNames(pools: readonly StoragePool[]): (id: string) => string {
  const names = new Map(pools.map(({ id, name }) => [id, name]));
  const counts = new Map<string, number>();
  for (const { name } of pools) counts.set(name, (counts.get(name) ?? 0) + 1);
  return (id) => {
    const name = names.get(id);
    return name !== undefined && counts.get(name) === 1 ? name : id;
  };
}

const usedRatio = ({ capacityBytes, freeBytes }: StoragePool): number | null =>
  capacityBytes === null || freeBytes === null ? null : 1 - freeBytes / Math.max(1, capacityBytes);

function Provisioned({ pool }: { readonly pool: StoragePool }) {
  const { provisionedBytes, capacityBytes, promisedBytes, freeBytes } = pool;
  const ratio =
    provisionedBytes === undefined || capacityBytes === null || capacityBytes === 0
      ? ""
      : ` (${percent(provisionedBytes / capacityBytes)})`;
  // The ratio follows from the size of the pool. Without it, the exported cell is a number.
  const text = (
    <>
      {dataSize(provisionedBytes)}
      <span aria-hidden>{ratio}</span>
    </>
  );
  const growth = `The disks can still grow by ${dataSize(promisedBytes)}`;
  return promisedBytes !== null && freeBytes !== null && promisedBytes > freeBytes ? (
    <StateLabel status="warning" title={`${growth}, but only ${dataSize(freeBytes)} are free`}>
      {text}
    </StateLabel>
  ) : (
    <span title={growth}>{text}</span>
  );
}

export function poolColumns(all: readonly StoragePool[]): readonly Column<StoragePool>[] {
  const nameOf = poolNames(all);
  return [
    {
      title: "Pool",
      cell: ({ id, path, isActive }) => (
        <span>
          <strong title={path ?? undefined}>{nameOf(id)}</strong>{" "}
          {!isActive && <StateLabel status="warning">Inactive</StateLabel>}
        </span>
      ),
    },
    {
      title: "Hosts",
      cell: ({ hosts }) => (
        <span title={hosts.join(", ")}>
          {hosts.length > 1 ? `Shared by ${plural(hosts.length, "host")}` : hosts[0]}
        </span>
      ),
    },
    { title: "Used", cell: (pool) => <LoadBar name={`Used space of ${nameOf(pool.id)}`} ratio={usedRatio(pool)} /> },
    { title: "Size", isNumber: true, cell: ({ capacityBytes }) => dataSize(capacityBytes) },
    { title: "Free", isNumber: true, cell: ({ freeBytes }) => dataSize(freeBytes) },
    { title: "Provisioned", isNumber: true, cell: (pool) => <Provisioned pool={pool} /> },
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
}
