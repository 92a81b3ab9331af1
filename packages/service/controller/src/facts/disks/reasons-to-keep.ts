/**
 * Finds reasons to keep a file that a VM left behind. An empty list is the proof that nothing needs the file: every
 * unanswered question is a reason. Backup programs are unknown to all hosts.
 */
import { unknown, whyNeeded } from "@trunkline/migration";
import { commandLine } from "@trunkline/model";
import type { DiskLeftover, ImagePlace, NetworkBacking, VmDescription, VmDisk, VmObservation } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { HostFiles, World } from "@trunkline/ports";
import { compareImages } from "./disk-compare.ts";
import { isCephImage, placeOfCephImage } from "./network-disks.ts";
import { nameOf, pathOf } from "./disk-identity.ts";
import { identifyFiles } from "./identify-files.ts";
import { isUnchangedFile } from "./disk-place.ts";
import { readFileNeeds } from "./disk-users.ts";
import type { ImageSurvey } from "./host-images.ts";
import { tryRead } from "../../concurrency/try-read.ts";

export interface LeftoverQuestion {
  readonly world: World;
  readonly vms: readonly Pick<VmObservation, "id" | "host" | "power" | "persistent" | "isLastSeen">[];
  readonly survey: ImageSurvey;
  /** Compares the files of a VM that is off, which takes long. */
  readonly readsFiles?: boolean;
  /** A copy of the VM's present disk takes the place of the file, so the VM need not run. */
  readonly isReplaced?: boolean;
}

export async function reasonsToKeep(
  question: LeftoverQuestion,
  leftover: DiskLeftover,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { world, survey } = question;
  const { host, path, ceph, doubt } = leftover;
  if (doubt !== undefined) return [doubt];
  const changed = await (ceph === undefined
    ? whyOtherFile(world.files(host), leftover, signal)
    : whyOtherCephImage(world.files(host), leftover, ceph, signal));
  if (changed !== undefined) return [changed];
  const [vm, needs, snapshots] = await Promise.all([
    tryRead(whyNotReplaced(question, leftover, signal)),
    readFileNeeds(world, { host, path, ceph }, signal, survey),
    tryRead(whyOnlySnapshots(world, leftover, signal)),
  ]);
  return [
    ...(snapshots.known ? (snapshots.value === undefined ? [] : [snapshots.value]) : [snapshots.why]),
    ...(vm.known ? (vm.value === undefined ? [] : [vm.value]) : [vm.why]),
    ...whyNeeded(needs),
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

/** Checks that the file was not changed or replaced after the VM stopped using it. */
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
    return `${host} does not find the file. To remove it from the list: ${commandLine`trunkline disk leftovers --remove ${id}`}`;
  return isUnchangedFile(before, now) ? undefined : "the file was changed or replaced after the VM left it";
}

async function whyOtherCephImage(
  files: HostFiles | undefined,
  { id, host, image }: DiskLeftover,
  ceph: NetworkBacking,
  signal: AbortSignal,
): Promise<string | undefined> {
  const before = image?.place;
  if (before?.kind !== "network") return `${host} could not identify the image when the VM left it`;
  const now = await placeOfCephImage(files, ceph, signal);
  if (now.kind === "unseen") return `${host} could not identify the image: ${now.why}`;
  if (now.kind === "absent")
    return `Ceph has no such image. To remove it from the list: ${commandLine`trunkline disk leftovers --remove ${id}`}`;
  if (now.kind !== "network" || now.id !== before.id || now.modifiedAt !== before.modifiedAt)
    return "the image was changed or replaced after the VM left it";
  return undefined;
}

async function whyNotReplaced(
  { world, vms, readsFiles, isReplaced = false }: LeftoverQuestion,
  leftover: DiskLeftover,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { vm, vmName, replacedBy } = leftover;
  const place = vms.find(
    ({ id, power, isLastSeen }) =>
      id === vm && !isLastSeen && (isReplaced || power === "running" || power === "paused"),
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
  const paths = disks.map(async ({ backing }) => await pathOf(world.files(replacedBy.host), backing, signal));
  if (!(await Promise.all(paths)).includes(replacedBy.path)) return false;
  const [old, current] = await Promise.all(
    [{ host, path }, replacedBy].map(async (file) => await world.files(file.host)?.checksum(file.path, "long", signal)),
  );
  return old !== undefined && old === current;
}
