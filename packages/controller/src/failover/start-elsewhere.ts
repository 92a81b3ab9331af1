/** Starts a VM of a failed host on another host from its stored definition. */
import { TrunklineError, isStorageLocked, messageOf } from "@trunkline/model";
import type {
  HostName,
  KeptDefinition,
  BackedUpVm,
  LastSeenVm,
  VmId,
  VmObservation,
  VmRestart,
} from "@trunkline/model";
import type { RestartStatus } from "@trunkline/scheduler";
import { findDefinitionBackup, whyDisksMoving } from "../definitions/find-definition-backup.ts";
import { defineFromBackup, undefineCopy, whyNotElsewhere, whyNotOnTarget } from "../definitions/start-from-backup.ts";
import { sharedLimits } from "@trunkline/ports";
import type { FailoverOptions } from "./failover-options.ts";
import type { LastSeenTracker } from "./last-seen-tracker.ts";

export interface VmRestartsOptions extends FailoverOptions {
  readonly seen: LastSeenTracker;
  readonly isOff: (host: HostName) => boolean;
  readonly isOffNow: (host: HostName, signal: AbortSignal) => Promise<boolean>;
}

interface HeldQuestion extends Pick<VmRestart, "vm" | "from" | "despiteAutostart"> {
  readonly oldCopies?: readonly HostName[] | undefined;
}

/** Returns the problem that a person must solve first, or null. */
export async function whyHeld(
  { store, seen }: Pick<VmRestartsOptions, "store" | "seen">,
  { vm, from, despiteAutostart, oldCopies }: HeldQuestion,
): Promise<string | null> {
  const kept = await findDefinitionBackup(store, vm);
  if (kept === undefined) return "the controller has no copy of the VM's definition";
  if (kept.lacks.length > 0) return kept.lacks.join("; ");
  const unverified = await whyNotNewest({ store, seen }, kept, { vm, from, oldCopies });
  if (unverified !== null) return unverified;
  return despiteAutostart !== true && isStartedByHost(kept, seen.get(vm)) ? duplicateRisk(from) : null;
}

export const duplicateRisk = (from: HostName): string =>
  `${from} starts the VM automatically when it returns, so that the VM would run twice`;

/** True if the host may start the VM at boot, or if the VM's definition has not been read yet. */
export async function mayStartWithHost(
  { store, seen }: Pick<VmRestartsOptions, "store" | "seen">,
  vm: VmId,
): Promise<boolean> {
  const kept = await findDefinitionBackup(store, vm);
  return kept === undefined || isStartedByHost(kept, seen.get(vm));
}

const isStartedByHost = ({ isAutostarted }: KeptDefinition, known: LastSeenVm | undefined): boolean =>
  known?.hostStartsIt === true || (isAutostarted && known?.startsWithHost !== true);

/** Never rejects. @returns `unknown` if the target may have started the VM. */
export async function startElsewhere(
  options: VmRestartsOptions,
  restart: VmRestart & { readonly target: HostName },
  signal: AbortSignal,
): Promise<RestartStatus["outcome"]> {
  const { world, store } = options;
  const { vm, from, target } = restart;
  // A host that has returned has the newest definition, unless the VM was only migrating to it.
  const isHome = target === from && options.seen.get(vm)?.host === from;
  let undo = async (): Promise<void> => undefined;
  try {
    const hypervisor = world.hypervisor(target);
    if (!isHome) {
      // The checks run in parallel, because queries to a host without power end only with their timeouts.
      const [copy, why] = await Promise.all([
        target === from ? "none" : copyOnFailedHost(options, restart, signal),
        whyNotItself(options, restart, signal),
      ]);
      if (copy === "unknown") return "unknown";
      if (why !== null) return refused(why);
      if (copy === "left-by-move") await world.hypervisor(from).destroy(vm, signal);
    } else {
      const why = await whyDisksMoving(store.disks, vm);
      if (why !== null) return refused(why);
    }
    const there = await hypervisor.domainState(
      vm,
      AbortSignal.any([signal, world.clock.deadline(sharedLimits.hostAnswerMs)]),
    );
    if (there.kind === "present" && there.job === "none" && isLeftByMove(there)) await hypervisor.destroy(vm, signal);
    if (!isHome || (await hypervisor.storedDefinition(vm, signal)) === undefined) {
      const kept = await findDefinitionBackup(store, vm);
      if (kept === undefined) return refused("the controller has no copy of the VM's definition");
      const hadOne = await defineFromBackup(options, kept, target, signal);
      if (!hadOne) undo = async () => await undefineCopy(hypervisor, vm, kept.snapshots, signal);
    }
    await hypervisor.start(vm, signal);
    return refused("the VM stopped immediately after its start");
  } catch (error) {
    if (!(error instanceof TrunklineError) || error.code !== "host.failed") return "unknown";
    const why = messageOf(error);
    const isLocked = isStorageLocked(why);
    if (!isLocked) await undo().catch(() => undefined);
    return { why, isLocked };
  }
}

async function whyNotItself(
  options: VmRestartsOptions,
  { vm, from, target, oldCopies }: VmRestart & { readonly target: HostName },
  signal: AbortSignal,
): Promise<string | null> {
  const { store, seen } = options;
  const kept = await findDefinitionBackup(store, vm);
  if (kept === undefined) return "the controller has no copy of the VM's definition";
  const lastHost = seen.get(vm)?.host ?? from;
  return (
    (await whyNotElsewhere(store, kept, lastHost, oldCopies)) ?? (await whyNotOnTarget(options, kept, target, signal))
  );
}

/**
 * A VM that was migrating to the failed host may not have arrived, so the definition must be the newest for both hosts.
 */
async function whyNotNewest(
  { store, seen }: Pick<VmRestartsOptions, "store" | "seen">,
  kept: BackedUpVm,
  { vm, from, oldCopies }: HeldQuestion,
): Promise<string | null> {
  const why = await whyNotElsewhere(store, kept, from, oldCopies);
  const lastHost = seen.get(vm)?.host ?? from;
  return why === null || lastHost === from ? why : await whyNotElsewhere(store, kept, lastHost, oldCopies);
}

const refused = (why: string): RestartStatus["outcome"] => ({ why, isLocked: false });

/**
 * Matches a copy that a broken migration has left paused. Its memory is outdated if the VM continued on another host.
 * Until the migration is settled, it may be the VM itself.
 */
export const isLeftByMove = ({ power, reason }: Pick<VmObservation, "power" | "reason">): boolean =>
  power === "paused" && reason === "migration";

/** @returns `unknown` if the failed host may run the VM. */
async function copyOnFailedHost(
  { world, isOffNow, seen }: VmRestartsOptions,
  { vm, from }: VmRestart,
  signal: AbortSignal,
): Promise<"none" | "left-by-move" | "unknown"> {
  const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.hostAnswerMs)]);
  const [state, isOff] = await Promise.all([world.hypervisor(from).domainState(vm, bounded), isOffNow(from, signal)]);
  if (state.kind === "unreachable") return isOff ? "none" : "unknown";
  if (state.kind === "absent" || state.power === "shutoff") return "none";
  // A paused copy is outdated only if the VM has been on another host since.
  const hasLeft = (seen.get(vm)?.host ?? from) !== from;
  return hasLeft && state.job === "none" && isLeftByMove(state) ? "left-by-move" : "unknown";
}
