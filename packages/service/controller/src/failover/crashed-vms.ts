/** Queues the restart of VMs that were killed or have crashed while their host kept running. */
import { otherManager } from "@trunkline/migration";
import type { HostName, VmId } from "@trunkline/model";
import type { Journal } from "@trunkline/ports";
import type { FailoverOptions } from "./failover-options.ts";
import type { LastSeenTracker } from "./last-seen-tracker.ts";
import { mayRestartAfterCrash } from "./stops.ts";
import type { VmRestarts } from "./vm-restarts.ts";

export interface CrashedVmsOptions extends Pick<
  FailoverOptions,
  "world" | "store" | "intents" | "config" | "snapshot"
> {
  readonly seen: LastSeenTracker;
  readonly restarts: Pick<VmRestarts, "beginAfterCrash">;
  /** Hosts that may have booted since the controller last followed them. */
  readonly failing: ReadonlySet<HostName>;
}

export async function restartCrashedVms(options: CrashedVmsOptions): Promise<void> {
  const { world, store, intents, config, seen, restarts, failing } = options;
  if (config.automation !== "automatic" || intents.automation().paused) return;
  for (const vm of seen.all().filter(mayRestartAfterCrash)) {
    const { id, host, stop } = vm;
    const isQueued = (intents.restarts.get(id)?.phase ?? "running") !== "running";
    const isServiced = intents.stateOf(host).holds.some(({ kind }) => kind === "maintenance");
    const isKnown = world.inventory.hosts.some(({ name }) => name === host);
    if (isQueued || isServiced || !isKnown || failing.has(host) || otherManager(vm, world.inventory) !== undefined)
      continue;
    // A restart would take a paused second copy for the VM.
    if (options.snapshot().vms.some((copy) => copy.id === id && copy.power === "paused" && copy.reason === "user"))
      continue;
    if (await mayHaveNewerDisks(store.journal, id))
      await seen.change(id, { stop: stop && { ...stop, cause: "unknown" } });
    else await restarts.beginAfterCrash(vm);
  }
}

/** True if the VM ended in a migration that copied its disks, so that the target may have newer data. */
async function mayHaveNewerDisks(journal: Journal, vm: VmId): Promise<boolean> {
  const [last] = await journal.pageMoves({ vm, limit: 1 });
  return last?.request.copyStorage !== undefined && last.state.phase === "failed" && last.state.runsOn !== "source";
}
