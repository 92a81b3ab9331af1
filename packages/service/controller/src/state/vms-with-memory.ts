import type { HostName, VmSummary } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { sharedLimits } from "@trunkline/ports";
import type { UnfinishedMoves } from "./unfinished-moves.ts";

/**
 * Returns the names of VMs that run on the host, or that are moving from or to the host. Null if the host does not
 * answer.
 */
export async function vmsHeldBy(
  world: World,
  unfinished: UnfinishedMoves,
  host: HostName,
  signal: AbortSignal,
): Promise<readonly string[] | null> {
  const present = await vmsWithMemory(world, host, signal);
  if (present === null) return null;
  const moving = unfinished.all().filter(({ source, target }) => source === host || target === host);
  return [...new Set([...present.map(({ name }) => name), ...moving.map(({ vmName }) => vmName)])];
}

/** Returns VMs that are not shut off. Null if the host does not answer. */
export async function vmsWithMemory(
  world: World,
  host: HostName,
  signal: AbortSignal,
): Promise<readonly VmSummary[] | null> {
  const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.hostAnswerMs)]);
  try {
    const vms = await world.hypervisor(host).listVms(bounded);
    return vms.filter(({ power }) => power !== "shutoff");
  } catch (error) {
    if (signal.aborted) throw error;
    return null;
  }
}
