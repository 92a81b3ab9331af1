import { known, neededBytesOf, unknown, whyNeeded } from "@trunkline/migration";
import type { ArrivingDisk, DiskMoveFacts, Known } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { DiskRoomForecast, HostName, VmObservation, VmSnapshot } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { otherUsersOf, readFileNeeds } from "../facts/disks/disk-users.ts";
import { roomAt } from "../facts/disks/place-room.ts";
import { leavesSharedStorage } from "../facts/disks/shared-storage.ts";
import { readVmParts } from "../facts/vm-parts.ts";
import type { VmParts } from "../facts/vm-parts.ts";
import { tryRead } from "../concurrency/try-read.ts";
import { isUnlistedFile } from "./image-files.ts";
import type { DiskMoveTarget } from "./disk-move-plan.ts";

export async function gatherDiskFacts(
  world: World,
  vm: VmObservation,
  disk: string,
  planned: DiskMoveTarget,
  {
    alsoDefinedOn,
    arriving,
  }: { readonly alsoDefinedOn: readonly HostName[]; readonly arriving: readonly ArrivingDisk[] },
  signal: AbortSignal,
): Promise<DiskMoveFacts> {
  const { plan, storedPath, obstacle, sizeDoubt, imageChecks } = planned;
  const { host } = vm;
  const hypervisor = world.hypervisor(host);
  const [parts, users, content, checkpoints, room, cephUse, leavesShared] = await Promise.all([
    readVmParts(
      world,
      {
        vm: { ...vm, power: plan.offline === undefined ? "running" : "shutoff" },
        readsImage: ({ target }) => target === disk,
      },
      signal,
    ),
    otherUsersOf(world, { id: vm.id, host: vm.host, path: plan.from.path }, signal),
    contentOf(world, vm, planned, signal),
    tryRead((async () => (await hypervisor.checkpoints?.(vm.id, signal))?.length ?? 0)()),
    tryRead(roomIn(world, vm, planned, arriving, signal)),
    plan.from.ceph && (world.files(vm.host)?.cephImageUse(plan.from.ceph, signal) ?? unknown(noShell)),
    leavesSharedStorage(world, { ...plan.from, host }, { ...plan.to, host }, signal),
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
    sizeDoubt,
    imageChecks,
    leavesSharedStorage: leavesShared,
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
  { plan, pools, isGivenDevice }: DiskMoveTarget,
  arriving: readonly ArrivingDisk[],
  signal: AbortSignal,
): Promise<DiskRoomForecast> {
  const { from, to, capacityBytes } = plan;
  const size = { neededBytes: neededBytesOf(plan, plan), fullBytes: capacityBytes };
  if (isGivenDevice) {
    const bytes = (await world.storage(host)?.deviceBytes(to.path, signal)) ?? unknown(noShell);
    if (!bytes.known) throw new TrunklineError("host.failed", bytes.why);
    return { ...size, availableBytes: bytes.value, promisedBytes: 0 };
  }
  const room = await roomAt(world, host, to, signal);
  if (room === undefined) throw new TrunklineError("host.failed", "its storage pool is not active");
  const availableBytes = arriving
    .filter(({ fileSystem }) => fileSystem === room.fileSystem)
    .reduce((free, { bytes }) => Math.max(0, free - bytes), room.availableBytes);
  const others = pools.find(({ name }) => name === to.pool)?.volumes.filter(({ path }) => path !== from.path) ?? [];
  const promisedBytes = others.reduce((sum, one) => sum + Math.max(0, one.capacityBytes - one.allocatedBytes), 0);
  return { ...size, availableBytes, promisedBytes };
}

async function contentOf(
  world: World,
  { host }: VmObservation,
  { plan: { to }, isGivenDevice }: DiskMoveTarget,
  signal: AbortSignal,
): Promise<Known<string | null>> {
  if (to.kind === "file") {
    const room = await tryRead(world.hypervisor(host).roomFor(to.path, signal));
    if (!room.known) return room;
    if (room.value === undefined) return unknown("its storage pool is not active");
    const exists = room.value.hasFile ? known(true) : await isUnlistedFile(world, host, to.path, signal);
    return exists.known ? known(exists.value ? "another file" : null) : exists;
  }
  if (!isGivenDevice) return known(null);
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
