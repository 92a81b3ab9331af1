/** Spanning tree closes a new port of a bridge at first. The target adds the VM's port before the copy, so the copy can wait. */
import { TrunklineError } from "@trunkline/model";
import type { MoveRequest } from "@trunkline/model";
import type { World } from "@trunkline/ports";

const limits = {
  pollMs: 500,
  /** The kernel's timers may be late by an eighth. */
  polls: 30,
} as const;

/** @throws host.failed if a port stays closed. */
export async function awaitForwarding(
  world: World,
  { vm, vmName, target, plan }: MoveRequest,
  signal: AbortSignal,
): Promise<void> {
  if (plan?.portWaitMs === undefined) return;
  await world.clock.sleep(plan.portWaitMs, signal);
  const ports = (await world.hypervisor(target).describeVm(vm, signal))?.nics.map(({ port }) => port) ?? [];
  for (let poll = 0; poll < limits.polls; poll += 1) {
    await world.clock.sleep(limits.pollMs, signal);
    const links = (await world.network(target)?.links(signal)) ?? [];
    if (!links.some(({ name, isOpening }) => isOpening === true && ports.includes(name))) return;
  }
  throw new TrunklineError("host.failed", `spanning tree on ${target} has not opened the port of ${vmName}`);
}
