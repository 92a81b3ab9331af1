/** Reads the room at the new place of a disk, for the checks of disk moves and migrations and during their copies. */
import { dirname } from "node:path";
import { findVolume, groupAt, reservedBytes, thinPoolsOf, unknown } from "@trunkline/migration";
import type { DiskRoom, Known } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { DiskPlace, HostName, NetworkBacking } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { StorageRoom, World } from "@trunkline/ports";

export interface PlaceRoom extends DiskRoom, Pick<StorageRoom, "file"> {
  readonly freeBytes: number;
  readonly reservedBytes: number;
  /** A new image reads as zeros, and shows no former content beside a write. */
  readonly isZeroed: boolean;
}

type RoomWorld = Pick<World, "hypervisor" | "storage" | "files">;
type Space = Omit<PlaceRoom, "availableBytes" | "reservedBytes"> & { readonly capacityBytes: number };

/** @returns undefined if no active storage pool has this place. @throws host.failed, host.unreachable. */
export async function roomAt(
  world: RoomWorld,
  host: HostName,
  place: DiskPlace,
  signal: AbortSignal,
): Promise<PlaceRoom | undefined> {
  const space = await (place.ceph === undefined
    ? (place.kind === "block" ? inGroup : inFolder)(world, host, place, signal)
    : inCeph(world, host, place, place.ceph, signal));
  if (space === undefined) return undefined;
  const { capacityBytes, ...room } = space;
  const reserved = reservedBytes(capacityBytes);
  return { ...room, reservedBytes: reserved, availableBytes: Math.max(0, Math.round(room.freeBytes - reserved)) };
}

/** libvirt counts blocks that are reserved for root as free, but QEMU cannot use them. */
async function inFolder(
  world: RoomWorld,
  host: HostName,
  { path }: DiskPlace,
  signal: AbortSignal,
): Promise<Space | undefined> {
  const storage = world.storage(host);
  const [room, space, id] = await Promise.all([
    world.hypervisor(host).roomFor(path, signal),
    storage?.fileSystemSpace(dirname(path), signal),
    storage?.fileSystemId(dirname(path), signal),
  ]);
  if (room === undefined) return undefined;
  const { availableBytes, ...pool } = room;
  return {
    ...pool,
    freeBytes: Math.min(availableBytes, space?.known === true ? space.value.freeBytes : Infinity),
    fileSystem: id?.known === true ? id.value : `pool ${room.pool}`,
    isZeroed: true,
  };
}

/** Asks LVM itself, because libvirt knows no thin volumes. */
async function inGroup(
  world: RoomWorld,
  host: HostName,
  { pool, path, thinPool }: DiskPlace,
  signal: AbortSignal,
): Promise<Space | undefined> {
  const groups = (await world.storage(host)?.volumeGroups(signal)) ?? unknown(noShell);
  if (!groups.known && thinPool === undefined) {
    const room = await world.hypervisor(host).roomFor(path, signal);
    return room && { ...room, freeBytes: room.availableBytes, fileSystem: `pool ${room.pool}`, isZeroed: false };
  }
  const group = groupAt(valueOf(groups), dirname(path));
  if (group === undefined) return undefined;
  const { name, uuid, capacityBytes, freeBytes, extentBytes } = group;
  const volume = findVolume([group], path)?.volume;
  const common = {
    pool: pool ?? name,
    extentBytes,
    hasFile: volume !== undefined,
    ...(volume && { file: { capacityBytes: volume.bytes, allocatedBytes: volume.usedBytes } }),
  };
  if (thinPool === undefined) return { ...common, capacityBytes, freeBytes, fileSystem: uuid, isZeroed: false };
  const thin = thinPoolsOf(group).find((one) => one.name === thinPool);
  if (thin === undefined)
    throw new TrunklineError("host.failed", `the volume group ${name} has no thin pool ${thinPool}`);
  return {
    ...common,
    capacityBytes: thin.bytes,
    freeBytes: thin.bytes - thin.usedBytes,
    fileSystem: `${uuid}/${thinPool}`,
    isZeroed: thin.isZeroing === true,
  };
}

async function inCeph(
  world: RoomWorld,
  host: HostName,
  { pool }: DiskPlace,
  image: NetworkBacking,
  signal: AbortSignal,
): Promise<Space> {
  const name = dirname(image.name);
  const space = valueOf((await world.files(host)?.cephPoolSpaces(image, signal)) ?? unknown(noShell)).get(name);
  if (space === undefined) throw new TrunklineError("host.failed", `Ceph has no pool ${name}`);
  const { fsid, usedBytes, freeBytes } = space;
  const figures = { capacityBytes: usedBytes + freeBytes, freeBytes };
  return { pool: pool ?? name, ...figures, fileSystem: `Ceph ${fsid} ${name}`, hasFile: false, isZeroed: true };
}

function valueOf<Value>(answer: Known<Value>): Value {
  if (!answer.known) throw new TrunklineError("host.failed", answer.why);
  return answer.value;
}
