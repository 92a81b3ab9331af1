/**
 * Queries hosts about their VMs, a few hosts in parallel, so that a slow host does not delay the others. A pause after each host, longer than its answer took,
 * leaves time for normal polling.
 */
import type { HostName, VmId, VmObservation } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { factLimits } from "./limits.ts";

export async function askHosts<Vm extends { readonly host: HostName }>(
  vms: readonly Vm[],
  { hostsAtOnce, clock }: { readonly hostsAtOnce: number; readonly clock: Clock },
  ask: (host: HostName, vms: readonly Vm[]) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const waiting = [...Map.groupBy(vms, ({ host }) => host)];
  const askNext = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined && !signal.aborted; next = waiting.shift()) {
      const beganMs = clock.nowMs();
      await ask(...next);
      const restMs = Math.min(factLimits.askPauseMaxMs, (clock.nowMs() - beganMs) * factLimits.askRests);
      if (waiting.length > 0) await clock.sleep(restMs, signal).catch(() => undefined);
    }
  };
  await Promise.all(Array.from({ length: hostsAtOnce }, askNext));
}

/** Puts VMs without a previous answer last, because a hanging VM would block the answers about the others on its host. */
export const silentLast = (vms: readonly VmObservation[], silent: ReadonlySet<VmId>): readonly VmObservation[] =>
  vms.toSorted((one, other) => Number(silent.has(one.id)) - Number(silent.has(other.id)));
