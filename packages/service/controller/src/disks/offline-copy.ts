/** Plans and observes the copy of a disk whose VM is off. The host locks the images, so that the VM cannot start meanwhile. */
import { unknown } from "@trunkline/migration";
import type { DiskObservation } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { DiskMovePlan, DiskMoveRequest, VmObservation } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { DiskCopyProgress, DiskImageRef, HostFiles, ImageCopySource, ImageCopyState } from "@trunkline/ports";

/** Only files and devices have locks that keep a VM from starting. @throws vm.not-running. */
export function requireLockable({ name }: Pick<VmObservation, "name">, disk: string, { path }: DiskImageRef): void {
  if (path.startsWith("/")) return;
  throw new TrunklineError(
    "vm.not-running",
    `${name} is off, and its disk ${disk} can move to or from the network image ${path} only while the VM runs`,
    { hint: "Start the VM first." },
  );
}

/** Returns why the host cannot copy the image, or undefined. */
export async function whyNoOfflineCopy(
  files: HostFiles | undefined,
  source: ImageCopySource,
  signal: AbortSignal,
): Promise<string | undefined> {
  const able = (await files?.canCopyImage({ source }, signal)) ?? unknown(noShell);
  return able.known ? undefined : able.why;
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
