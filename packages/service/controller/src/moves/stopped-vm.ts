/**
 * Moves a VM that is off: its local disks, its firmware and TPM files, then its definition. The source keeps all of them
 * until the target has the definition, and its disk files after that.
 */
import { TrunklineError } from "@trunkline/model";
import type { HostName, MoveRequest, VmId } from "@trunkline/model";
import type { Hypervisor, World } from "@trunkline/ports";
import { moveDefinitionWithFiles } from "../definitions/vm-files.ts";

export async function moveStoppedVm(
  world: World,
  { vm, vmName: name, source, target, plan }: MoveRequest,
  signal: AbortSignal,
): Promise<void> {
  const paths = (plan?.disks ?? []).map(({ path }) => path);
  for (const path of paths) await copyImage(world, source, target, path, signal);
  await moveDefinitionWithFiles(world, [source, target], { id: vm, name }, signal);
}

async function copyImage(
  world: World,
  source: HostName,
  target: HostName,
  path: string,
  signal: AbortSignal,
): Promise<void> {
  if (world.copyImage === undefined) throw new TrunklineError("host.failed", `${source} cannot send ${path}`);
  await world.copyImage(source, target, path, signal);
  // libvirt does not flush the copy.
  const flushed = await world.files(target)?.flush(path, signal);
  if (flushed?.known === false)
    throw new TrunklineError(
      "host.failed",
      `${target} could not write the copy of ${path} to its storage: ${flushed.why}`,
    );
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
