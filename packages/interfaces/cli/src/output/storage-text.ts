import { countText, tableLines } from "@trunkline/model";
import type { DiskUse, LeftoverStatus, SilentHost, StoragePlan, StoragePool } from "@trunkline/model";
import { ageLines, percent, size } from "./units.ts";
import type { Lines } from "./lines.ts";

export function storageListText(pools: readonly StoragePool[]): Lines {
  if (pools.length === 0) return "no host reports a storage pool; virsh pool-define-as adds one";
  return tableLines(pools, [
    { title: "POOL", value: ({ id }) => id },
    { title: "ALSO ON", value: ({ hosts }) => (hosts.length > 1 ? countText(hosts.length - 1, "host") : "–") },
    { title: "STATE", value: ({ isActive }) => (isActive ? "active" : "inactive") },
    { title: "SIZE", value: ({ capacityBytes }) => size(capacityBytes), isNumber: true },
    { title: "FREE", value: ({ freeBytes }) => size(freeBytes), isNumber: true },
    { title: "PROVISIONED", value: provisionedText, isNumber: true },
    { title: "GROWTH/DAY", value: ({ growthBytesPerDay }) => size(growthBytesPerDay), isNumber: true },
    { title: "FULL ON", value: ({ fullAt }) => fullAt?.slice(0, "2026-01-01".length) ?? "–" },
    { title: "DISKS", value: ({ diskCount }) => String(diskCount), isNumber: true },
  ]);
}

function provisionedText({ provisionedBytes, capacityBytes }: StoragePool): string {
  if (provisionedBytes === undefined || capacityBytes === null || capacityBytes === 0) return size(provisionedBytes);
  return `${size(provisionedBytes)} (${percent(provisionedBytes / capacityBytes)})`;
}

export function diskListText(disks: readonly DiskUse[], verbose = false): Lines {
  if (disks.length === 0) return "no disks";
  const isShared = disks.some(({ usedBy }) => usedBy.length > 0);
  return tableLines(
    disks,
    [
      { title: "VM", value: ({ vmName }) => vmName },
      { title: "DISK", value: ({ target }) => target },
      { title: "POOL", value: ({ pool, host }) => pool ?? `– (${host})` },
      { title: "SIZE", value: ({ capacityBytes }) => size(capacityBytes), isNumber: true },
      { title: "ALLOCATED", value: ({ heldBytes }) => size(heldBytes), isNumber: true },
      { title: "SNAPSHOTS", value: ({ snapshots }) => String(snapshots ?? "–"), isNumber: true },
      { title: "CHECKPOINTS", value: ({ checkpoints }) => String(checkpoints ?? "–"), isNumber: true, isDetail: true },
      {
        title: "ALSO USED BY",
        value: ({ usedBy }) => usedBy.map(({ vmName }) => vmName).join(", ") || "–",
        isDetail: !isShared,
      },
      { title: "IMAGE", value: ({ path }) => path ?? "–" },
    ],
    verbose,
  );
}

export function leftoversText(leftovers: readonly LeftoverStatus[]): Lines {
  if (leftovers.length === 0) return "no migration or disk move left a file behind";
  const lines = leftovers.flatMap(({ id, host, path, vmName, replacedBy, leftAt, bytes, why }) => [
    `${id}  ${path} on ${host}, ${size(bytes)}`,
    `  ${vmName} left it on ${leftAt.slice(0, "2026-01-01".length)}, and uses ${replacedBy.path} on ${replacedBy.host}`,
    ...(why.length === 0 ? ["  no host uses the file"] : why.map((reason) => `  keep: ${reason}`)),
  ]);
  return [...lines, "no host knows whether a backup program needs a file; check this before you delete one"];
}

export function storagePlanText({ moves, stays, problems, requested, removesOld }: StoragePlan): Lines {
  const lines = [
    ...moves.map(
      ({ vmName, target, from, to, bytes }, at) =>
        `${vmName} ${target}: ${size(bytes)} from ${from} to ${to}${requested[at] === undefined ? "" : ` (${requested[at]})`}`,
    ),
    ...stays.map(({ vmName, target, why }) => `${vmName} ${target} stays: ${why}`),
    ...problems,
  ];
  if (lines.length === 0) return "no disk needs to move";
  if (moves.length === 0) return lines;
  const old = removesOld
    ? "unused old images are deleted afterwards"
    : "the old images stay and take space until you delete them: trunkline disk leftovers";
  return [...lines, old, ...(requested.length === 0 ? [] : ["follow the disk moves with: trunkline migration list"])];
}

export const silentLines = (silent: readonly SilentHost[], readAt?: string): readonly string[] => [
  ...silent.map(
    ({ host, why, isInStandby }) =>
      `${host} is missing in this list, because ${isInStandby === true ? why : `it is unreachable: ${why}`}`,
  ),
  ...ageLines("The storage", readAt, "; --fresh reads it now"),
];
