/**
 * After a commit, a VM writes to its backing image again. A file shows this by its time, but a block device or a network
 * image does not. Only libvirt's event reveals such a commit, so the controller must have been listening. Pure.
 */
import type { BackedUpVm, HostFailure } from "@trunkline/model";
import { fenceAfterMs } from "@trunkline/scheduler";
import { nameOf } from "../facts/disk-identity.ts";

/** @param startedAt when this controller began to observe the hosts. */
export function whyCommitPossible(
  kept: BackedUpVm,
  failure: HostFailure | undefined,
  startedAt: string,
): string | null {
  const isReadBeforeFailure = failure !== undefined && kept.readAt < failure.since;
  if (kept.readAt >= startedAt && !(isReadBeforeFailure && mayHaveKeptRunning(failure))) return null;
  for (const { target, images } of kept.disks ?? []) {
    const snapshots = kept.snapshots?.filter(({ isExternal, disks }) => isExternal && disks.includes(target)) ?? [];
    // A backing image counts as a read-only template unless a snapshot or an earlier run shows that the VM used it.
    const written = images
      .slice(1)
      .filter(({ backing }, at) => at < snapshots.length || kept.lastRun?.older.includes(nameOf(backing)) === true);
    const timeless = written.find(({ image }) => image?.place.kind !== "file" || image.place.modifiedS === undefined);
    if (timeless !== undefined)
      return `the disk ${target} may have been committed into ${nameOf(timeless.backing)} while the controller could not observe ${kept.host}`;
  }
  return null;
}

/** True unless the host was found off soon after its last answer, or its lease expired without a reset. */
function mayHaveKeptRunning({ reset, proof, seenOffSince, since, silentSince }: HostFailure): boolean {
  if (reset !== undefined) return true;
  const offAt = seenOffSince ?? proof?.at ?? since;
  return proof?.by !== "lease" && Date.parse(offAt) - Date.parse(silentSince) >= fenceAfterMs;
}
