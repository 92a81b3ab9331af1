/**
 * Moves a VM that is off: its local disks, its firmware and TPM files, then its definition. The source keeps all of them
 * until the target has the definition, and its disk files after that.
 */
import { diskCopiesOf } from "@trunkline/migration";
import type { MoveFacts } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { DiskCopy, HostName, MoveRequest, Prediction, VmId } from "@trunkline/model";
import type { CopiedImage, Hypervisor, World } from "@trunkline/ports";
import { moveDefinitionWithFiles } from "../definitions/vm-files.ts";
import type { PlannedCopy } from "./judge-vm.ts";

const limits = {
  /** The controller reads each image from one host and writes it to the other: 100 MB/s. */
  copiedBytesPerMs: 100_000,
  /** Holes are not sent, but the controller asks for each part of the file. */
  holeBytesPerMs: 400_000,
} as const;

export function planStoppedMove(asked: MoveRequest, facts: MoveFacts): PlannedCopy & { readonly request: MoveRequest } {
  const disks = diskCopiesOf(facts);
  const request: MoveRequest = {
    ...asked,
    driver: "peer-to-peer",
    guest: "off",
    isPersistent: true,
    renames: facts.renames,
    ...(disks.length === 0 ? {} : { plan: { mode: "precopy", maxDowntimeMs: 0, downtimeRises: false, disks } }),
  };
  return { request, predicted: predictionOf(disks), checks: [] };
}

function predictionOf(disks: readonly DiskCopy[]): Prediction {
  const bytes = disks.reduce((sum, { allocatedBytes }) => sum + allocatedBytes, 0);
  // A file with holes is at most about as long as its disk.
  const holeBytes = disks.reduce((sum, disk) => sum + Math.max(0, disk.capacityBytes - disk.allocatedBytes), 0);
  const moved = bytes === 0 ? "its definition and small files" : "its definition, disks and small files";
  return {
    totalMs: 1_000 + Math.round(bytes / limits.copiedBytesPerMs + holeBytes / limits.holeBytesPerMs),
    downtimeMs: 0,
    bytes,
    rounds: 0,
    converges: true,
    basis: `the VM is off, so only ${moved} move`,
  };
}

export async function moveStoppedVm(
  world: World,
  { vm, vmName: name, source, target, plan, renames }: MoveRequest,
  signal: AbortSignal,
): Promise<void> {
  const copies: CopiedImage[] = [];
  for (const disk of plan?.disks ?? []) copies.push(await copyImage(world, source, target, disk, signal));
  const beforeCommit = async (): Promise<void> => {
    for (const copy of copies) await copy.requireUnchanged(signal);
  };
  await moveDefinitionWithFiles(world, [source, target], { id: vm, name, renames, beforeCommit }, signal);
}

async function copyImage(
  world: World,
  source: HostName,
  target: HostName,
  { path, targetPath = path }: DiskCopy,
  signal: AbortSignal,
): Promise<CopiedImage> {
  if (world.copyImage === undefined) throw new TrunklineError("host.failed", `${source} cannot send ${path}`);
  const copied = await world.copyImage(source, target, path, signal, targetPath);
  // libvirt does not flush the copy.
  const flushed = await world.files(target)?.flush(targetPath, signal);
  if (flushed?.known === false)
    throw new TrunklineError(
      "host.failed",
      `${target} could not write the copy of ${path} to its storage: ${flushed.why}`,
    );
  return copied;
}

/** @throws host.failed if the VM is not off. */
export async function removeDefinition(hypervisor: Hypervisor, vm: VmId, signal: AbortSignal): Promise<void> {
  const state = await hypervisor.domainState(vm, signal);
  if (state.kind === "absent") return;
  if (state.kind === "unreachable" || state.power !== "shutoff")
    throw new TrunklineError(
      "host.failed",
      `the definition on ${hypervisor.host} was not removed, because it is in use`,
    );
  await hypervisor.undefine(vm, signal);
}
