/**
 * Finds storage that does not answer, without asking QEMU. QEMU reads the sizes of all disks of a VM in its main thread,
 * so a question about one size freezes the guest while the storage of any disk stalls.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { TrunklineError, remembered } from "@trunkline/model";
import type { DiskBacking, HostName, VmDescription, VmDisk } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { DiskSize, HostFiles, StallTest, World } from "@trunkline/ports";
import { nameOf } from "./disk-identity.ts";
import { folderOf } from "./identify-files.ts";
import { glusterUriOf, iscsiUriOf, iscsiUriOfVolume, isCephImage, nbdUriOf } from "./network-disks.ts";

/** Names the storage of an image. One test stands for all images with the same name. Undefined: it cannot be tested. */
export function storageOf(backing: DiskBacking): string | undefined {
  switch (backing.kind) {
    case "file":
    case "block":
      // The devices in these folders have nothing in common, unlike those of a volume group.
      return /^\/dev\/(?:mapper\/|disk\/|[^/]+$)/.test(backing.path) ? backing.path : folderOf(backing.path);
    case "volume":
      return `the storage pool ${backing.pool}`;
    case "network": {
      const [name] = backing.name.split("/");
      const servers = backing.hosts.length === 0 ? "" : ` at ${backing.hosts.map((host) => host.name).join(", ")}`;
      if (backing.protocol === "iscsi") return `the iSCSI target ${name}${servers}`;
      if (backing.protocol === "gluster") return `the Gluster volume ${name}${servers}`;
      const nbd = nbdUriOf(backing);
      if (nbd !== undefined) return `the server ${nbd}`;
      return backing.protocol === "rbd" ? `the Ceph pool ${name}${servers}` : undefined;
    }
    case "empty":
      return undefined;
  }
}

export async function storageAnswers(
  files: HostFiles | undefined,
  backing: DiskBacking,
  signal: AbortSignal,
  how?: "without error",
): Promise<Known<boolean>> {
  if (files === undefined) return unknown(noShell);
  if (isCephImage(backing)) {
    const access = await files.openCephImage(backing, signal);
    return access.known ? known(access.value.kind !== "silent") : access;
  }
  const location = nbdUriOf(backing) ?? (await locationOf(files, backing, signal));
  return location === undefined
    ? unknown("the disk cannot be tested")
    : await files.storageAnswers(location, signal, how);
}

/** Tests each storage of the host at most once. */
export function stallTestOf(files: HostFiles | undefined, signal: AbortSignal): StallTest {
  const tests = new Map<string | undefined, Promise<Known<boolean>>>();
  const test = async (image: DiskBacking): Promise<Known<boolean>> =>
    await remembered(tests, storageOf(image), async () => await storageAnswers(files, image, signal));
  return async (images) => {
    const results = await Promise.all(images.filter(({ kind }) => kind !== "empty").map(test));
    if (results.some((answers) => answers.known && !answers.value)) return true;
    return results.every((answers) => answers.known) ? false : undefined;
  };
}

export interface SizeQuestion {
  readonly host: HostName;
  readonly vm: Pick<VmDescription, "id" | "name" | "disks">;
  readonly targets: readonly string[];
  /** The sizes are only shown, so a VM with a network disk or untested storage does without them. */
  readonly isOptional?: boolean;
}

/**
 * Reads the sizes of a VM with a network disk from the images. Asks QEMU if that fails, and for all other VMs, but only
 * right after their storage has answered.
 * @returns undefined if the host has no such VM, or optional sizes are left out. @throws host.failed, host.unreachable.
 */
export async function readDiskSizes(
  world: Pick<World, "files" | "hypervisor">,
  { host, vm, targets, isOptional = false }: SizeQuestion,
  signal: AbortSignal,
): Promise<readonly DiskSize[] | undefined> {
  const files = world.files(host);
  const images = vm.disks.flatMap(({ backing, backingChain = [] }) => [backing, ...backingChain]);
  if ((await Promise.all(images.map(async (image) => await isOnNetwork(files, image, signal)))).includes(true)) {
    if (isOptional) return undefined;
    const disks = vm.disks.filter(({ target }) => targets.includes(target));
    const sizes = await Promise.all(disks.map(async (disk) => files && (await sizeOf(files, host, disk, signal))));
    if (sizes.every((size) => size !== undefined)) return sizes;
  }
  const isStalled = await stallTestOf(files, signal)(images);
  if (isStalled === undefined && isOptional) {
    const state = await world.hypervisor(host).domainState(vm.id, signal);
    // Only a stopped VM has no guest that could freeze.
    if (state.kind !== "present" || state.power !== "shutoff") return undefined;
  }
  if (isStalled === true)
    throw new TrunklineError("host.failed", `${host} gets no answer from the storage of a disk of ${vm.name}`, {
      hint: "Check the storage server and the storage network.",
    });
  return await world.hypervisor(host).diskSizes(vm.id, targets, signal);
}

async function isOnNetwork(files: HostFiles | undefined, backing: DiskBacking, signal: AbortSignal): Promise<boolean> {
  if (backing.kind !== "volume") return backing.kind === "network";
  const path = await files?.volumePath(backing.pool, backing.volume, signal);
  return path?.known === true && path.value?.startsWith("/") === false;
}

async function sizeOf(
  files: HostFiles,
  host: HostName,
  { target, backing, format }: VmDisk,
  signal: AbortSignal,
): Promise<DiskSize | undefined> {
  if (!isCephImage(backing)) {
    const location = await locationOf(files, backing, signal);
    const size = location === undefined ? undefined : await files.imageSize(location, format, signal);
    return size?.known === true ? { target, ...size.value } : undefined;
  }
  const access = await files.openCephImage(backing, signal);
  if (!access.known) return undefined;
  if (access.value.kind === "silent")
    throw new TrunklineError("host.failed", `${host} cannot read ${nameOf(backing)}: ${access.value.why}`, {
      hint: "Check the Ceph cluster with: ceph health detail",
    });
  const capacityBytes = access.value.kind === "opens" && format === "raw" ? access.value.capacityBytes : undefined;
  return capacityBytes === undefined
    ? undefined
    : { target, capacityBytes, allocatedBytes: capacityBytes, belowBytes: 0 };
}

/** Returns a path or URI that qemu-img can open. An NBD server may serve only one client. */
async function locationOf(files: HostFiles, backing: DiskBacking, signal: AbortSignal): Promise<string | undefined> {
  if (backing.kind === "empty") return undefined;
  if (backing.kind === "network") return iscsiUriOf(backing) ?? glusterUriOf(backing);
  if (backing.kind !== "volume") return backing.path;
  const path = await files.volumePath(backing.pool, backing.volume, signal);
  if (!path.known || path.value === null) return undefined;
  return /^(?:\/|gluster:)/.test(path.value) ? path.value : iscsiUriOfVolume(path.value);
}
