/**
 * Handles disk files that remain after a move with copied disks.
 *
 * - The VM moved: the source's files stay until a user removes them (disks/leftovers.ts).
 * - The VM stayed: the unfinished copies on the target are removed if this move provably made them and nothing needs
 *   them. Otherwise they become leftovers, like the images into which an incremental copy has written.
 */
import { whyNeeded } from "@trunkline/migration";
import type { MoveState } from "@trunkline/migration";
import { commandLine, messageOf } from "@trunkline/model";
import type { CheckResult, DiskCopy, MoveRequest } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { readFileNeeds } from "../../facts/disks/disk-users.ts";
import { filesLeftBy } from "../../disks/note-leftover.ts";
import type { VolumeOutcomes } from "./make-volumes.ts";
import type { MoveObserver } from "../../state/move-observer.ts";
import { onTarget } from "../../facts/disks/local-disks.ts";

const limits = {
  /** Timeout for asking all hosts about one file, and deleting it. */
  removalMs: 90_000,
} as const;

export async function cleanUpDisks(
  world: World,
  request: MoveRequest,
  { state, volumes }: { readonly state: MoveState; readonly volumes: VolumeOutcomes },
  fileLeft: MoveObserver["fileLeft"],
): Promise<readonly CheckResult[]> {
  const disks = request.plan?.disks ?? [];
  if (state.phase === "completed") {
    for (const file of filesLeftBy(request)) await fileLeft?.(file);
    return disks.map((disk) => leftBehind(request, disk));
  }
  // The target's file is unused only if both hosts confirmed that the VM runs on the source alone.
  const isOnSource = state.phase === "cancelled" || (state.phase === "failed" && state.runsOn === "source");
  if (!isOnSource) return [];
  const copies = filesLeftBy(request).map((file) => ({
    ...file,
    ...file.replacedBy,
    replacedBy: { host: file.host, path: file.path },
  }));
  if (request.copyStorage !== "full") {
    for (const file of copies) await fileLeft?.(file);
    return [];
  }
  const results: CheckResult[] = [];
  // If the host refused to create the image, the path belongs to another file.
  for (const disk of disks.map(onTarget).filter(({ path }) => volumes.get(path) !== "refused")) {
    const kept = await remove(world, request, disk, volumes.get(disk.path) === "made");
    const file = copies.find(({ path }) => path === disk.path);
    if (kept?.isOurs === true && file !== undefined) await fileLeft?.(file);
    results.push(resultOf(request, disk, kept));
  }
  return results;
}

interface Kept {
  readonly why: string;
  /** The migration has created the file. */
  readonly isOurs: boolean;
}

/** @returns undefined if the target has no copy any more. */
async function remove(
  world: World,
  { vm, target }: MoveRequest,
  { path, capacityBytes, isNewOnTarget }: DiskCopy,
  isMade: boolean,
): Promise<Kept | undefined> {
  if (isNewOnTarget !== true) return { why: "the file may have existed before the migration", isOurs: false };
  const signal = world.clock.deadline(limits.removalMs);
  try {
    const host = world.hypervisor(target);
    const room = await host.roomFor(path, signal);
    if (room === undefined) return { why: `${target} has no running storage pool for the folder`, isOurs: isMade };
    if (!room.hasFile) return undefined;
    // The process may have died before the host confirmed the new image. The file did not exist when the move was planned.
    if (!isMade && room.file?.capacityBytes !== capacityBytes)
      return { why: "the size of the file differs from the disk, so the migration did not create it", isOurs: false };
    if ((await host.domainState(vm, signal)).kind !== "absent")
      return { why: `${target} may have a copy of the VM`, isOurs: isMade };
    // This also finds the VM on the source, if both hosts have mounted the same storage since the checks.
    const reasons = whyNeeded(await readFileNeeds(world, { host: target, path }, signal));
    if (reasons.length > 0) return { why: reasons.join("; "), isOurs: isMade };
    await host.removeVolume(path, signal);
    return undefined;
  } catch (error) {
    return { why: messageOf(error), isOurs: isMade };
  }
}

function resultOf({ vmName, target }: MoveRequest, disk: DiskCopy, kept: Kept | undefined): CheckResult {
  const about = { rule: "disk-copy", subject: `${vmName}/${disk.target}` } as const;
  if (kept === undefined)
    return { ...about, severity: "pass", message: `${target} has no incomplete copy of ${disk.path}` };
  return {
    ...about,
    severity: "warn",
    message: `an incomplete copy of ${disk.path} may remain on ${target} and was not removed: ${kept.why}`,
    fix: kept.isOurs
      ? "see whether anything needs the file: trunkline disk leftovers"
      : `find out whose file it is; on both hosts: ${commandLine`stat -Lc ${"%i %s %y"} ${disk.path}`}`,
  };
}

/** Prints no command to remove the file, because other VMs or backups may need it. */
const leftBehind = ({ vmName, source, target }: MoveRequest, disk: DiskCopy): CheckResult => ({
  rule: "disk-copy",
  subject: `${vmName}/${disk.target}`,
  severity: "pass",
  message:
    `${disk.path} was copied to ${disk.targetPath === undefined ? "" : `${disk.targetPath} on `}${target}. ${vmName} no longer uses the file on ${source}. ` +
    "Before you remove this file, check that no other VM and no backup needs it: trunkline disk leftovers",
});
