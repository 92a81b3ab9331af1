/**
 * Handles disk files that remain after a move with copied disks.
 *
 * - The VM moved: the source's files stay until a user removes them (disks/leftovers.ts).
 * - The VM stayed: the unfinished copies on the target are removed if this move provably made them and no VM uses them.
 */
import { basename } from "node:path";
import type { MoveState } from "@trunkline/migration";
import { commandLine, messageOf } from "@trunkline/model";
import type { CheckResult, DiskCopy, MoveRequest } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { compareImages } from "../facts/disk-compare.ts";
import { filesLeftBy } from "../disks/note-leftover.ts";
import type { VolumeOutcomes } from "./make-volumes.ts";
import type { MoveObserver } from "../state/move-observer.ts";
import { sharedLimits } from "@trunkline/ports";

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
  // An incremental copy writes to a file that existed before.
  if (!isOnSource || request.copyStorage !== "full") return [];
  // If the host refused to create the image, the path belongs to another file.
  const ours = disks.filter(({ path }) => volumes.get(path) !== "refused");
  return await Promise.all(ours.map(async (disk) => await removed(world, request, disk, volumes)));
}

async function removed(
  world: World,
  request: MoveRequest,
  disk: DiskCopy,
  volumes: VolumeOutcomes,
): Promise<CheckResult> {
  const { vmName, target } = request;
  const known = { rule: "disk-copy", subject: `${vmName}/${disk.target}` } as const;
  const signal = world.clock.deadline(sharedLimits.questionMs);
  try {
    const uncertainty = await whyKept(world, request, disk, volumes.get(disk.path) === "made", signal);
    if (uncertainty !== undefined) throw new TypeError(uncertainty);
    await world.hypervisor(target).removeVolume(disk.path, signal);
    return { ...known, severity: "pass", message: `${target} has no incomplete copy of ${disk.path}` };
  } catch (error) {
    return {
      ...known,
      severity: "warn",
      message: `an incomplete copy of ${disk.path} may remain on ${target} and was not removed: ${messageOf(error)}`,
      fix: `before you remove the file, check that only ${target} has it and that no VM uses it; on both hosts: ${commandLine(["stat", "-Lc", "%i %s %y", disk.path])}`,
    };
  }
}

/** @returns the reason to keep the file; undefined if this move created it and no VM uses it. */
async function whyKept(
  world: World,
  { vm, source, target }: MoveRequest,
  { path, capacityBytes, isNewOnTarget }: DiskCopy,
  isMade: boolean,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (isNewOnTarget !== true) return "the file may have existed before the migration";
  const host = world.hypervisor(target);
  const room = await host.roomFor(path, signal);
  if (room === undefined) return `${target} has no running storage pool for the folder`;
  const { file } = room;
  // The process may have died before the host confirmed the new image. The file did not exist when the move was planned.
  if (!isMade && file !== undefined && file.capacityBytes !== capacityBytes)
    return "the size of the file differs from the disk, so the migration did not create it";
  const domainState = await host.domainState(vm, signal);
  if (domainState.kind !== "absent") return `${target} may have a copy of the VM`;
  const users = (await host.imagesInUse(signal, basename(path))).filter(({ images }) =>
    images.some((image) => image.kind === "file" && image.path === path),
  );
  if (users.length > 0) return `used on ${target} by ${users.map(({ name }) => name).join(", ")}`;
  // If storage was mounted since, this path may be the source's own file.
  const [there, here] = [world.files(source), world.files(target)];
  if (there === undefined || here === undefined)
    return "the hosts may share the file, which can only be tested with commands on both hosts";
  const found = await compareImages([there, path], [here, path], true, signal);
  if (found.kind === "different" || found.kind === "absent") return undefined;
  return found.kind === "unknown" ? `${source} may use the same file: ${found.why}` : `${source} uses the same file`;
}

/** Prints no command to remove the file, because other VMs or backups may need it. */
const leftBehind = ({ vmName, source, target }: MoveRequest, disk: DiskCopy): CheckResult => ({
  rule: "disk-copy",
  subject: `${vmName}/${disk.target}`,
  severity: "pass",
  message:
    `${disk.path} was copied to ${target}. ${vmName} no longer uses the file on ${source}. ` +
    "Before you remove this file, check that no other VM and no backup needs it: trunkline disk leftovers",
});
