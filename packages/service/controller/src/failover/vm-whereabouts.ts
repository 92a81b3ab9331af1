/** Finds out where a VM is, for its restart and for the removal of its old copies. */
import type { DomainState, HostName, VmId } from "@trunkline/model";
import type { FailoverOptions } from "./failover-options.ts";
import { isLeftByMove, isStartingUp } from "./stops.ts";
import { sharedLimits } from "@trunkline/ports";

type Observed = Pick<FailoverOptions, "world" | "snapshot" | "moves">;

/** Returns the host that runs the VM. Ignores copies that are starting up, or were paused by a migration. */
export function runningOn(options: Observed, vm: VmId, besides: HostName | undefined): HostName | null {
  const { snapshot } = options;
  const copy = snapshot().vms.find(
    ({ id, host, power, reason, isLastSeen }) =>
      id === vm &&
      host !== besides &&
      !isLastSeen &&
      (power === "running" ||
        (power === "paused" && !isLeftByMove({ power, reason }) && !isStartingUp({ power, reason }))),
  );
  return copy?.host ?? null;
}

export function isMoving(options: Observed, vm: VmId): boolean {
  return options.moves.unfinished.admitted().some((request) => request.vm === vm);
}

export function isKnown(options: Observed, host: HostName): boolean {
  return options.world.inventory.hosts.some(({ name }) => name === host);
}

export async function stateOn(options: Observed, host: HostName, vm: VmId, signal: AbortSignal): Promise<DomainState> {
  const { world } = options;
  if (!isKnown(options, host)) return { kind: "unreachable", why: `${host} is not in the inventory` };
  return await world
    .hypervisor(host)
    .domainState(vm, AbortSignal.any([signal, world.clock.deadline(sharedLimits.hostAnswerMs)]));
}

export const isRunning = (state: DomainState | undefined): boolean =>
  state?.kind === "present" && state.power === "running";
