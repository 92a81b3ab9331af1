/**
 * Creates the images for full disk copies on the target, because libvirt would reserve the full capacity of each disk. The journal lists the images first, so
 * a later process can find them (clean-up-disks.ts).
 */
import { TrunklineError } from "@trunkline/model";
import type { MoveRequest } from "@trunkline/model";
import type { Hypervisor } from "@trunkline/ports";
import { onTarget } from "../../facts/disks/local-disks.ts";

/** Results by path. `refused`: the host did not create the image. Absent: not attempted, or no answer. */
export type VolumeOutcomes = ReadonlyMap<string, "made" | "refused">;

/** @throws host.failed if the file has appeared since the checks; host.unreachable. */
export async function makeVolumes(
  target: Hypervisor,
  { copyStorage, plan }: MoveRequest,
  outcomes: Map<string, "made" | "refused">,
  signal: AbortSignal,
): Promise<void> {
  if (copyStorage !== "full") return;
  for (const { path, format, capacityBytes, isNewOnTarget } of (plan?.disks ?? []).map(onTarget)) {
    if (isNewOnTarget !== true || format === undefined) continue;
    try {
      await target.createVolume({ path, format, capacityBytes }, signal);
      outcomes.set(path, "made");
    } catch (error) {
      if (error instanceof TrunklineError && error.code === "host.failed") outcomes.set(path, "refused");
      throw error;
    }
  }
}
