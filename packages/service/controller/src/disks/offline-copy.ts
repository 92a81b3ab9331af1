/** Plans and observes the copy of a disk whose VM is off. The host locks the images, so that the VM cannot start meanwhile. */
import { offlineCopyOf, unknown } from "@trunkline/migration";
import type { DiskObservation } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { DiskMovePlan, DiskMoveRequest, OfflineCopy, VmObservation } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { DiskCopyProgress, DiskImageRef, DiskPlaces, HostFiles, ImageCopyState } from "@trunkline/ports";

interface OfflinePlan {
  readonly offline: OfflineCopy;
  /** Why the host cannot copy the image. Undefined: it can. */
  readonly obstacle: string | undefined;
}

interface OfflineQuestion extends Pick<DiskPlaces, "slice"> {
  readonly from: DiskImageRef;
  readonly to: DiskImageRef;
}

/** Only files and devices have locks that keep a VM from starting. @throws vm.not-running. */
export function requireLockable({ name }: Pick<VmObservation, "name">, disk: string, { path }: DiskImageRef): void {
  if (path.startsWith("/")) return;
  throw new TrunklineError(
    "vm.not-running",
    `${name} is off, and its disk ${disk} can move to or from the network image ${path} only while the VM runs`,
    { hint: "Start the VM first." },
  );
}

export async function planOfflineCopy(
  files: HostFiles | undefined,
  { from, to, slice }: OfflineQuestion,
  signal: AbortSignal,
): Promise<OfflinePlan> {
  const image = from.format === "raw" ? undefined : await files?.readImage(from.path, from.format, signal);
  const offline = offlineCopyOf(from, to, slice, image?.known === true && image.value.backingChain.length > 0);
  const able = (await files?.canCopyImage({ source: { from, ...offline } }, signal)) ?? unknown(noShell);
  return { offline, obstacle: able.known ? undefined : able.why };
}

/** Adds the state of the copy to libvirt's answer about the VM. Pure. */
export function withOfflineCopy(
  observation: DiskObservation,
  copy: ImageCopyState,
  { vmName }: Pick<DiskMoveRequest, "vmName">,
): DiskObservation {
  if (observation.kind !== "present") return observation;
  // libvirt reports a VM as paused until its start fails at the lock.
  if (observation.power === "paused" && copy.kind !== "none")
    return { kind: "silent", why: `somebody is starting ${vmName}` };
  if (observation.power !== "off") return { ...observation, copy: "none", whyNoCopy: "the VM was started" };
  if (copy.kind !== "none") return { ...observation, copy: copy.kind };
  const whyNoCopy =
    copy.error === undefined
      ? "the copy ended early, for example because its host restarted"
      : `the copy failed: ${copy.error}`;
  return { ...observation, whyNoCopy };
}

export function progressOf(copy: ImageCopyState, { to, allocatedBytes }: DiskMovePlan): DiskCopyProgress | undefined {
  if (copy.kind === "none") return undefined;
  const copiedBytes = copy.kind === "ready" ? allocatedBytes : Math.floor(copy.ratio * allocatedBytes);
  return { to, copiedBytes, totalBytes: allocatedBytes, isReady: copy.kind === "ready" };
}
