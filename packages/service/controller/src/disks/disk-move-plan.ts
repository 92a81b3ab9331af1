import { basename, dirname } from "node:path";
import { findPool, freeName, groupAt, placeIn, takesNewImages, unknown } from "@trunkline/migration";
import { TrunklineError, defined } from "@trunkline/model";
import type {
  CheckResult,
  DiskFormat,
  DiskMovePlan,
  DiskPlace,
  NetworkBacking,
  VmDescription,
  VmObservation,
} from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { DiskImageRef, DiskJobs, Hypervisor, StoragePoolReading, World } from "@trunkline/ports";
import { identifyFiles } from "../facts/disks/identify-files.ts";
import { isInCephPool } from "../facts/disks/network-disks.ts";
import { planNewImage } from "../facts/disks/plan-new-image.ts";
import { readDiskSizes } from "../facts/disks/stalled-storage.ts";
import { requireLockable, whyNoOfflineCopy } from "./offline-copy.ts";

export interface DiskMoveBody {
  readonly vm: VmObservation;
  readonly disk: string;
  readonly to: string;
  readonly format?: DiskFormat | undefined;
}

export interface DiskMoveTarget {
  readonly plan: DiskMovePlan;
  readonly imageChecks?: readonly CheckResult[];
  /** Image that the next start of the VM uses. */
  readonly storedPath: string | undefined;
  readonly pools: readonly StoragePoolReading[];
  /** The new place is a block device that exists. Otherwise the disk move creates the image. */
  readonly isGivenDevice: boolean;
  /** Why the host cannot copy the image of a stopped VM. */
  readonly obstacle?: string | undefined;
  /** Why the copy counts with the full size of the disk. */
  readonly sizeDoubt?: string | undefined;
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
  const { ceph } = image;
  const pool = ceph === undefined ? poolOf(pools, image.path) : pools.find((one) => isInCephPool(ceph, one.ceph));
  const from = { ...image, pool: pool?.name ?? null };
  const target = await placeFor(world, { vm, disk, to, format }, { from, pools }, signal);
  if (live === undefined) requireLockable(vm, disk, target);
  const about = { vmName: vm.name, disk, source: vm.host, target: vm.host, isLive: live !== undefined };
  const copy = await planNewImage(world, { ...about, from, to: target, slice, reported }, signal);
  const { offline, imageChecks, size } = copy;
  const { capacityBytes, allocatedBytes, doubt } = size;
  return {
    plan: { from, to: target, capacityBytes, allocatedBytes, ...defined({ image: copy.image, offline }) },
    imageChecks,
    storedPath: stored?.path,
    pools,
    isGivenDevice: target.path === to,
    obstacle: offline && (await whyNoOfflineCopy(world.files(vm.host), { from, ...offline }, signal)),
    sizeDoubt: doubt,
  };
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
  const named = findPool(pools, to);
  const pool = named?.pool;
  if (pool?.ceph !== undefined && pool.isActive) return await placeInCeph(world, body, from, pool.ceph, signal);
  if (pool !== undefined && !isTarget(pool))
    throw new TrunklineError(
      "disk.no-place",
      `disk moves into storage pools of the type ${pool.type}, such as ${pool.name} on ${vm.host}, are not supported`,
      { hint: "Choose a pool with a folder, an LVM or RBD pool, or the path of an unused block device." },
    );
  if (named !== undefined && pool?.path !== undefined && pool.isActive) {
    if (pool.type === "logical") requireRaw(body);
    // libvirt does not list thin volumes.
    const groups = pool.type === "logical" ? await world.storage(vm.host)?.volumeGroups(signal) : undefined;
    const logical = groups?.known === true ? (groupAt(groups.value, pool.path)?.volumes ?? []) : [];
    const taken = new Set([...pool.volumes, ...logical].map(({ name }) => name));
    return placeIn(named, { from, vm: vm.name, disk, format, taken });
  }
  if (pool !== undefined)
    throw new TrunklineError(
      "disk.no-place",
      `the storage pool ${pool.name} on ${vm.host} ${pool.isActive ? "has no folder" : "is not active"}`,
    );
  if (to.startsWith("/")) {
    const [seen] = await identifyFiles(world.files(vm.host), [to], signal);
    if (seen?.place.kind === "device") {
      requireRaw(body);
      return { pool: poolOf(pools, to)?.name ?? null, kind: "block", path: to, format: "raw" };
    }
  }
  const names = pools.filter((one) => one.isActive && isTarget(one)).map(({ name }) => name);
  throw new TrunklineError(
    "disk.no-place",
    `${to} is neither a storage pool of ${vm.host} nor a block device there. Its pools: ${names.join(", ") || "none"}`,
  );
}

/** libvirt creates no qcow2 image on a block device. */
function requireRaw({ to, format }: DiskMoveBody): void {
  if (format !== "qcow2") return;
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
  const name = `${pool.name}/${freeName(basename(from.path), vm.name, disk, "", taken)}`;
  return { pool: to, kind: "network", path: `rbd:${name}`, format: "raw", ceph: { ...pool, name } };
}

const withoutSlash = (folder: string): string => folder.replace(/(.)\/$/, "$1");

const poolOf = (pools: readonly StoragePoolReading[], path: string): StoragePoolReading | undefined =>
  pools.find((pool) => pool.isActive && pool.path === dirname(path));
