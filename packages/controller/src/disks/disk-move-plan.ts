import { basename, dirname, extname, join } from "node:path";
import { TrunklineError } from "@trunkline/model";
import type { DiskFormat, DiskMovePlan, DiskPlace, VmObservation } from "@trunkline/model";
import type { DiskImageRef, DiskJobs, DiskSize, Hypervisor, StoragePoolReading, World } from "@trunkline/ports";
import { identifyFiles } from "../facts/identify-files.ts";
import { tryRead } from "../concurrency/try-read.ts";
import { takesNewImages } from "./inspect-pools.ts";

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
  const [places, pools = []] = await Promise.all([
    host.diskPlaces(vm.id, disk, signal),
    host.storagePools?.(signal, { of: [to, withoutSlash(to), dirname(to)] }),
  ]);
  if (places === undefined) throw await unknownDisk(host, vm, disk, signal);
  const { live, stored } = places;
  if (live === undefined) throw new TrunklineError("vm.not-running", `${vm.name} is not running`);
  const sizes = await host.diskSizes(vm.id, [disk], signal);
  const size = sizes?.find(({ target }) => target === disk);
  if (size === undefined)
    throw new TrunklineError("host.failed", `${vm.host} did not report the size of ${disk} of ${vm.name}`);
  const from = { ...live, pool: poolOf(pools, live.path)?.name ?? null };
  const wanted = format ?? (live.format === "raw" ? "raw" : "qcow2");
  const target = await placeFor(world, { vm, disk, to, format: wanted }, { from, pools }, signal);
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

async function unknownDisk(host: DiskHost, vm: VmObservation, disk: string, signal: AbortSignal): Promise<Error> {
  const disks = (await host.describeVm(vm.id, signal))?.disks ?? [];
  const names = disks.filter(({ device }) => device === "disk").map(({ target }) => target);
  return new TrunklineError("disk.unknown", `${vm.name} has no disk ${disk}. Its disks: ${names.join(", ")}`);
}

interface DiskPlanContext {
  readonly from: DiskImageRef;
  readonly pools: readonly StoragePoolReading[];
}

async function placeFor(
  world: World,
  { vm, disk, to, format }: DiskMoveBody & { readonly format: DiskFormat },
  { from, pools }: DiskPlanContext,
  signal: AbortSignal,
): Promise<DiskPlace> {
  const pool = pools.find(({ name, path }) => name === to || path === withoutSlash(to));
  if (pool !== undefined && !takesNewImages(pool.type))
    throw new TrunklineError(
      "disk.no-place",
      `disk moves into storage pools of the type ${pool.type}, such as ${pool.name} on ${vm.host}, are not supported`,
      { hint: "Choose a pool with a folder, an LVM pool, or the path of an unused block device." },
    );
  if (pool?.path !== undefined && pool.isActive) {
    const isVolumeGroup = pool.type === "logical";
    const taken = new Set(pool.volumes.map(({ name }) => name));
    const name = nameFor(from.path, vm.name, disk, isVolumeGroup ? "" : `.${format}`, taken);
    const path = join(pool.path, name);
    return isVolumeGroup
      ? { pool: pool.name, kind: "block", path, format: "raw" }
      : { pool: pool.name, kind: "file", path, format };
  }
  if (pool !== undefined)
    throw new TrunklineError(
      "disk.no-place",
      `the storage pool ${pool.name} on ${vm.host} ${pool.isActive ? "has no folder" : "is not active"}`,
    );
  if (to.startsWith("/")) {
    const [seen] = await identifyFiles(world.files(vm.host), [to], signal);
    if (seen?.place.kind === "device")
      return { pool: poolOf(pools, to)?.name ?? null, kind: "block", path: to, format };
  }
  const names = pools.filter(({ isActive, type }) => isActive && takesNewImages(type)).map(({ name }) => name);
  throw new TrunklineError(
    "disk.no-place",
    `${to} is neither a storage pool of ${vm.host} nor a block device there. Its pools: ${names.join(", ") || "none"}`,
  );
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
