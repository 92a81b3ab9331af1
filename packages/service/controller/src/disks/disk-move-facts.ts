import { known, reservedBytes, unknown, whyNeeded } from "@trunkline/migration";
import type { ArrivingDisk, DiskMoveFacts, Known } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { DiskMovePlan, DiskRoomForecast, HostName, VmObservation, VmSnapshot } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { StoragePoolReading, World } from "@trunkline/ports";
import { otherUsersOf, readFileNeeds } from "../facts/disks/disk-users.ts";
import { roomOn } from "../facts/disks/local-disks.ts";
import { readVmParts } from "../facts/vm-parts.ts";
import type { VmParts } from "../facts/vm-parts.ts";
import { tryRead } from "../concurrency/try-read.ts";
import { isUnlistedFile } from "./image-files.ts";
import { isExistingDevice } from "./disk-move-plan.ts";
import type { DiskMoveTarget } from "./disk-move-plan.ts";

export async function gatherDiskFacts(
  world: World,
  vm: VmObservation,
  disk: string,
  { plan, pools, storedPath, obstacle }: DiskMoveTarget,
  {
    alsoDefinedOn,
    arriving,
  }: { readonly alsoDefinedOn: readonly HostName[]; readonly arriving: readonly ArrivingDisk[] },
  signal: AbortSignal,
): Promise<DiskMoveFacts> {
  const hypervisor = world.hypervisor(vm.host);
  const [parts, users, content, checkpoints, room, cephUse] = await Promise.all([
    readVmParts(
      world,
      {
        vm: { ...vm, power: plan.offline === undefined ? "running" : "shutoff" },
        readsImage: ({ target }) => target === disk,
      },
      signal,
    ),
    otherUsersOf(world, { id: vm.id, host: vm.host, path: plan.from.path }, signal),
    contentOf(world, vm, plan, pools, signal),
    tryRead((async () => (await hypervisor.checkpoints?.(vm.id, signal))?.length ?? 0)()),
    tryRead(roomIn(world, vm, plan, pools, arriving, signal)),
    plan.from.ceph && (world.files(vm.host)?.cephImageUse(plan.from.ceph, signal) ?? unknown(noShell)),
  ]);
  const own = parts?.current.disks.find(({ target }) => target === disk);
  if (parts === undefined || own === undefined)
    throw new TrunklineError("vm.unknown", `${vm.name} left ${vm.host} while its data was being read`);
  return {
    vm: parts.current,
    host: vm.host,
    disk: own,
    plan,
    storedPath,
    users,
    content,
    room,
    ...snapshotsOf(parts, disk),
    ...(cephUse && {
      image: cephUse.known ? known({ backingChain: [], snapshots: cephUse.value.snapshots }) : cephUse,
    }),
    checkpoints,
    isEncrypted: own.isEncrypted === true,
    offline: plan.offline && {
      obstacle,
      alsoDefinedOn,
      hasSavedMemory: parts.stored.known ? known(parts.stored.value?.hasSavedMemory === true) : parts.stored,
    },
  };
}

function snapshotsOf(
  { snapshots, images }: VmParts,
  disk: string,
): Pick<DiskMoveFacts, "snapshots" | "revertingSnapshots" | "image"> {
  if (!snapshots.known) return { snapshots };
  const named = (disksOf: (snapshot: VmSnapshot) => readonly string[] | undefined): readonly string[] =>
    snapshots.value.flatMap((snapshot) => (disksOf(snapshot)?.includes(disk) === true ? [snapshot.name] : []));
  return {
    snapshots: known(named(({ disks }) => disks)),
    revertingSnapshots: named(({ otherDisks }) => otherDisks),
    image: images.get(disk),
  };
}

async function roomIn(
  world: World,
  { host }: VmObservation,
  { from, to, capacityBytes, allocatedBytes }: DiskMovePlan,
  pools: readonly StoragePoolReading[],
  arriving: readonly ArrivingDisk[],
  signal: AbortSignal,
): Promise<DiskRoomForecast> {
  const pool = pools.find(({ name }) => name === to.pool);
  if (pool?.ceph !== undefined) {
    const spaces = (await world.files(host)?.cephPoolSpaces(pool.ceph, signal)) ?? unknown(noShell);
    if (!spaces.known) throw new TrunklineError("host.failed", spaces.why);
    const space = spaces.value.get(pool.ceph.name);
    if (space === undefined) throw new TrunklineError("host.failed", `Ceph has no pool ${pool.ceph.name}`);
    const { usedBytes, freeBytes } = space;
    const availableBytes = Math.max(0, Math.round(freeBytes - reservedBytes(usedBytes + freeBytes)));
    return { neededBytes: allocatedBytes, fullBytes: capacityBytes, availableBytes, promisedBytes: 0 };
  }
  const isGiven = isExistingDevice(to, pools);
  if (pool === undefined || isGiven) {
    const size = (await world.storage(host)?.deviceBytes(to.path, signal)) ?? unknown(noShell);
    if (!size.known) throw new TrunklineError("host.failed", size.why);
    return { neededBytes: capacityBytes, fullBytes: capacityBytes, availableBytes: size.value, promisedBytes: 0 };
  }
  // Refreshes the pool, because other programs use it as well.
  const current = to.kind === "file" ? await roomOn(world, host, to.path, signal) : undefined;
  const freeBytes = arriving
    .filter(({ fileSystem }) => fileSystem === current?.fileSystem)
    .reduce((free, { bytes }) => free - bytes, current?.availableBytes ?? pool.availableBytes);
  const others = pool.volumes.filter(({ path }) => path !== from.path);
  return {
    neededBytes: to.kind === "block" ? capacityBytes : allocatedBytes,
    fullBytes: capacityBytes,
    availableBytes: Math.max(0, Math.round(freeBytes - reservedBytes(pool.capacityBytes))),
    promisedBytes: others.reduce((sum, one) => sum + Math.max(0, one.capacityBytes - one.allocatedBytes), 0),
  };
}

async function contentOf(
  world: World,
  { host }: VmObservation,
  { to }: DiskMovePlan,
  pools: readonly StoragePoolReading[],
  signal: AbortSignal,
): Promise<Known<string | null>> {
  if (to.kind === "file") {
    const room = await tryRead(world.hypervisor(host).roomFor(to.path, signal));
    if (!room.known) return room;
    if (room.value === undefined) return unknown("its storage pool is not active");
    const exists = room.value.hasFile ? known(true) : await isUnlistedFile(world, host, to.path, signal);
    return exists.known ? known(exists.value ? "another file" : null) : exists;
  }
  if (!isExistingDevice(to, pools)) return known(null);
  const needs = await readFileNeeds(world, { host, path: to.path }, signal);
  const [user] = needs.vms;
  if (user !== undefined) return known(`a disk of ${user.name} on ${user.host}`);
  const reasons = whyNeeded(needs);
  if (reasons.length > 0) return unknown(reasons.join("; "));
  // Reads the signature of a partition table, file system, volume group or encryption. An unused device has none.
  const kinds = (await world.storage(host)?.signatures(to.path, signal)) ?? unknown(noShell);
  if (!kinds.known) return kinds;
  return known(kinds.value.length === 0 ? null : `data (${kinds.value.join(", ")})`);
}
