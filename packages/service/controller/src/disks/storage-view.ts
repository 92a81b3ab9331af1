/** Combines the readings of all hosts into a list of storage pools and a list of disks. Pure. */
import { basename, dirname } from "node:path";
import type {
  DiskBacking,
  DiskUse,
  FolderProof,
  HostName,
  SizedDisk,
  SpaceHistory,
  StoragePool,
  VmId,
} from "@trunkline/model";
import type { VmDisks } from "@trunkline/ports";
import { fullAt, growthPerDay } from "@trunkline/scheduler";
import { isWrittenTo } from "../facts/disks/disk-place.ts";
import { nameOf } from "../facts/disks/disk-identity.ts";
import { isCephImage, isInCephPool } from "../facts/disks/network-disks.ts";
import { withProofs } from "./inspect-pools.ts";
import type { HostPool } from "./inspect-pools.ts";

export interface StorageReadings {
  readonly pools: readonly HostPool[];
  readonly disks: ReadonlyMap<HostName, readonly VmDisks[]>;
  readonly proofs: readonly FolderProof[];
  readonly histories: readonly SpaceHistory[];
  readonly nowMs: number;
  /** Hosts of the running VMs. A disk that several hosts report is listed for this host. */
  readonly runsOn?: ReadonlyMap<VmId, HostName>;
}

export interface StorageView {
  readonly pools: readonly ViewedPool[];
  readonly disks: readonly DiskUse[];
}

export interface ViewedPool extends StoragePool {
  readonly space: string;
}

export function viewStorage({ pools: read, disks, proofs, histories, nowMs, runsOn }: StorageReadings): StorageView {
  const pools = withProofs(read, proofs);
  const folders = [...Map.groupBy(pools, ({ folder, name }) => JSON.stringify([folder, name])).values()];
  const idOf = new Map(
    folders.flatMap((same) => {
      const id = poolId(same);
      return same.map((pool) => [pool, id] as const);
    }),
  );
  // During a migration, both hosts report the VM with the same images.
  const copies = Map.groupBy(imagesIn(pools, disks), ({ vm, disk, image }) => `${vm} ${disk.target} ${image}`);
  const images = [...copies.values()].flatMap(
    (same) => same.find(({ vm, host }) => runsOn?.get(vm) === host) ?? same.slice(0, 1),
  );
  const byImage = Map.groupBy(images, ({ image }) => image);
  const uses = images.map(({ vm, vmName, host, disk, image, pool, counts }): DiskUse => ({
    vm,
    vmName,
    host,
    target: disk.target,
    device: disk.device,
    path: disk.backing.kind === "empty" ? null : nameOf(disk.backing),
    pool: (pool && idOf.get(pool)) ?? null,
    format: disk.format,
    capacityBytes: disk.capacityBytes,
    heldBytes: disk.allocatedBytes,
    ...counts,
    usedBy: (byImage.get(image) ?? [])
      .filter((other) => other.vm !== vm)
      .map((other) => ({ vm: other.vm, vmName: other.vmName, host: other.host })),
  }));
  const bySpace = Map.groupBy(folders, ([first]) => first?.space ?? "");
  const promised = new Map<string, number>();
  for (const [one] of byImage.values()) {
    const space = one?.pool?.space;
    if (one !== undefined && space !== undefined)
      promised.set(space, (promised.get(space) ?? 0) + stillToFill(one.disk));
  }
  const provisioned = Map.groupBy(
    [...byImage.values()].flatMap((same) => same.slice(0, 1)),
    ({ pool }) => pool && idOf.get(pool),
  );
  const byPool = Map.groupBy(uses, ({ pool }) => pool);
  const listed = folders.flatMap((same): readonly ViewedPool[] => {
    const [first] = same.toSorted(byHost);
    if (first === undefined) return [];
    const { name, type, path = null, isActive, space, capacityBytes = null, freeBytes = null } = first;
    const id = poolId(same);
    const neighbours = (bySpace.get(space) ?? []).map(poolId);
    const samples = histories.find((history) => neighbours.includes(history.space))?.samples ?? [];
    const growth = growthPerDay(samples, nowMs);
    return [
      {
        id,
        name,
        type,
        path,
        hosts: same.map(({ host }) => host).toSorted(),
        isActive,
        capacityBytes,
        freeBytes,
        promisedBytes: promised.get(space) ?? 0,
        provisionedBytes: (provisioned.get(id) ?? []).reduce((sum, { disk }) => sum + (disk.capacityBytes ?? 0), 0),
        growthBytesPerDay: growth,
        fullAt: freeBytes === null ? null : fullAt(freeBytes, growth, nowMs),
        sharesSpaceWith: neighbours.filter((other) => other !== id),
        diskCount: byPool.get(id)?.length ?? 0,
        space,
      },
    ];
  });
  return { pools: listed.toSorted(fullestFirst), disks: uses.toSorted(byName) };
}

interface FoundImage extends Pick<DiskUse, "vm" | "vmName" | "host"> {
  readonly disk: SizedDisk;
  /** Identifies the image. Equal for all VMs that use the same image. */
  readonly image: string;
  readonly pool: HostPool | undefined;
  readonly counts: Pick<DiskUse, "snapshots" | "checkpoints">;
}

const imagesIn = (pools: readonly HostPool[], disks: StorageReadings["disks"]): readonly FoundImage[] => {
  const byPath = new Map(
    pools.flatMap((pool) => (pool.path === undefined ? [] : [[`${pool.host} ${pool.path}`, pool]])),
  );
  const cephPools = Map.groupBy(
    pools.filter(({ ceph }) => ceph !== undefined),
    ({ host }) => host,
  );
  return [...disks].flatMap(([host, vms]) =>
    vms.flatMap(({ vm, name, disks: own, snapshotCount, checkpointCount }) =>
      own
        .filter(({ backing }) => backing.kind !== "empty")
        .map((disk): FoundImage => {
          const { backing } = disk;
          const path = backing.kind === "file" || backing.kind === "block" ? backing.path : undefined;
          const pool = isCephImage(backing)
            ? cephPools.get(host)?.find(({ ceph }) => isInCephPool(backing, ceph))
            : path === undefined
              ? undefined
              : byPath.get(`${host} ${dirname(path)}`);
          const file = path === undefined ? nameOf(backing) : basename(path);
          const image = pool === undefined ? placeText(host, backing) : `${pool.folder}/${file}`;
          const counts = { snapshots: snapshotCount, checkpoints: checkpointCount };
          return { vm, vmName: name, host, disk, image, pool, counts };
        }),
    ),
  );
};

function placeText(host: HostName, backing: DiskBacking): string {
  if (backing.kind !== "network") return `${host} ${nameOf(backing)}`;
  // A Ceph monitor listens on two ports, and definitions may name either one or none.
  const servers = backing.protocol === "rbd" ? backing.hosts.map(({ name }) => name).toSorted() : backing.hosts;
  return JSON.stringify([backing.protocol, backing.name, servers]);
}

const stillToFill = (disk: SizedDisk): number =>
  isWrittenTo(disk) && disk.capacityBytes !== null && disk.allocatedBytes !== null
    ? Math.max(0, disk.capacityBytes - disk.allocatedBytes)
    : 0;

function poolId(same: readonly HostPool[]): string {
  const [first] = same.toSorted(byHost);
  return `${first?.host ?? ""}/${first?.name ?? ""}`;
}

const byHost = (one: HostPool, other: HostPool): number =>
  order(`${one.host}/${one.name}`, `${other.host}/${other.name}`);
const usedRatio = ({ capacityBytes, freeBytes }: StoragePool): number =>
  capacityBytes === null || freeBytes === null ? -1 : 1 - freeBytes / Math.max(1, capacityBytes);
const fullestFirst = (one: StoragePool, other: StoragePool): number =>
  usedRatio(other) - usedRatio(one) || order(one.id, other.id);
const byName = (one: DiskUse, other: DiskUse): number =>
  order(`${one.vmName} ${one.vm} ${one.target}`, `${other.vmName} ${other.vm} ${other.target}`);
const order = (one: string, other: string): number => (one < other ? -1 : Number(one > other));
