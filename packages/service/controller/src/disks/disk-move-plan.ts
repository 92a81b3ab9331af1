import { basename, dirname, extname, join } from "node:path";
import { unknown } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type {
  DiskFormat,
  DiskMovePlan,
  DiskPlace,
  NetworkBacking,
  VmDescription,
  VmObservation,
} from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { DiskImageRef, DiskJobs, DiskSize, Hypervisor, StoragePoolReading, World } from "@trunkline/ports";
import { identifyFiles } from "../facts/disks/identify-files.ts";
import { isInCephPool } from "../facts/disks/network-disks.ts";
import { readDiskSizes } from "../facts/disks/stalled-storage.ts";
import { tryRead } from "../concurrency/try-read.ts";
import { takesNewImages } from "./inspect-pools.ts";
import { planOfflineCopy, requireLockable } from "./offline-copy.ts";

export interface DiskMoveBody {
  readonly vm: VmObservation;
  readonly disk: string;
  readonly to: string;
  readonly format?: DiskFormat | undefined;
}

export interface DiskMoveTarget {
  readonly plan: DiskMovePlan;
  /** Image that the next start of the VM uses. */
  readonly storedPath: string | undefined;
  readonly pools: readonly StoragePoolReading[];
  /** Why the host cannot copy the image of a stopped VM. */
  readonly obstacle?: string | undefined;
}

export type DiskHost = Hypervisor & DiskJobs;

/** @throws host.failed if the host does not support disk copies. */
export function diskHostOf(world: Pick<World, "hypervisor">, host: VmObservation["host"]): DiskHost {
  const hypervisor = world.hypervisor(host);
  if (hypervisor.startDiskCopy !== undefined) return hypervisor as DiskHost;
  throw new TrunklineError("host.failed", `${host} does not support copying disks of running VMs`);
}

/** @throws vm.not-running, disk.unknown, host.unreachable, host.failed. */
export async function planDiskMove(
  world: World,
  { vm, disk, to, format }: DiskMoveBody,
  signal: AbortSignal,
): Promise<DiskMoveTarget> {
  const host = diskHostOf(world, vm.host);
  const [described, places, pools = []] = await Promise.all([
    host.describeVm(vm.id, signal),
    host.diskPlaces(vm.id, disk, signal),
    host.storagePools?.(signal, { of: [to, withoutSlash(to), dirname(to)] }),
  ]);
  if (described === undefined || places === undefined) throw unknownDisk(vm, described, disk);
  const { live, stored, slice } = places;
  const image = live ?? stored;
  if (image === undefined) throw unknownDisk(vm, described, disk);
  // The disk is only in the stored definition.
  if (live === undefined && places.power !== "shutoff")
    throw new TrunklineError(
      "disk.unknown",
      `${vm.name} runs without its disk ${disk}, which it gets at its next start`,
      {
        hint: "Shut the VM down first.",
      },
    );
  if (live === undefined) requireLockable(vm, disk, image);
  const [reported] = (await readDiskSizes(world, { host: vm.host, vm: described, targets: [disk] }, signal)) ?? [];
  if (reported === undefined)
    throw new TrunklineError("host.failed", `${vm.host} did not report the size of ${disk} of ${vm.name}`);
  const size = slice !== undefined && image.format === "raw" ? { ...reported, capacityBytes: slice.bytes } : reported;
  const { ceph } = image;
  const pool = ceph === undefined ? poolOf(pools, image.path) : pools.find((one) => isInCephPool(ceph, one.ceph));
  const from = { ...image, pool: pool?.name ?? null };
  const target = await placeFor(world, { vm, disk, to, format }, { from, pools }, signal);
  if (live === undefined) {
    requireLockable(vm, disk, target);
    const { capacityBytes } = size;
    const question = { from, to: target, slice, size };
    const { obstacle, ...copy } = await planOfflineCopy(world.files(vm.host), question, signal);
    return { plan: { from, to: target, capacityBytes, ...copy }, storedPath: image.path, pools, obstacle };
  }
  const heldBytes = await heldBytesOf(host, live, size, signal);
  const ownBytes = Math.max(heldBytes, await mappedBytes(world, vm, live, size.capacityBytes, signal));
  const allocatedBytes = Math.min(size.capacityBytes, ownBytes + size.belowBytes);
  return {
    plan: { from, to: target, capacityBytes: size.capacityBytes, allocatedBytes },
    storedPath: stored?.path,
    pools,
  };
}

/**
 * libvirt reports the end of the last write as the allocation of a running VM's raw image. A file may have holes before
 * that point, and a device or LUN has data after it.
 */
async function heldBytesOf(
  host: DiskHost,
  { kind, path, format }: DiskImageRef,
  { allocatedBytes: reportedBytes, capacityBytes }: DiskSize,
  signal: AbortSignal,
): Promise<number> {
  if (format !== "raw") return reportedBytes;
  if (kind === "block" || !path.startsWith("/")) return capacityBytes;
  const room = await tryRead(host.roomFor(path, signal));
  return Math.min(reportedBytes, (room.known ? room.value?.file?.allocatedBytes : undefined) ?? reportedBytes);
}

/**
 * QEMU copies all clusters that a qcow2 image maps, even if the file has holes there. Images with preallocated metadata
 * map the whole disk, and virt-install creates such images. So their copies need the full size.
 */
async function mappedBytes(
  world: World,
  { host }: VmObservation,
  { path, format }: DiskImageRef,
  capacityBytes: number,
  signal: AbortSignal,
): Promise<number> {
  const share = format === "qcow2" ? await world.files(host)?.mappedShare(path, signal) : undefined;
  return share?.known === true ? Math.ceil(share.value * capacityBytes) : 0;
}

function unknownDisk(vm: VmObservation, described: VmDescription | undefined, disk: string): Error {
  const disks = described?.disks ?? [];
  const names = disks.filter(({ device }) => device === "disk").map(({ target }) => target);
  return new TrunklineError("disk.unknown", `${vm.name} has no disk ${disk}. Its disks: ${names.join(", ")}`);
}

interface DiskPlanContext {
  readonly from: DiskImageRef;
  readonly pools: readonly StoragePoolReading[];
}

async function placeFor(
  world: World,
  body: DiskMoveBody,
  { from, pools }: DiskPlanContext,
  signal: AbortSignal,
): Promise<DiskPlace> {
  const { vm, disk, to, format = from.format === "raw" ? "raw" : "qcow2" } = body;
  const pool = pools.find(({ name, path }) => name === to || path === withoutSlash(to));
  if (pool?.ceph !== undefined && pool.isActive) return await placeInCeph(world, body, from, pool.ceph, signal);
  if (pool !== undefined && !isTarget(pool))
    throw new TrunklineError(
      "disk.no-place",
      `disk moves into storage pools of the type ${pool.type}, such as ${pool.name} on ${vm.host}, are not supported`,
      { hint: "Choose a pool with a folder, an LVM or RBD pool, or the path of an unused block device." },
    );
  if (pool?.path !== undefined && pool.isActive) {
    const isVolumeGroup = pool.type === "logical";
    const taken = new Set(pool.volumes.map(({ name }) => name));
    const name = nameFor(from.path, vm.name, disk, isVolumeGroup ? "" : `.${format}`, taken);
    const path = join(pool.path, name);
    return isVolumeGroup ? placeOnDevice(body, pool.name, path) : { pool: pool.name, kind: "file", path, format };
  }
  if (pool !== undefined)
    throw new TrunklineError(
      "disk.no-place",
      `the storage pool ${pool.name} on ${vm.host} ${pool.isActive ? "has no folder" : "is not active"}`,
    );
  if (to.startsWith("/")) {
    const [seen] = await identifyFiles(world.files(vm.host), [to], signal);
    if (seen?.place.kind === "device") return placeOnDevice(body, poolOf(pools, to)?.name ?? null, to);
  }
  const names = pools.filter((one) => one.isActive && isTarget(one)).map(({ name }) => name);
  throw new TrunklineError(
    "disk.no-place",
    `${to} is neither a storage pool of ${vm.host} nor a block device there. Its pools: ${names.join(", ") || "none"}`,
  );
}

/** libvirt creates no qcow2 image on a block device. */
function placeOnDevice({ to, format }: DiskMoveBody, pool: string | null, path: string): DiskPlace {
  if (format !== "qcow2") return { pool, kind: "block", path, format: "raw" };
  throw new TrunklineError("disk.no-place", `${to} is block storage, which takes only raw images`, {
    hint: "Leave out the format.",
  });
}

const isTarget = ({ type, ceph }: StoragePoolReading): boolean => ceph !== undefined || takesNewImages(type);

/** Asks Ceph itself, because libvirt's list of the pool is as old as its last refresh, which opens every image. */
async function placeInCeph(
  world: World,
  { vm, disk, to, format }: DiskMoveBody,
  from: DiskImageRef,
  pool: NetworkBacking,
  signal: AbortSignal,
): Promise<DiskPlace> {
  if (format === "qcow2")
    throw new TrunklineError("disk.no-place", `the storage pool ${to} is an RBD pool, whose images are raw`, {
      hint: "Leave out the format.",
    });
  const names = (await world.files(vm.host)?.cephImageNames(pool, signal)) ?? unknown(noShell);
  if (!names.known)
    throw new TrunklineError(
      "disk.no-place",
      `${vm.host} cannot list the images of the storage pool ${to}: ${names.why}`,
      {
        hint: "A disk move into an RBD pool needs a shell on the host, the package ceph-common, and a key that Ceph accepts.",
      },
    );
  // Two clusters may have pools with the same name, and only the names tell the old image from the new one.
  const taken = new Set([...names.value, ...(from.ceph === undefined ? [] : [basename(from.path)])]);
  // rbd reads "@" as the beginning of a snapshot's name, and libvirt rejects ":".
  const name = `${pool.name}/${nameFor(from.path.replaceAll(/[@:]/g, "-"), vm.name.replaceAll(/[@:]/g, "-"), disk, "", taken)}`;
  return { pool: to, kind: "network", path: `rbd:${name}`, format: "raw", ceph: { ...pool, name } };
}

/** Keeps the name of the old image if possible. AppArmor lets QEMU open images with the usual endings. */
function nameFor(path: string, vm: string, disk: string, ending: string, taken: ReadonlySet<string>): string {
  const old = basename(path);
  const own = imageEndings.has(extname(old)) ? old.slice(0, -extname(old).length) : `${vm}-${disk}`;
  const stem = own.startsWith(vm) ? vm + own.slice(vm.length).replace(/-\d+$/, "") : own;
  for (let number = 1; ; number += 1) {
    const name = `${stem}${number === 1 ? "" : `-${number}`}${ending}`;
    if (!taken.has(name)) return name;
  }
}

const withoutSlash = (folder: string): string => folder.replace(/(.)\/$/, "$1");

const imageEndings: ReadonlySet<string> = new Set([".qcow2", ".raw", ".img"]);

const poolOf = (pools: readonly StoragePoolReading[], path: string): StoragePoolReading | undefined =>
  pools.find((pool) => pool.isActive && pool.path === dirname(path));

/** True for an existing block device. Otherwise the disk move creates the image. */
export const isExistingDevice = ({ kind, path }: DiskPlace, pools: readonly StoragePoolReading[]): boolean => {
  const pool = poolOf(pools, path);
  return kind === "block" && (pool?.type !== "logical" || pool.volumes.some((volume) => volume.path === path));
};
