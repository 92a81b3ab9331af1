/** Starts a VM of a failed host on another host from its stored definition. */
import { TrunklineError, commandLine, isStorageLocked, messageOf } from "@trunkline/model";
import type { HostName, KeptDefinition, BackedUpVm, LastSeenVm, VmId, VmRestart } from "@trunkline/model";
import type { RestartStatus } from "@trunkline/scheduler";
import { savedMemoryText } from "../definitions/backup-record.ts";
import { findDefinitionBackup, whyDisksMoving } from "../definitions/find-definition-backup.ts";
import {
  backupOn,
  defineFromBackup,
  undefineCopy,
  whyEmptyTpm,
  whyNotElsewhere,
  whyNotOnTarget,
} from "../definitions/start-from-backup.ts";
import type { BackupOnHost } from "../definitions/start-from-backup.ts";
import { sharedLimits } from "@trunkline/ports";
import type { FailoverOptions } from "./failover-options.ts";
import type { LastSeenTracker } from "./last-seen-tracker.ts";
import { NewerImageSearch } from "../definitions/newer-images.ts";
import { statesOnlyAtHome } from "../definitions/judge-state.ts";
import { unobservedRunOf } from "../definitions/unobserved-changes.ts";
import { writtenInBackup } from "./audit/open-disks.ts";
import type { StartGuard } from "./audit/start-guard.ts";
import { duplicateRisk } from "./host-starters.ts";
import type { HostStarters } from "./host-starters.ts";
import { isLeftByMove } from "./stops.ts";

export interface VmRestartsOptions extends FailoverOptions {
  readonly seen: LastSeenTracker;
  readonly guard: StartGuard;
  readonly starters: Pick<HostStarters, "whyHeld">;
  readonly isOff: (host: HostName) => boolean;
  readonly isBootVerified: (host: HostName) => boolean;
  readonly isOffNow: (host: HostName, signal: AbortSignal) => Promise<boolean>;
}

interface HeldQuestion extends Pick<VmRestart, "vm" | "from" | "despiteAutostart"> {
  readonly oldCopies?: readonly HostName[] | undefined;
}

/** Returns the problem that a person must solve first, or null. */
export async function whyHeld(
  { store, world, seen, starters }: Pick<VmRestartsOptions, "store" | "world" | "seen" | "starters">,
  { vm, from, despiteAutostart, oldCopies }: HeldQuestion,
): Promise<string | null> {
  const kept = await findDefinitionBackup(store, vm);
  if (kept === undefined) return noDefinition;
  const lacks = [...kept.lacks, ...statesOnlyAtHome(kept)];
  if (lacks.length > 0) return lacks.join("; ");
  // The host may have gone down before the definition was read again.
  const known = seen.get(vm);
  if (known?.stop !== undefined && known.reason === "saved") return savedMemoryText(known.host);
  const unverified = await whyNotNewest({ store, world, seen }, kept, { vm, from, oldCopies });
  if (unverified !== null) return unverified;
  if (despiteAutostart === true) return null;
  return isStartedByHost(kept, known) ? duplicateRisk(from) : starters.whyHeld(from, known);
}

const noDefinition = "the controller has no copy of the VM's definition";

export function unverifiedText(name: string): string {
  const command = (verb: string): string => commandLine`trunkline failover ${verb} ${name}`;
  return `the VM ran according to an old record, but may have been shut down since. Start it with: ${command("retry")}. Or leave it off with: ${command("cancel")}`;
}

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
  const { world, store, guard } = options;
  const { vm, from, target } = restart;
  let undo = async (): Promise<void> => undefined;
  try {
    const hypervisor = world.hypervisor(target);
    const backup = await findBackupFor(options, restart, signal);
    // The checks run in parallel, because queries to a host without power end only with their timeouts.
    const [copy, why] = await Promise.all([
      target === from ? "none" : copyOnFailedHost(options, restart, signal),
      whyNotRestart(options, restart, new NewerImageSearch(world), signal, backup),
    ]);
    if (copy === "unknown") return "unknown";
    const obstacle = why ?? (isHome(options, restart) ? await whyDisksMoving(store.disks, vm) : null);
    if (obstacle !== null) return refused(obstacle);
    if (copy === "left-by-move") await world.hypervisor(from).destroy(vm, signal);
    const there = await hypervisor.domainState(
      vm,
      AbortSignal.any([signal, world.clock.deadline(sharedLimits.hostAnswerMs)]),
    );
    if (there.kind === "present" && there.job === "none" && isLeftByMove(there)) await hypervisor.destroy(vm, signal);
    if (!isHome(options, restart) || (await hypervisor.storedDefinition(vm, signal)) === undefined) {
      if (backup === undefined) return refused(noDefinition);
      const hadOne = await defineFromBackup(options, backup, signal);
      if (!hadOne) undo = async () => await undefineCopy(hypervisor, vm, backup.kept.snapshots, signal);
    }
    const defined = await hypervisor.storedDefinition(vm, signal);
    if (defined === undefined) return refused(`${target} no longer has the VM`);
    const writer = await guard.writerOn(target, defined.description, signal);
    const start = async (): Promise<void> => {
      // The checks take seconds, in which another controller may have been found.
      const whyPassive = options.marks.whyPassive();
      if (whyPassive !== null) throw new TrunklineError("vm.no-place", whyPassive);
      await hypervisor.start(vm, signal);
    };
    await guard.allow(writer, start, signal);
    return refused("the VM stopped immediately after its start");
  } catch (error) {
    if (!(error instanceof TrunklineError) || (error.code !== "host.failed" && error.code !== "vm.no-place"))
      return "unknown";
    const why = messageOf(error);
    const isLocked = isStorageLocked(why);
    if (!isLocked) await undo().catch(() => undefined);
    return { why, isLocked };
  }
}

export interface RestartQuestion extends HeldQuestion, Pick<VmRestart, "afterBoot" | "afterCrash"> {
  readonly target: HostName;
}

/** A host that has returned has the newest definition, unless the VM was only migrating to it. */
export const isHome = ({ seen }: Pick<VmRestartsOptions, "seen">, { vm, from, target }: RestartQuestion): boolean =>
  target === from && seen.get(vm)?.host === from;

/**
 * Decides whether the target would start the VM with its own, newest disks. The plan, the queue and the start itself all
 * ask here.
 * @throws host.unreachable, host.failed.
 */
export async function whyNotRestart(
  options: Pick<VmRestartsOptions, "world" | "store" | "seen" | "snapshot" | "guard" | "intents">,
  question: RestartQuestion,
  search: NewerImageSearch,
  signal: AbortSignal,
  found?: BackupOnHost,
): Promise<string | null> {
  const { world, store, seen, guard, intents } = options;
  const { vm, from, target, oldCopies } = question;
  const known = seen.get(vm);
  if (known?.isUnverified === true && !known.startsWithHost) return unverifiedText(known.name);
  const backup = found ?? (await findBackupFor(options, question, signal));
  const kept = backup?.kept;
  const start = { host: target, kept, renames: backup?.renames, snapshot: options.snapshot() };
  const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.questionMs)]);
  const own = isHome(options, question) ? await world.hypervisor(target).storedDefinition(vm, bounded) : undefined;
  if (own !== undefined)
    return (
      (await whyEmptyTpm(world, target, own, kept, bounded)) ??
      (await search.whyOutdated({ ...start, definition: own.description }, signal)) ??
      (await guard.whyNot(await guard.writerOn(target, own.description, bounded), signal))
    );
  const wasKept = question.afterBoot === true || question.afterCrash === true;
  if (wasKept && known?.persistent === true && isHome(options, question)) return missingText(known);
  if (backup === undefined || kept === undefined) return noDefinition;
  if (kept.lacks.length > 0 && !isHome(options, question)) {
    // A migration removes these parts from its source together with the definition.
    const hasThem =
      target === kept.host && (await world.hypervisor(target).storedDefinition(vm, bounded)) !== undefined;
    if (!hasThem) return kept.lacks.join("; ");
  }
  const lastHost = known?.host ?? from;
  const unobserved = unobservedRunOf(vm, [intents.failures.get(from), intents.failures.get(lastHost)]);
  return (
    (await whyNotElsewhere({ store, world }, kept, lastHost, oldCopies)) ??
    (await whyNotOnTarget(options, { backup, search, unobserved, snapshot: start.snapshot }, signal)) ??
    // The target is proven to have the disks that the last host has identified.
    (await guard.whyNot({ vm, name: kept.name, host: kept.host, disks: writtenInBackup(kept) }, signal))
  );
}

async function findBackupFor(
  { world, store }: Pick<VmRestartsOptions, "world" | "store">,
  { vm, target }: RestartQuestion,
  signal: AbortSignal,
): Promise<BackupOnHost | undefined> {
  const kept = await findDefinitionBackup(store, vm);
  return kept && (await backupOn(world, kept, target, signal));
}

const missingText = ({ host, name }: LastSeenVm): string =>
  `${host} no longer has the VM, so the VM may have been deleted or moved. Otherwise, start it from its stored definition with: ${commandLine`trunkline vm start ${name}`}`;

/**
 * A VM that was migrating to the failed host may not have arrived, so the definition must be the newest for both hosts.
 */
async function whyNotNewest(
  { store, world, seen }: Pick<VmRestartsOptions, "store" | "world" | "seen">,
  kept: BackedUpVm,
  { vm, from, oldCopies }: HeldQuestion,
): Promise<string | null> {
  const why = await whyNotElsewhere({ store, world }, kept, from, oldCopies);
  const lastHost = seen.get(vm)?.host ?? from;
  return why === null || lastHost === from ? why : await whyNotElsewhere({ store, world }, kept, lastHost, oldCopies);
}

const refused = (why: string): RestartStatus["outcome"] => ({ why, isLocked: false });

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
