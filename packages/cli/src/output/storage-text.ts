import { countText, sizeText, table } from "@trunkline/model";
import type { DiskUse, LeftoverStatus, SilentHost, StoragePlan, StoragePool } from "@trunkline/model";

export function storageListText(pools: readonly StoragePool[]): string {
  if (pools.length === 0) return "no host reports a storage pool; virsh pool-define-as adds one";
  return table(pools, [
    { title: "POOL", value: ({ id }) => id },
    { title: "ALSO ON", value: ({ hosts }) => (hosts.length > 1 ? countText(hosts.length - 1, "host") : "–") },
    { title: "STATE", value: ({ isActive }) => (isActive ? "active" : "inactive") },
    { title: "SIZE", value: ({ capacityBytes }) => sizeOr(capacityBytes), isNumber: true },
    { title: "FREE", value: ({ freeBytes }) => sizeOr(freeBytes), isNumber: true },
    { title: "PROMISED", value: ({ promisedBytes }) => sizeOr(promisedBytes), isNumber: true },
    { title: "GROWTH/DAY", value: ({ growthBytesPerDay }) => sizeOr(growthBytesPerDay), isNumber: true },
    { title: "FULL ON", value: ({ fullAt }) => fullAt?.slice(0, "2026-01-01".length) ?? "–" },
    { title: "DISKS", value: ({ diskCount }) => String(diskCount), isNumber: true },
  ]);
}

export function diskListText(disks: readonly DiskUse[]): string {
  if (disks.length === 0) return "no disks";
  return table(disks, [
    { title: "VM", value: ({ vmName }) => vmName },
    { title: "DISK", value: ({ target }) => target },
    { title: "POOL", value: ({ pool, host }) => pool ?? `– (${host})` },
    { title: "SIZE", value: ({ capacityBytes }) => sizeOr(capacityBytes), isNumber: true },
    { title: "HELD", value: ({ heldBytes }) => sizeOr(heldBytes), isNumber: true },
    { title: "SNAPSHOTS", value: ({ snapshots }) => String(snapshots ?? "–"), isNumber: true },
    { title: "CHECKPOINTS", value: ({ checkpoints }) => String(checkpoints ?? "–"), isNumber: true },
    { title: "ALSO USED BY", value: ({ usedBy }) => usedBy.map(({ vmName }) => vmName).join(", ") || "–" },
    { title: "IMAGE", value: ({ path }) => path ?? "–" },
  ]);
}

export function leftoversText(leftovers: readonly LeftoverStatus[]): string {
  if (leftovers.length === 0) return "no move left a file behind";
  const lines = leftovers.flatMap(({ id, host, path, vmName, replacedBy, leftAt, bytes, why }) => [
    `${id}  ${path} on ${host}, ${sizeText(bytes)}`,
    `  ${vmName} left it on ${leftAt.slice(0, "2026-01-01".length)}, and uses ${replacedBy.path} on ${replacedBy.host}`,
    ...(why.length === 0 ? ["  no host uses the file"] : why.map((reason) => `  keep: ${reason}`)),
  ]);
  return [...lines, "no host knows whether a backup program needs a file; check this before you delete one"].join("\n");
}

export function storagePlanText({ moves, stays, problems, requested, removesOld }: StoragePlan): string {
  const lines = [
    ...moves.map(
      ({ vmName, target, from, to, bytes }, at) =>
        `${vmName} ${target}: ${sizeText(bytes)} from ${from} to ${to}${requested[at] === undefined ? "" : ` (${requested[at]})`}`,
    ),
    ...stays.map(({ vmName, target, why }) => `${vmName} ${target} stays: ${why}`),
    ...problems,
  ];
  if (lines.length === 0) return "no disk needs to move";
  if (moves.length === 0) return lines.join("\n");
  const old = removesOld
    ? "unused old images are deleted afterwards"
    : "the old images stay and take space until you delete them: trunkline disk leftovers";
  return [...lines, old, ...(requested.length === 0 ? [] : ["follow the disk moves with: trunkline move list"])].join(
    "\n",
  );
}

export const silentLines = (silent: readonly SilentHost[]): readonly string[] =>
  silent.map(({ host, why }) => `${host} is missing in this list, because it did not answer: ${why}`);

const sizeOr = (bytes: number | null): string => (bytes === null ? "–" : sizeText(bytes));
