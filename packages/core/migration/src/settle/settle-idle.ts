/**
 * Decides how to end a broken move of a guest that was paused or off before. Such a guest has not run since, so a
 * complete copy on the target is as new as the source.
 */
import type { DomainState, IdleGuest } from "@trunkline/model";
import { limits } from "../limits.ts";
import { traceOfRun } from "./run-on-target.ts";
import { outdatedSource, settle } from "./settle.ts";
import type { SettleContext, SettleVerdict } from "./settle.ts";

export const settleIdle = (
  guest: IdleGuest,
  source: DomainState,
  target: DomainState,
  context: SettleContext,
): SettleVerdict => (guest === "off" ? settleStopped(source, target) : settlePaused(source, target, context));

function settlePaused(source: DomainState, target: DomainState, context: SettleContext): SettleVerdict {
  const isPaused = source.kind === "present" && source.power === "paused" && source.reason !== "starting-up";
  const isGone = target.kind === "absent" || (target.kind === "present" && target.power === "shutoff");
  // Finish does not start a paused guest, but a person may have resumed it on the target.
  const run = isPaused && isGone ? traceOfRun(target, context) : undefined;
  if (run !== undefined) return outdatedSource(run);
  if (!isPaused || target.kind !== "present" || (target.power !== "paused" && target.power !== "running"))
    return settle(source, target, context);
  const isIncomplete = target.reason === "migration" || target.reason === "starting-up";
  if (!isIncomplete)
    return {
      kind: "release-source",
      why: "the target has the whole paused VM, and the source keeps a copy",
      alarm: false,
    };
  if (context.mayRunOnTarget || context.attempt < limits.reconcileMaxPolls)
    return { kind: "wait", why: "the VM is paused on both hosts: the target has not removed or completed its copy" };
  return {
    kind: "discard-target",
    why: "the VM is paused on the source, and an incomplete copy is left on the target",
  };
}

/** While both hosts have the definition, the source still has all files of the VM, so the source keeps it. */
function settleStopped(source: DomainState, target: DomainState): SettleVerdict {
  if (source.kind === "present" && target.kind === "unreachable" && target.gotNoDefinition === true)
    return {
      kind: "stayed",
      why: "the source has the VM's definition, and the target, which does not answer, never got it",
    };
  for (const [side, state] of [
    ["source", source],
    ["target", target],
  ] as const)
    if (state.kind === "unreachable")
      return { kind: "wait", why: `the ${side} does not answer (${state.why}), so it may have the VM's definition` };
  if (source.kind !== "present")
    return target.kind === "present"
      ? { kind: "moved", why: "the target has the VM's definition, and the source has none" }
      : { kind: "nowhere", why: "neither host has the VM's definition" };
  if (target.kind !== "present")
    return { kind: "stayed", why: "the source has the VM's definition, and the target has none" };
  if (target.power === "shutoff" && target.whyNotRemoved !== undefined)
    return {
      kind: "stayed",
      why: "the source has the VM and all of its files, and the target cannot remove its definition",
    };
  if (target.power === "shutoff")
    return {
      kind: "discard-target",
      why: "both hosts have the VM's definition, and the source still has all of its files",
    };
  if (source.power === "shutoff")
    return {
      kind: "release-source",
      why: "the VM was started on the target, and the source keeps its definition",
      alarm: false,
    };
  return { kind: "stuck", why: "the VM was started on both hosts: find out which copy is the right one" };
}
