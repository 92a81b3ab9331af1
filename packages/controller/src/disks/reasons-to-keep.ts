/**
 * Finds reasons to keep a file that a VM left behind. An empty list is the proof that nothing needs the file: every
 * unanswered question is a reason. Backup programs are unknown to all hosts.
 */
import { basename, dirname } from "node:path";
import { unknown } from "@trunkline/migration";
import { TrunklineError, commandLine } from "@trunkline/model";
import type { DiskLeftover, HostName, ImagePlace, Snapshot, VmDescription, VmDisk } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { HostFiles, World } from "@trunkline/ports";
import { compareImages } from "../facts/disk-compare.ts";
import { isCephImage } from "../facts/network-disks.ts";
import { whyKeepCephImage } from "./ceph-leftovers.ts";
import { nameOf, pathOf } from "../facts/disk-identity.ts";
import { identifyFiles } from "../facts/identify-files.ts";
import { otherUsersOf } from "../facts/disk-users.ts";
import type { AskForImages, ImageUse } from "../facts/disk-users.ts";
import { tryRead } from "../concurrency/try-read.ts";

export interface LeftoverQuestion {
  readonly world: World;
  readonly snapshot: Snapshot;
  readonly ask: AskForImages;
  /** Compares the files of a VM that is off, which takes long. */
  readonly readsFiles?: boolean;
}

export async function reasonsToKeep(
  question: LeftoverQuestion,
  leftover: DiskLeftover,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { world, ask } = question;
  const { host, path, ceph } = leftover;
  const changed = await (ceph === undefined
    ? whyOtherFile(world.files(host), leftover, signal)
    : whyKeepCephImage(world.files(host), leftover, ceph, signal));
  if (changed !== undefined) return [changed];
  const [vm, users, snapshots] = await Promise.all([
    tryRead(whyNotReplaced(question, leftover, signal)),
    otherUsersOf(world, { host, path }, signal, ask),
    tryRead(whyOnlySnapshots(world, leftover, signal)),
  ]);
  return [
    ...(snapshots.known ? (snapshots.value === undefined ? [] : [snapshots.value]) : [snapshots.why]),
    ...(vm.known ? (vm.value === undefined ? [] : [vm.value]) : [vm.why]),
    ...users.vms.map((user) => `${user.name} on ${user.host} uses the file`),
    ...users.unasked.map((silent) => `${silent.host} may use the file: ${silent.why}`),
  ];
}

/** The copy of a running VM's disk lacks the snapshots inside the image. */
async function whyOnlySnapshots(
  world: World,
  { host, path, format = formatByName(path), replacedBy }: DiskLeftover,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (format === "raw") return undefined;
  const old = (await world.files(host)?.readImage(path, format, signal, "top")) ?? unknown(noShell);
  if (!old.known) return `the file may contain snapshots: ${old.why}`;
  if (old.value.snapshots.length === 0) return undefined;
  const current = await world.files(replacedBy.host)?.readImage(replacedBy.path, format, signal, "top");
  const copied = current?.known === true ? current.value.snapshots : [];
  const only = old.value.snapshots.filter((name) => !copied.includes(name));
  return only.length === 0 ? undefined : `the file has the only copy of these snapshots: ${only.join(", ")}`;
}

/** For records without a format. */
const formatByName = (path: string): string => (path.endsWith(".qcow2") ? "qcow2" : "raw");

/** Compares the file with the one that the VM left. Another program may have changed or replaced it since. */
async function whyOtherFile(
  files: HostFiles | undefined,
  { id, host, path, image }: DiskLeftover,
  signal: AbortSignal,
): Promise<string | undefined> {
  const before = image?.place;
  if (before?.kind === "device") return "Trunkline does not delete data on block devices";
  if (before?.kind !== "file") return `${host} could not identify the file when the VM left it`;
  const [current] = await identifyFiles(files, [path], signal);
  const now: ImagePlace = current?.place ?? { kind: "unseen", why: noShell };
  if (now.kind === "unseen") return `${host} could not identify the file: ${now.why}`;
  if (now.kind === "absent")
    return `${host} does not find the file. To remove it from the list: ${commandLine(["trunkline", "disk", "leftovers", "--remove", id])}`;
  const isSame =
    now.kind === "file" &&
    now.inode === before.inode &&
    now.bytes === before.bytes &&
    now.modifiedS === before.modifiedS &&
    now.mount?.source === before.mount?.source;
  return isSame ? undefined : "the file was changed or replaced after the VM left it";
}

async function whyNotReplaced(
  { world, snapshot: { vms }, readsFiles }: LeftoverQuestion,
  leftover: DiskLeftover,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { vm, vmName, replacedBy } = leftover;
  const place = vms.find(
    ({ id, power, isLastSeen }) => id === vm && !isLastSeen && (power === "running" || power === "paused"),
  );
  if (place === undefined) {
    const isEqual = readsFiles === true && (await isSameContent(world, leftover, signal));
    return isEqual ? undefined : `${vmName} is not running, so it has not proven that its new disk works`;
  }
  const hypervisor = world.hypervisor(place.host);
  const files = world.files(place.host);
  const [running, stored] = await Promise.all([
    hypervisor.describeVm(vm, signal),
    hypervisor.storedDefinition(vm, signal),
  ]);
  const pathOrName = async ({ backing }: VmDisk) =>
    isCephImage(backing) ? nameOf(backing) : await pathOf(files, backing, signal);
  const names = async (description: VmDescription | undefined): Promise<boolean> =>
    (await Promise.all((description?.disks ?? []).map(pathOrName))).includes(replacedBy.path);
  if (!(await names(running))) return `${vmName} does not use its new disk ${replacedBy.path}`;
  if (place.persistent && !(await names(stored?.description)))
    return `the stored definition of ${vmName} does not contain its new disk ${replacedBy.path}`;
  // A new RBD image names its monitors, so it is the same one on every host.
  if (place.host === replacedBy.host || replacedBy.path.startsWith("rbd:")) return undefined;
  const former = world.files(replacedBy.host);
  if (files === undefined || former === undefined) return noShell;
  const found = await compareImages([former, replacedBy.path], [files, replacedBy.path], true, signal);
  return found.kind === "same"
    ? undefined
    : `${replacedBy.path} on ${place.host} may differ from the disk that ${vmName} had on ${replacedBy.host}`;
}

async function isSameContent(
  world: World,
  { host, path, vm, replacedBy }: DiskLeftover,
  signal: AbortSignal,
): Promise<boolean> {
  const stored = await world.hypervisor(replacedBy.host).storedDefinition(vm, signal);
  const disks = stored?.description.disks ?? [];
  if (!disks.some(({ backing }) => backing.kind === "file" && backing.path === replacedBy.path)) return false;
  const [old, current] = await Promise.all(
    [{ host, path }, replacedBy].map(async (file) => await world.files(file.host)?.checksum(file.path, "long", signal)),
  );
  return old !== undefined && old === current;
}

/** Asks each host once for all leftovers. */
export function askedOnce(world: World, leftovers: readonly DiskLeftover[]): AskForImages {
  const names = [...new Set(leftovers.map(({ path }) => basename(path)))];
  const answers = new Map<string, Promise<readonly ImageUse[]>>();
  return async (host, signal, fileName) => {
    const key = `${host} ${fileName === undefined ? "all" : "some"}`;
    const asked = answers.get(key) ?? imageUsersOn(world, host, fileName === undefined ? undefined : names, signal);
    answers.set(key, asked);
    return await asked;
  };
}

/**
 * Also finds images that are layered on another image, even if no VM uses them. Reads all VMs, because the definition of
 * a stopped linked clone may not name its backing file.
 */
export const askedWithLayers =
  (world: World): AskForImages =>
  async (host, signal) => {
    const [users, volumes] = await Promise.all([
      imageUsersOn(world, host, undefined, signal),
      volumesOn(world, host, signal),
    ]);
    const layers = [...volumes].flatMap(([path, below]): readonly ImageUse[] =>
      below === undefined ? [] : [{ name: `the image ${path}`, images: [{ kind: "file", path: below }] }],
    );
    const complete: ImageUse[] = [];
    for (const user of users) complete.push(await withBackingFiles(world.files(host), user, volumes, signal));
    return [...complete, ...layers];
  };

/** The path of each volume in a host's storage pools, with the path of its backing file. */
type Volumes = ReadonlyMap<string, string | undefined>;

/** Adds the backing files that neither the definition nor the pools show. @throws host.failed. */
async function withBackingFiles(
  files: HostFiles | undefined,
  user: ImageUse,
  volumes: Volumes,
  signal: AbortSignal,
): Promise<ImageUse> {
  const images = [...user.images];
  for (const { path, format } of user.closedImages ?? []) {
    if (isChainInPools(path, volumes)) continue;
    const image = (await files?.readImage(path, format, signal)) ?? unknown(noShell);
    if (image.known) images.push(...image.value.backingChain);
    else if ((await identifyFiles(files, [path], signal))[0]?.place.kind !== "absent")
      throw new TrunklineError(
        "host.failed",
        `could not read the backing files of ${path}, a disk of ${user.name}: ${image.why}`,
      );
  }
  return { ...user, images };
}

function isChainInPools(path: string, volumes: Volumes, above: readonly string[] = []): boolean {
  if (!volumes.has(path) || above.includes(path)) return false;
  const below = volumes.get(path);
  return below === undefined || isChainInPools(below, volumes, [...above, path]);
}

async function imageUsersOn(
  world: World,
  host: HostName,
  names: readonly string[] | undefined,
  signal: AbortSignal,
): Promise<readonly ImageUse[]> {
  const hypervisor = world.hypervisor(host);
  if (hypervisor.imageUsers === undefined) throw new TypeError("the host cannot list the users of a file");
  return await hypervisor.imageUsers(signal, names);
}

async function volumesOn(world: World, host: HostName, signal: AbortSignal): Promise<Volumes> {
  const pools = (await world.hypervisor(host).storagePools?.(signal, "refreshed")) ?? [];
  return new Map(
    pools
      .flatMap(({ volumes }) => volumes)
      .map(({ path, backing }) => [
        path,
        backing === undefined || backing.startsWith("/") ? backing : `${dirname(path)}/${backing}`,
      ]),
  );
}

/** Returns undefined only if it is proven that no host has the file open, not even as a backing image. */
export async function whyOpen(
  files: HostFiles | undefined,
  path: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (files === undefined) return noShell;
  const isLocked = await files.isLocked(path, signal);
  if (!isLocked.known) return `could not check whether the file is open: ${isLocked.why}`;
  return isLocked.value ? "a program has the file open" : undefined;
}
