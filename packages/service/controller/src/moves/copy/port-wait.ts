/** Spanning tree closes a new port of a bridge at first. The target adds the VM's port before the copy, so the copy can wait. */
import { TrunklineError } from "@trunkline/model";
import type { MoveRequest } from "@trunkline/model";
import type { World } from "@trunkline/ports";

const limits = {
  pollMs: 500,
  /** The kernel may take this long to notice the link of a new port. */
  linkMs: 1_000,
  /** Covers a port of another bridge with the longest delay, 60 s. The kernel's timers may be late by an eighth. */
  polls: 135,
} as const;

/**
 * libvirt does not describe an arriving VM, so the names of its ports are unknown. This waits for all ports that are
 * opening now, and ignores those that later VMs add.
 * @throws host.failed if a port stays closed.
 */
export async function awaitForwarding(
  world: Pick<World, "network" | "clock">,
  { vmName, target, plan }: Pick<MoveRequest, "vmName" | "target" | "plan">,
  signal: AbortSignal,
): Promise<void> {
  if (plan?.portWaitMs === undefined) return;
  const opening = async (): Promise<readonly string[]> =>
    ((await world.network(target)?.links(signal)) ?? []).flatMap(({ name, isOpening }) =>
      isOpening === true ? [name] : [],
    );
  const [ports] = await Promise.all([
    world.clock.sleep(limits.linkMs, signal).then(opening),
    world.clock.sleep(plan.portWaitMs, signal),
  ]);
  for (let poll = 0; poll < limits.polls; poll += 1) {
    await world.clock.sleep(limits.pollMs, signal);
    if (!(await opening()).some((name) => ports.includes(name))) return;
  }
  throw new TrunklineError("host.failed", `spanning tree on ${target} has not opened the port of ${vmName}`);
}
