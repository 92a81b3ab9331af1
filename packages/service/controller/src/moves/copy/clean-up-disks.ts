/**
 * Handles disk files that remain after a move with copied disks.
 *
 * - The VM moved: the source's files stay until a user removes them (disks/leftovers.ts).
 * - The VM stayed: the unfinished copies on the target are removed if this move provably made them and nothing needs
 *   them. Otherwise they become leftovers, like the images into which an incremental copy has written.
 * - The VM may have run on the target: its copies there are listed, but never deleted.
 */
import { whyNeeded } from "@trunkline/migration";
import type { MoveState } from "@trunkline/migration";
import { commandLine, messageOf } from "@trunkline/model";
import type { CheckResult, DiskCopy, DomainState, HostName, MoveRequest } from "@trunkline/model";
import type { Journal, World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import { preallocateImage, removeImage } from "../../disks/image-files.ts";
import { filesLeftBy } from "../../disks/note-leftover.ts";
import { isUnchangedFile } from "../../facts/disks/disk-place.ts";
import { readFileNeeds } from "../../facts/disks/disk-users.ts";
import { identifyFiles } from "../../facts/disks/identify-files.ts";
import { roomAt } from "../../facts/disks/place-room.ts";
import type { PlaceRoom } from "../../facts/disks/place-room.ts";
import { placeOfCopy } from "../../facts/disks/planned-copies.ts";
import type { VolumeOutcomes } from "./make-volumes.ts";
import type { MoveObserver } from "../../state/move-observer.ts";

const limits = {
  /** Timeout for asking all hosts about one file, and deleting it. */
  removalMs: 90_000,
} as const;

export async function cleanUpDisks(
  world: World,
  journal: Pick<Journal, "transitions">,
  request: MoveRequest,
  { state, volumes }: { readonly state: MoveState; readonly volumes: VolumeOutcomes },
  fileLeft: MoveObserver["fileLeft"],
): Promise<readonly CheckResult[]> {
  const disks = request.plan?.disks ?? [];
  if (state.phase === "completed") {
    for (const file of filesLeftBy(request)) await fileLeft?.(file);
    const results = disks.map(async (disk) => [
      ...(await keepPreallocation(world, request, disk)),
      await leftBehind(world, request, disk),
    ]);
    return (await Promise.all(results)).flat();
  }
  if (state.phase !== "cancelled" && state.phase !== "failed") return [];
  const answers = await answersOfTarget(journal, request);
  const remains = definitionLeft(request, answers.at(-1));
  if (disks.length === 0) return remains;
  const copies = filesLeftBy(request).map((file) => ({
    ...file,
    ...file.replacedBy,
    asCopied: undefined,
    replacedBy: { host: file.host, path: file.path },
  }));
  // The target's file is unused only if both hosts confirmed that the VM runs on the source alone.
  const isOnSource = state.phase === "cancelled" || state.runsOn === "source";
  // While both hosts had the definition of a stopped VM, anybody could start it on the target.
  const mayHaveRun = !isOnSource || answers.some(({ kind }) => kind === "present");
  const doubt = `${request.vmName} may have run on ${request.target}, and then only this file has its last writes`;
  if (request.copyStorage !== "full") {
    for (const file of copies) await fileLeft?.(mayHaveRun ? { ...file, doubt } : file);
    return remains;
  }
  const results = [...remains];
  // If the host refused to create the image, the path belongs to another file.
  for (const disk of disks.filter((one) => volumes.get(placeOfCopy(one).path) !== "refused")) {
    const { path, format } = placeOfCopy(disk);
    const kept: Kept | undefined =
      mayHaveRun && !(isOnSource && (await isEqualCopy(world, request, disk)))
        ? { why: doubt, owner: "unknown" }
        : await remove(world, request, disk, volumes.get(path) === "made");
    const file = copies.find((copy) => copy.path === path);
    if (kept !== undefined && kept.owner !== "other" && file !== undefined)
      await fileLeft?.({ ...file, format, ...(kept.owner === "unknown" ? { doubt: kept.why } : {}) });
    results.push(resultOf(request, { ...disk, path }, kept));
  }
  return results;
}

/** Returns what the target has reported since the move of a stopped VM broke off. Empty for other moves. */
async function answersOfTarget(
  journal: Pick<Journal, "transitions">,
  { id, guest }: MoveRequest,
): Promise<readonly DomainState[]> {
  if (guest !== "off") return [];
  return (await journal.transitions(id)).flatMap(({ event }) => (event?.kind === "sighted" ? event.target : []));
}

/** libvirt keeps a definition that it could not store, and can remove it only after it has stored it. */
function definitionLeft(
  { vmName, source, target }: MoveRequest,
  last: DomainState | undefined,
): readonly CheckResult[] {
  if (last?.kind !== "present" || last.whyNotRemoved === undefined) return [];
  const store = `${commandLine`virsh dumpxml ${vmName}`} | virsh define /dev/stdin`;
  return [
    {
      rule: "stored-definition",
      severity: "warn",
      subject: vmName,
      message: `${vmName} is intact on ${source}, but a definition remains on ${target}: ${last.whyNotRemoved}. Do not start the VM there`,
      fix: `repair ${target}; then, on ${target}: ${store} && ${commandLine`virsh undefine ${vmName} --keep-nvram`}`,
    },
  ];
}

async function isEqualCopy(world: World, { source, target }: MoveRequest, disk: DiskCopy): Promise<boolean> {
  const checksum = async (host: HostName, path: string) =>
    await tryRead((async () => await world.files(host)?.checksum(path, "long", new AbortController().signal))());
  const [old, copy] = await Promise.all([checksum(source, disk.path), checksum(target, placeOfCopy(disk).path)]);
  return old.known && copy.known && old.value !== undefined && old.value === copy.value;
}

interface Kept {
  readonly why: string;
  /** `unknown`: the file is listed, but never deleted. `other`: it is not listed. */
  readonly owner: "migration" | "unknown" | "other";
}

/** @returns undefined if the target has no copy any more. */
async function remove(
  world: World,
  { vm, target }: MoveRequest,
  disk: DiskCopy,
  isMade: boolean,
): Promise<Kept | undefined> {
  if (disk.isNewOnTarget !== true) return { why: "the file may have existed before the migration", owner: "other" };
  const place = placeOfCopy(disk);
  const signal = world.clock.deadline(limits.removalMs);
  const owner = isMade ? "migration" : "unknown";
  try {
    const room = await roomAt(world, target, place, signal);
    if (room === undefined) return { why: `${target} has no running storage pool for the folder`, owner };
    if (!room.hasFile) return undefined;
    if (!isMade && disk.replaces !== undefined)
      return { why: "the file may be the VM's former disk instead of the incomplete copy", owner };
    // The process may have died before the host confirmed the new image. The file did not exist when the move was planned.
    if (!isMade && !hasSizeOfCopy(disk, room))
      return { why: "the size of the file differs from the disk, so the migration did not create it", owner: "other" };
    if ((await world.hypervisor(target).domainState(vm, signal)).kind !== "absent")
      return { why: `${target} may have a copy of the VM`, owner };
    // This also finds the VM on the source, if both hosts have mounted the same storage since the checks.
    const needs = await readFileNeeds(world, { host: target, path: place.path }, signal);
    const reasons = whyNeeded(needs);
    if (reasons.length > 0)
      return { why: reasons.join("; "), owner: isMade || needs.vms.length === 0 ? owner : "other" };
    await removeImage(world, target, place, signal);
    return undefined;
  } catch (error) {
    return { why: messageOf(error), owner };
  }
}

/** A logical volume has whole extents. A file that gets the bytes of another one reads as raw until it has its header. */
function hasSizeOfCopy({ capacityBytes, sourceFile }: DiskCopy, { file, extentBytes = 1 }: PlaceRoom): boolean {
  const rounded = (bytes: number, unit: number): number => Math.ceil(bytes / unit) * unit;
  const sizes = [rounded(capacityBytes, extentBytes), ...(sourceFile ? [rounded(sourceFile.bytes, sectorBytes)] : [])];
  return file !== undefined && sizes.includes(file.capacityBytes);
}

const sectorBytes = 512;

function resultOf({ vmName, target }: MoveRequest, disk: DiskCopy, kept: Kept | undefined): CheckResult {
  const about = { rule: "disk-copy", subject: `${vmName}/${disk.target}` } as const;
  if (kept === undefined)
    return { ...about, severity: "pass", message: `${target} has no incomplete copy of ${disk.path}` };
  return {
    ...about,
    severity: "warn",
    message: `an incomplete copy of ${disk.path} may remain on ${target} and was not removed: ${kept.why}`,
    fix:
      kept.owner !== "other"
        ? "see whether anything needs the file: trunkline disk leftovers"
        : `find out whose file it is; on both hosts: ${commandLine`stat -Lc ${"%i %s %y"} ${disk.path}`}`,
  };
}

async function keepPreallocation(world: World, request: MoveRequest, disk: DiskCopy): Promise<readonly CheckResult[]> {
  const signal = world.clock.deadline(limits.removalMs);
  const thin = await preallocateImage(world, request.target, { ...disk, to: placeOfCopy(disk) }, signal);
  return thin === undefined ? [] : [{ rule: "disk-properties", subject: `${request.vmName}/${disk.target}`, ...thin }];
}

/** Prints no command to remove the file, because other VMs or backups may need it. */
async function leftBehind(world: World, { vmName, source, target }: MoveRequest, disk: DiskCopy): Promise<CheckResult> {
  const { path, targetPath, sourceFile } = disk;
  const about = { rule: "disk-copy", subject: `${vmName}/${disk.target}` } as const;
  const signal = world.clock.deadline(limits.removalMs);
  const [now] = sourceFile === undefined ? [] : await identifyFiles(world.files(source), [path], signal);
  if (now?.place.kind === "file" && !isUnchangedFile({ ...now.place, ...sourceFile }, now.place))
    return {
      ...about,
      severity: "warn",
      message: `${path} on ${source} has changed since the checks, so the copy on ${target} may lack this change. The file is kept`,
      fix: `compare both files before you start ${vmName}`,
    };
  return {
    ...about,
    severity: "pass",
    message:
      `${path} was copied to ${targetPath === undefined ? "" : `${targetPath} on `}${target}. ${vmName} no longer uses the file on ${source}. ` +
      "Before you remove this file, check that no other VM and no backup needs it: trunkline disk leftovers",
  };
}
