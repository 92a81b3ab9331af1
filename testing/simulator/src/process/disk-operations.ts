/** Simulates block jobs and storage pools, with libvirt's error messages and codes. */
import type { SizedDisk, VmId } from "@trunkline/model";
import type {
  DiskCopyOrder,
  DiskPlaces,
  DiskSize,
  NewVolume,
  StoragePoolReading,
  StorageRoom,
  StoredDiskChange,
  VmDiskError,
  VmDisks,
  WantedVolumes,
} from "@trunkline/ports";
import { cephBacking, cephPool } from "../host/ceph.ts";
import { DiskCopy, switchTo } from "../host/disk-copy.ts";
import type { LiveDisk } from "../host/disk-copy.ts";
import type { Copy, Host } from "../host/host.ts";
import { folderOf, poolKind, poolNameOf, poolsOf } from "../host/storage.ts";
import { pace } from "../limits.ts";
import type { Answer } from "./connection.ts";
import { describe } from "./host-answers.ts";
import { runningCopy } from "./vm-operations.ts";

export function startDiskCopy(host: Host, order: DiskCopyOrder, answer: Answer<undefined>): void {
  const { vm, target, to, rateBps } = order;
  const disk = diskOf(host, vm, target, answer);
  if (disk === undefined) return;
  const { copy, live } = disk;
  const image = host.shared.storage.find(host.spec, to.path);
  if (copy.job !== "none") answer.refuse("Timed out during operation: cannot acquire state change lock", timedOut);
  else if (live.copy !== undefined)
    answer.refuse(`block copy: disk '${target}' already in active block job`, blockCopyActive);
  else if (image === undefined || live.image === undefined)
    answer.refuse(`Cannot access storage file '${to.path}': No such file or directory`);
  else if (image.capacityBytes < live.image.capacityBytes)
    answer.refuse("internal error: unable to execute QEMU command 'blockdev-mirror': the target is too small");
  else {
    if (image.holds !== "") host.shared.disks.loses(image, to.path);
    image.holds = "";
    image.writtenMs = undefined;
    const { shared, spec } = host;
    const onChange = (change: "ready" | "failed"): void => {
      if (change === "failed") live.copy = undefined;
      host.emit({ kind: "disks-changed", vm, why: `the copy of its disk ${target} is ${change}` });
    };
    const isOutrun = copy.vm.busyDisks.has(target) && order.synchronousWrites !== true;
    live.copy = new DiskCopy({ shared, spec, from: live.image, to, image, rateBps, isOutrun, onChange });
    answer.done(undefined);
  }
}

export function diskPlaces(host: Host, vm: VmId, target: string): DiskPlaces | undefined {
  const copy = host.copies.get(vm);
  const live = copy?.disks.get(target);
  const stored = host.definitions.get(vm)?.disks.get(target);
  if (live === undefined && stored === undefined) return undefined;
  const { copy: job } = live ?? {};
  return {
    power: copy?.power ?? "shutoff",
    live: live?.ref,
    stored,
    ...(job === undefined ? {} : { copy: { to: job.to, ...job.progress(), isReady: job.isReady } }),
  };
}

export function limitDiskCopy(host: Host, vm: VmId, target: string, rateBps: number, answer: Answer<undefined>): void {
  const disk = diskOf(host, vm, target, answer);
  if (disk === undefined) return;
  if (disk.live.copy === undefined) answer.refuse(noJob(target), invalidArgument);
  else {
    disk.live.copy.limit(rateBps);
    answer.done(undefined);
  }
}

export function cancelDiskCopy(host: Host, vm: VmId, target: string, answer: Answer<undefined>): void {
  const disk = diskOf(host, vm, target, answer);
  if (disk === undefined) return;
  const { copy: job } = disk.live;
  job?.stop();
  disk.live.copy = undefined;
  if (job !== undefined) host.emit({ kind: "disks-changed", vm, why: `the copy of its disk ${target} was cancelled` });
  answer.done(undefined);
}

/** QEMU switches first. libvirt stores the definition a moment later, unless it dies before. */
export function switchDisk(host: Host, vm: VmId, target: string, answer: Answer<undefined>): void {
  const disk = diskOf(host, vm, target, answer);
  if (disk === undefined) return;
  const { copy, live } = disk;
  if (live.copy === undefined) answer.refuse(noJob(target), invalidArgument);
  else if (!live.copy.isReady) answer.refuse(`block copy: disk '${target}' not ready for pivot yet`, blockCopyActive);
  else {
    switchTo(copy, target, live.copy.to, live.copy.image);
    const { daemonLife } = host;
    host.shared.timers.after(pace.switchStoredMs, () => {
      if (host.daemonLife !== daemonLife) return;
      host.whenServing(() => {
        if (copy.isAlive) host.recordSwitches(copy);
        host.emit({ kind: "disks-changed", vm, why: `its disk ${target} was switched to another image` });
        answer.done(undefined);
      });
    });
  }
}

export function storeLiveDisk(host: Host, vm: VmId, target: string, answer: Answer<undefined>): void {
  const disk = diskOf(host, vm, target, answer);
  const definition = host.definitions.get(vm);
  if (disk === undefined) return;
  if (definition !== undefined) host.define(definition.vm, new Map([...definition.disks, [target, disk.live.ref]]));
  host.emit({ kind: "changed", vm });
  answer.done(undefined);
}

export function storeCopiedDisk(host: Host, change: StoredDiskChange, answer: Answer<undefined>): void {
  const { vm, target, fromPath, to } = change;
  const definition = host.definitions.get(vm);
  if (host.copies.has(vm)) answer.refuse("the VM was started");
  else if (definition?.disks.get(target)?.path !== fromPath)
    answer.refuse(`the disk ${target} of the VM is no longer ${fromPath}`);
  else {
    host.define(definition.vm, new Map([...definition.disks, [target, to]]));
    host.emit({ kind: "changed", vm });
    answer.done(undefined);
  }
}

export function suspendVm(host: Host, vm: VmId, answer: Answer<undefined>): void {
  const copy = runningCopy(host, vm, answer);
  if (copy === undefined) return;
  if (copy.power === "running") host.pause(copy, "user");
  answer.done(undefined);
}

export function createVolume(host: Host, { path, format, capacityBytes }: NewVolume, answer: Answer<undefined>): void {
  const { storage } = host.shared;
  if (poolKind(host.spec, path) === undefined)
    answer.refuse("Storage pool not found: no storage pool with matching target path", noStoragePool);
  else if (storage.find(host.spec, path) !== undefined)
    answer.refuse(`storage volume '${path}' exists already`, volumeExists);
  else {
    storage.write(host.spec, path, "", { format, capacityBytes, heldBytes: 0, writtenMs: undefined });
    answer.done(undefined);
  }
}

/** Copies the image of a stopped VM. The copy lacks writes made after it began, which the answer tests for. */
export function receiveImage(
  source: Host,
  target: Host,
  [path, targetPath]: readonly [string, string],
  answer: Answer<() => boolean>,
): void {
  const { storage, timers } = source.shared;
  const [from, to] = [storage.find(source.spec, path), storage.find(target.spec, targetPath)];
  if (from === undefined || to === undefined) {
    answer.refuse(`Storage volume not found: no storage vol with matching path '${path}'`);
    return;
  }
  const isOpen = (): boolean =>
    [...source.copies.values()].some(({ disks }) => [...disks.values()].some(({ image }) => image === from));
  const { writtenMs } = from;
  timers.after((from.heldBytes * 8_000) / pace.diskBps, () => {
    Object.assign(to, { holds: from.holds, writtenMs, heldBytes: from.heldBytes, snapshots: from.snapshots });
    answer.done(() => !isOpen() && from.writtenMs === writtenMs);
  });
}

export function removeVolume(host: Host, path: string): undefined {
  const image = host.shared.storage.find(host.spec, path);
  if (image === undefined) return;
  host.shared.disks.loses(image, path);
  host.shared.storage.remove(host.spec, path);
}

export function roomFor({ shared, spec }: Host, path: string): StorageRoom | undefined {
  if (poolKind(spec, path) === undefined) return undefined;
  const pool = poolNameOf(path);
  const room = { pool, ...shared.storage.room(spec, pool) };
  const image = shared.storage.find(spec, path);
  if (image === undefined) return { ...room, hasFile: false };
  const file = { capacityBytes: image.capacityBytes, allocatedBytes: image.heldBytes };
  return { ...room, hasFile: true, file };
}

export function diskSizes(host: Host, vm: VmId, targets: readonly string[]): readonly DiskSize[] | undefined {
  const known = host.copies.get(vm)?.vm ?? host.definitions.get(vm)?.vm;
  if (known === undefined) return undefined;
  const live = host.copies.get(vm)?.disks;
  return targets.flatMap((target) => {
    const path = live?.get(target)?.ref.path ?? host.storedDisksOf(known).get(target)?.path ?? "";
    const image = host.shared.storage.find(host.spec, path);
    if (image === undefined) return [];
    return [{ target, capacityBytes: image.capacityBytes, allocatedBytes: image.heldBytes, belowBytes: 0 }];
  });
}

/** The simulator pauses no VM for want of room. */
export const diskErrors = (): readonly VmDiskError[] => [];

export function storagePools(
  { shared: { storage }, spec }: Host,
  volumes: WantedVolumes | undefined,
): readonly StoragePoolReading[] {
  const isWanted = (name: string): boolean =>
    typeof volumes === "object" ? volumes.of.some((one) => one === name || one === folderOf(name)) : volumes !== "none";
  const imagesIn = (name: string) => (isWanted(name) ? storage.imagesIn(spec, name) : []);
  const ceph = {
    name: cephPool,
    type: "rbd",
    path: undefined,
    ceph: cephBacking(cephPool),
    isActive: true,
    volumes: [],
  };
  const folders = poolsOf(spec).map((name) => ({
    name,
    type: spec.localPools?.includes(name) === true ? "dir" : "netfs",
    path: folderOf(name),
    isActive: true,
    ...storage.room(spec, name),
    volumes: imagesIn(name).map(([path, { format, capacityBytes, heldBytes, backing }]) => ({
      name: path.slice(path.lastIndexOf("/") + 1),
      path,
      format,
      capacityBytes,
      allocatedBytes: heldBytes,
      ...(backing === undefined ? {} : { backing }),
    })),
  }));
  return spec.cephCluster === undefined ? folders : [...folders, { ...ceph, ...storage.room(spec, cephPool) }];
}

export function vmDisks(host: Host): readonly VmDisks[] {
  return [...new Set([...host.definitions.keys(), ...host.copies.keys()])].flatMap((vm) => {
    const described = describe(host, vm);
    if (described === undefined) return [];
    const disks = described.disks.map((disk): SizedDisk => {
      const path = disk.backing.kind === "file" ? disk.backing.path : "";
      const image = host.shared.storage.find(host.spec, path);
      return { ...disk, capacityBytes: image?.capacityBytes ?? null, allocatedBytes: image?.heldBytes ?? null };
    });
    return [{ vm, name: described.name, disks, snapshotCount: described.snapshotCount, checkpointCount: 0 }];
  });
}

function diskOf(
  host: Host,
  vm: VmId,
  target: string,
  answer: Answer<undefined>,
): { readonly copy: Copy; readonly live: LiveDisk } | undefined {
  const copy = runningCopy(host, vm, answer);
  const live = copy?.disks.get(target);
  if (copy !== undefined && live === undefined)
    answer.refuse(`invalid argument: disk '${target}' not found`, invalidArgument);
  return copy === undefined || live === undefined ? undefined : { copy, live };
}

const noJob = (target: string): string => `invalid argument: disk ${target} does not have an active block job`;

/** Codes of libvirt's virterror.h. */
const invalidArgument = 8;
const noStoragePool = 49;
const timedOut = 68;
const blockCopyActive = 83;
const volumeExists = 90;
