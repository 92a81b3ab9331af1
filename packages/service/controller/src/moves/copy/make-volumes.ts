/**
 * Creates the images for full disk copies on the target, because libvirt would reserve the full capacity of each disk. The journal lists the images first, so
 * a later process can find them (clean-up-disks.ts).
 */
import { TrunklineError } from "@trunkline/model";
import type { MoveRequest } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { createImage } from "../../disks/image-files.ts";
import { placeOfCopy } from "../../facts/disks/planned-copies.ts";
import type { MoveObserver } from "../../state/move-observer.ts";

/** Results by path. `refused`: the host did not create the image. Absent: no answer, or another process began the move. */
export type VolumeOutcomes = ReadonlyMap<string, "made" | "refused">;

/** @throws host.failed if the file has appeared since the checks; leftover.needed; host.unreachable. */
export async function makeVolumes(
  world: World,
  { target, copyStorage, plan }: MoveRequest,
  replaceLeftover: MoveObserver["replaceLeftover"],
  outcomes: Map<string, "made" | "refused">,
  signal: AbortSignal,
): Promise<void> {
  if (copyStorage !== "full") return;
  const disks = (plan?.disks ?? []).filter(
    ({ isNewOnTarget, format }) => isNewOnTarget === true && format !== undefined,
  );
  // Until its turn, a path may still have a file that this migration did not create.
  for (const disk of disks) outcomes.set(placeOfCopy(disk).path, "refused");
  for (const disk of disks) {
    const place = placeOfCopy(disk);
    if (disk.replaces !== undefined) await replaceLeftover?.(disk.replaces, signal);
    try {
      await createImage(world, target, { ...disk, to: place }, signal);
      outcomes.set(place.path, "made");
    } catch (error) {
      if (!(error instanceof TrunklineError) || error.code !== "host.failed") outcomes.delete(place.path);
      throw error;
    }
  }
}
