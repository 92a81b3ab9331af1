/**
 * Decides how to end a broken move from the states that both hosts report.
 *
 * docs/contributors/state-machine.md lists the tests behind it, in which each party was killed in each phase. The rules:
 * 1. Only the states of both hosts decide. The result of a call decides nothing.
 * 2. A silent host is not an empty host: while a host is silent, nothing is resumed and nothing is destroyed.
 * 3. The source is resumed only if the target reported that it has no copy of the VM, and provably never ran it.
 * 4. If the target runs the VM, its state is newer and the source's copy is removed. This does not apply to post-copy, where the
 *    source still holds pages that the target needs.
 * 5. A VM that runs nowhere is reported and never started. This includes a source whose VM may have run on the target: its
 *    memory may be older than the disk.
 */
import type { PowerState, DomainState } from "@trunkline/model";
import { limits } from "../limits.ts";
import { possibleRun } from "./run-on-target.ts";
import type { PossibleRun, RunQuestion } from "./run-on-target.ts";

export type SettleVerdict =
  /** The VM runs on the source, or is paused there as before. The target has no copy. */
  | { readonly kind: "stayed"; readonly why: string }
  /** The VM runs on the target. The source has no copy. */
  | { readonly kind: "moved"; readonly why: string }
  /** The same, but this migration has not brought it there. The source keeps its definition and its disks. */
  | { readonly kind: "started-on-target"; readonly why: string }
  /** The target runs the VM: destroy the copy on the source. `alarm`: both copies were running. */
  | { readonly kind: "release-source"; readonly why: string; readonly alarm: boolean }
  | { readonly kind: "resume-source"; readonly why: string }
  /** The VM runs on the source: destroy the waiting copy on the target. */
  | { readonly kind: "discard-target"; readonly why: string }
  /** Another client drives a migration that works: watch it until it ends. */
  | { readonly kind: "adopt"; readonly why: string }
  | { readonly kind: "recover-post-copy"; readonly why: string }
  | { readonly kind: "wait"; readonly why: string }
  /** `startOn` is set if the source keeps a paused copy that must not continue. */
  | { readonly kind: "nowhere"; readonly why: string; readonly startOn?: PossibleRun["startOn"] }
  | { readonly kind: "stuck"; readonly why: string };

export interface SettleContext extends RunQuestion {
  /** Trunkline's own transfer still holds the source's migration job. */
  readonly transferIsOurs: boolean;
  readonly attempt: number;
}

type Present = Extract<DomainState, { kind: "present" }>;
type Holding = Present & { readonly power: Exclude<PowerState, "shutoff" | "crashed"> };
type Answer = Exclude<DomainState, { kind: "unreachable" }>;

export function settle(source: DomainState, target: DomainState, context: SettleContext): SettleVerdict {
  if (source.kind === "unreachable") return waitFor("source", source.why);
  if (target.kind === "unreachable") {
    if (isRunning(source) && source.job !== "migration-out" && !context.mayRunOnTarget)
      return {
        kind: "stayed",
        why: "the VM runs on the source, and the target, which does not answer, was never told to run it",
      };
    return waitFor("target", target.why);
  }
  if (source.kind === "present" && source.hasShutDown === true && !holdsVm(target))
    return { kind: "nowhere", why: "the guest shut down during the migration, and the VM is off on the source" };
  if (!holdsVm(source)) return withoutSource(target, context);
  if (source.power === "running") return withLiveSource(source, target, context);
  if (source.power === "paused") return withPausedSource(source, target, context);
  return { kind: "stuck", why: `the source reports the unexpected state "${source.power}"` };
}

function withoutSource(target: Answer, { mayRunOnTarget }: SettleContext): SettleVerdict {
  if (!holdsVm(target)) return { kind: "nowhere", why: "neither host has a running copy: the QEMU process is gone" };
  if (target.reason === "postcopy-failed")
    return {
      kind: "nowhere",
      why: "the source is gone while pages were missing on the target: the VM's memory is lost",
    };
  if (target.reason === "postcopy")
    return { kind: "wait", why: "the target runs the VM in post-copy and has not reported the last page" };
  if (isWaitingCopy(target)) return { kind: "wait", why: "the source is gone, and the target's copy is still waiting" };
  const mayHaveArrived = mayRunOnTarget || target.reason === "migrated";
  const stranger = `the source has no copy, and the ${target.power} copy on the target did not arrive by this migration`;
  if (target.power === "running")
    return mayHaveArrived
      ? { kind: "moved", why: "the VM runs on the target, and the source has no copy" }
      : { kind: "started-on-target", why: stranger };
  if (target.power === "paused")
    return mayHaveArrived
      ? { kind: "moved", why: `the VM is paused on the target (${target.reason}), and the source has no copy` }
      : { kind: "nowhere", why: stranger };
  return { kind: "wait", why: `the target reports the state "${target.power}", and the source has no copy` };
}

/**
 * The source runs the VM, or paused it for another reason than the migration: there was no switch-over, or it was
 * reverted.
 */
function withLiveSource(source: Present, target: Answer, context: SettleContext): SettleVerdict {
  const how = source.power === "running" ? "runs" : "is paused";
  if (source.job === "migration-out") {
    if (context.transferIsOurs) return { kind: "wait", why: "the source is still sending the VM" };
    return { kind: "adopt", why: "the source is still sending the VM, controlled by another client" };
  }
  if (!holdsVm(target)) return { kind: "stayed", why: `the VM ${how} on the source, and the target has no copy` };
  if (isWaitingCopy(target)) {
    if (context.attempt < limits.reconcileMaxPolls)
      return { kind: "wait", why: "the target has not removed its waiting copy yet" };
    if (source.power === "running")
      return { kind: "discard-target", why: "the VM runs on the source, and a waiting copy is left on the target" };
  }
  if (target.power === "running" && target.reason === "migrated" && source.reason === "migration-canceled")
    return { kind: "release-source", why: "both copies run: the source was resumed after the target", alarm: true };
  return {
    kind: "stuck",
    why:
      `the VM ${how} on the source (${source.reason}) and is ${target.power} on the target (${target.reason}): ` +
      "find out which copy is the right one",
  };
}

function withPausedSource(source: Present, target: Answer, context: SettleContext): SettleVerdict {
  switch (source.reason) {
    case "migration":
      return duringSwitchOver(source, target, context);
    case "postcopy":
    case "postcopy-failed":
      return inPostCopy(source, target, context);
    case "starting-up":
      return { kind: "wait", why: "the source is starting the VM" };
    default:
      return withLiveSource(source, target, context);
  }
}

function duringSwitchOver(source: Present, target: Answer, context: SettleContext): SettleVerdict {
  if (source.job === "migration-in")
    return { kind: "wait", why: "the source is receiving the VM in another migration" };
  if (holdsVm(target)) {
    if (target.reason === "postcopy")
      return { kind: "wait", why: "the target runs the VM in post-copy and needs the source's pages" };
    if (target.reason === "postcopy-failed")
      return { kind: "stuck", why: "post-copy failed at its start: the VM's memory is spread over both hosts" };
    if (target.power === "running")
      return {
        kind: "release-source",
        why: "the VM runs on the target, and the source keeps a paused copy",
        alarm: false,
      };
    if (isWaitingCopy(target))
      return { kind: "wait", why: "the VM is paused on both hosts: the switchover has not finished" };
    return {
      kind: "stuck",
      why: `the source waits for the end of the switchover, but the target's copy is ${target.power} (${target.reason})`,
    };
  }
  const run = possibleRun(target, context);
  if (run !== undefined) return outdatedSource(run);
  if (source.job === "migration-out" && !context.transferIsOurs)
    return { kind: "wait", why: "the source still holds a migration job of another client" };
  return { kind: "resume-source", why: "the VM is paused on the source, and the target has no copy" };
}

export const outdatedSource = ({ known, startOn }: PossibleRun): SettleVerdict => ({
  kind: "nowhere",
  why: `${known}; the source's paused copy may be older than its disk and must not be resumed`,
  startOn,
});

function inPostCopy(source: Present, target: Answer, { transferIsOurs, attempt }: SettleContext): SettleVerdict {
  if (!holdsVm(target))
    return {
      kind: "nowhere",
      why: "the target failed in post-copy: its newer memory is lost, and the source's memory is outdated",
    };
  if (target.reason === "migrated" && target.power === "running") {
    // The client of the transfer releases the source. If it is gone, libvirt does this, or Trunkline after some time.
    if (transferIsOurs || attempt >= limits.reconcileMaxPolls)
      return {
        kind: "release-source",
        why: "the target has its last page, and the source keeps a paused copy",
        alarm: false,
      };
    return { kind: "wait", why: "the target has its last page, but the source has not released its copy yet" };
  }
  if (target.reason === "postcopy-failed")
    return { kind: "recover-post-copy", why: "post-copy was interrupted, and both hosts still have their part" };
  // The target never received Finish. If the client is gone, libvirt removes the copy and with it the guest.
  if (isWaitingCopy(target))
    return { kind: "wait", why: "post-copy has started, but the target was not told to run the VM" };
  if (target.reason !== "postcopy")
    return { kind: "stuck", why: "post-copy was interrupted: the VM's memory is spread over both hosts" };
  if (source.reason === "postcopy") return { kind: "adopt", why: "post-copy is still transferring pages" };
  // Rows 26 and 28: pages may still be sent, or the transfer hangs and neither QEMU has noticed.
  if (attempt < limits.postCopyMaxPolls)
    return { kind: "wait", why: "post-copy lost its control connection, but pages may still be transferred" };
  return { kind: "recover-post-copy", why: "post-copy lost its control connection and did not finish" };
}

/** A stored definition without a QEMU process (shutoff, crashed) is no copy. */
function holdsVm(domainState: Answer): domainState is Holding {
  return domainState.kind === "present" && domainState.power !== "shutoff" && domainState.power !== "crashed";
}

const isRunning = (domainState: DomainState): domainState is Present =>
  domainState.kind === "present" && domainState.power === "running";

/** An incoming QEMU process that waits for memory, or for the command to run. */
const isWaitingCopy = (domainState: Present): boolean =>
  domainState.power === "paused" && (domainState.reason === "migration" || domainState.reason === "starting-up");

const waitFor = (side: "source" | "target", why: string): SettleVerdict => ({
  kind: "wait",
  why: `the ${side} does not answer (${why}), so the state of the VM there is unknown`,
});
