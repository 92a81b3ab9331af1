/**
 * One move as a state machine: `step(state, event)` returns the next state and the effects to carry out. It is pure, defined for
 * every pair of state and event, and all data is JSON. `controller/src/moves/copy/run-state-machine.ts` runs it.
 *
 * Duties of the runner:
 * 1. Start with `initialState` and the event `start`.
 * 2. Write every state that `step` returns to the journal before its effects run.
 * 3. Run each effect at most once and return its result as an event: that the call succeeded, or `call-failed`, `unwound`,
 *    `sighted` (both hosts have answered), `settled`, `verified`.
 * 4. Pass on the hypervisors' events as they arrive. If a host sent events before its answer, pass them on before the answer.
 *    The machine ignores late, repeated and unexpected events.
 * 5. After a crash, send `restarted` to every state that is not `isOver`. Nothing in memory is needed for that.
 *
 * Guarantees:
 * - Finish and post-copy follow only the permit.
 * - The source removes its copy only after the target's Finish succeeded, or after the target reported that it runs the VM.
 * - Once Finish may have been sent, the source is resumed only with proof that the guest never ran on the target.
 * - A post-copy that may have begun is not cancelled, unless the source reports that its guest still runs.
 */
import type { MoveDriver, MoveFailure, VmLocation } from "@trunkline/model";
import { limits } from "../limits.ts";
import { settleIdle } from "../settle/settle-idle.ts";
import { settle } from "../settle/settle.ts";
import type { SettleContext, SettleVerdict } from "../settle/settle.ts";
import type { Cause, HostAnswers, MoveEffect, MoveEvent, MoveState, Reconciling, Step, Switching } from "./state.ts";

export const initialState = (driver: MoveDriver): MoveState => ({ phase: "queued", driver });

export const isOver = (state: MoveState): boolean =>
  state.phase === "completed" || state.phase === "failed" || state.phase === "cancelled" || state.phase === "refused";

export const isAtRest = (state: MoveState): boolean =>
  isOver(state) || (state.phase === "reconciling" && state.step === "unsettled");

/** True until the source is paused for the switch-over. After that, the move can only be completed. */
export const isCancellable = (state: MoveState): boolean =>
  state.phase === "queued" || state.phase === "preparing" || state.phase === "copying";

/** True while the target cannot run the guest without Trunkline's call to Finish, so also during the last pass. */
export const canGiveUp = (state: MoveState): boolean =>
  (state.phase === "copying" || (state.phase === "switching" && state.step === "last-pass")) &&
  state.driver === "client" &&
  state.postCopy !== true &&
  state.isGivenUp !== true;

export function step(state: MoveState, event: MoveEvent): Step {
  if (isOver(state)) return stay(state);
  if (event.kind === "restarted") return afterRestart(state);
  switch (state.phase) {
    case "queued":
      return fromQueued(state, event);
    case "preparing":
      return fromPreparing(state, event);
    case "copying":
      return fromCopying(state, event);
    case "switching":
    case "post-copy":
      return fromSwitching(state, event);
    case "announcing":
      return fromAnnouncing(state, event);
    case "reconciling":
      return fromReconciling(state, event);
    case "completed":
    case "failed":
    case "cancelled":
    case "refused":
      return stay(state);
  }
}

function fromQueued(state: MoveState & { phase: "queued" }, event: MoveEvent): Step {
  if (event.kind === "cancel-requested") return to({ phase: "cancelled" });
  if (event.kind === "already-there")
    return to({ phase: "completed", alarm: null, note: "the VM was already on the target" });
  if (event.kind === "refused") return to({ phase: "refused", failure: event.failure });
  if (event.kind !== "start") return stay(state);
  if (state.driver === "peer-to-peer")
    return to({ phase: "copying", driver: state.driver, cancelRequested: false }, { kind: "perform-peer-to-peer" });
  return to({ phase: "preparing", driver: state.driver, step: "begin", cancelRequested: false }, { kind: "begin" });
}

function fromPreparing(state: MoveState & { phase: "preparing" }, event: MoveEvent): Step {
  switch (event.kind) {
    case "cancel-requested":
      return to({ ...state, cancelRequested: true });
    case "begun":
      if (state.step !== "begin") return stay(state);
      if (state.cancelRequested) return unwind({ kind: "cancel" });
      return to({ ...state, step: "prepare" }, { kind: "prepare" });
    case "prepared":
      if (state.step !== "prepare") return stay(state);
      if (state.cancelRequested) return unwind({ kind: "cancel" });
      return to({ phase: "copying", driver: state.driver, cancelRequested: false }, { kind: "perform" });
    case "call-failed":
      if (event.call !== state.step) return stay(state);
      return unwind({ kind: "failure", failure: event.failure });
    default:
      return stay(state);
  }
}

function fromCopying(state: MoveState & { phase: "copying" }, event: MoveEvent): Step {
  switch (event.kind) {
    case "cancel-requested":
      if (state.cancelRequested) return stay(state);
      // An abort is safe even after the switch to post-copy, because libvirt then refuses it.
      return to({ ...state, cancelRequested: true }, { kind: "abort" });
    case "target-given-up":
      return giveUp(state);
    case "post-copy-requested":
      if (state.postCopy === true || state.awaitsPermit === true || state.cancelRequested || state.driver !== "client")
        return stay(state);
      return to({ ...state, awaitsPermit: true }, { kind: "permit" });
    case "permitted": {
      const { awaitsPermit, ...rest } = state;
      if (awaitsPermit !== true || state.cancelRequested) return stay(state);
      return to({ ...rest, postCopy: true }, { kind: "start-post-copy" });
    }
    case "source-suspended":
      return to(lastPass(state));
    case "target-resumed":
      return state.driver === "client" ? stay(state) : fromSwitching(lastPass(state), event);
    // Perform may return before the event `source-suspended` arrives, or the event may be lost.
    case "performed":
      return fromSwitching(lastPass(state), event);
    case "call-failed":
      if (event.call === "permit" && state.awaitsPermit === true) return giveUp(state);
      return event.call === "perform" ? fromSwitching(lastPass(state), event) : stay(state);
    default:
      return stay(state);
  }
}

function fromSwitching(state: Switching, event: MoveEvent): Step {
  switch (event.kind) {
    case "target-resumed":
      // The target is not told to run before Finish, so this event belongs to another migration of the VM.
      if (state.driver === "client" && isBeforeFinish(state)) return stay(state);
      return state.ranOnTarget ? stay(state) : to({ ...state, ranOnTarget: true });
    case "target-given-up":
      return giveUp(state);
    case "performed":
      if (state.step !== "last-pass") return stay(state);
      if (state.isGivenUp === true) return unwind({ kind: "cancel" });
      if (state.driver === "peer-to-peer") return announce({ attempt: 0, alarm: null, note: tooLateNote(state) });
      if (state.postCopy === true) return to({ ...state, phase: "post-copy", step: "finish" }, { kind: "finish" });
      return to({ ...state, phase: "switching", step: "permit" }, { kind: "permit" });
    case "permitted":
      return state.step === "permit" ? to({ ...state, step: "finish" }, { kind: "finish" }) : stay(state);
    case "finished":
      return state.step === "finish"
        ? to({ ...state, phase: "switching", step: "confirm", ranOnTarget: true }, { kind: "confirm" })
        : stay(state);
    case "confirmed":
      return state.step === "confirm" ? announce({ attempt: 0, alarm: null, note: tooLateNote(state) }) : stay(state);
    case "call-failed":
      return event.call === callOf[state.step] ? afterFailedSwitch(state, event.failure) : stay(state);
    default:
      return stay(state);
  }
}

const giveUp = (state: (MoveState & { phase: "copying" }) | Switching): Step =>
  canGiveUp(state) ? to({ ...state, cancelRequested: true, isGivenUp: true }, { kind: "drop-target" }) : stay(state);

const isBeforeFinish = ({ step: current }: Switching): boolean => current === "last-pass" || current === "permit";

function afterFailedSwitch(state: Switching, failure: MoveFailure): Step {
  const cause: Cause =
    isBeforeFinish(state) && state.cancelRequested ? { kind: "cancel" } : { kind: "failure", failure };
  if (isBeforeFinish(state) && state.driver === "client" && state.postCopy !== true)
    return unwind(cause, state.ranOnTarget);
  // In post-copy, Finish can fail after it has started the guest.
  const isFinishRefused = state.step === "finish" && state.postCopy !== true && failure.code === "host.failed";
  // The target may have carried out Finish although its answer was lost, so both hosts are queried before Confirm.
  return ask(cause, {
    mayRunOnTarget: true,
    ranOnTarget: state.ranOnTarget,
    transferIsOurs: state.driver === "client",
    ...(isFinishRefused ? { isFinishRefused } : {}),
    ...(state.postCopy === true ? { postCopy: true } : {}),
  });
}

function fromAnnouncing(state: MoveState & { phase: "announcing" }, event: MoveEvent): Step {
  if (event.kind !== "verified") return stay(state);
  const known = { mayRunOnTarget: true, ranOnTarget: true, transferIsOurs: false, attempt: state.attempt };
  const verdict = verdictOn(event, known);
  if (verdict.kind !== "moved") return ask({ kind: "doubt" }, { ...known, alarm: state.alarm });
  const { target, guest } = event;
  const isNewlyPaused = guest === undefined && target.kind === "present" && target.power === "paused";
  const pause = isNewlyPaused ? { pauseReason: target.reason } : {};
  return to({ phase: "completed", alarm: state.alarm, note: state.note, ...pause });
}

function fromReconciling(state: Reconciling, event: MoveEvent): Step {
  switch (event.kind) {
    case "unwound":
      return state.step === "unwind" ? to({ ...state, step: "ask" }, askNow) : stay(state);
    case "settled": {
      if (state.step !== "settle") return stay(state);
      const why = event.problem ?? state.why;
      return to({ ...state, step: "ask", why }, event.problem === null ? askNow : askLater);
    }
    case "sighted":
      return state.step === "ask" ? judge(state, event) : stay(state);
    // A late answer to Finish proves the same as the event: the VM has run on the target.
    case "finished":
    case "target-resumed":
      return state.mayRunOnTarget && !state.ranOnTarget ? to({ ...state, ranOnTarget: true }) : stay(state);
    default:
      return stay(state);
  }
}

function verdictOn({ source, target, guest, traces }: HostAnswers, known: SettleContext): SettleVerdict {
  const context = { ...known, traces };
  return guest === undefined ? settle(source, target, context) : settleIdle(guest, source, target, context);
}

/** Applies the decision table of `settle.ts` to the states of both hosts, and limits the number of queries. */
function judge(before: Reconciling, answers: HostAnswers): Step {
  const { source, target } = answers;
  const runsOnTarget = target.kind === "present" && target.power === "running";
  const state = { ...before, ranOnTarget: before.ranOnTarget || runsOnTarget };
  if (state.postCopy === true && state.transferIsOurs && source.kind === "present" && source.power === "running")
    return to({ ...state, postCopy: false, step: "unwind", why: "post-copy did not start" }, { kind: "unwind" });
  const verdict = verdictOn(answers, state);
  const attempt = state.attempt + 1;
  if (attempt > limits.reconcileAttempts) return to({ ...state, step: "unsettled", why: verdict.why });
  switch (verdict.kind) {
    case "moved":
      return announce({ attempt, alarm: state.alarm, note: noteOf(state.cause) });
    case "stayed":
      return endOn(state, "source");
    case "started-on-target":
      return endOn(state, "target", verdict);
    case "nowhere":
      if (source.kind === "present" && source.hasShutDown === true && !state.mayRunOnTarget && !state.ranOnTarget)
        return to({ phase: "cancelled", isGuestOff: true });
      return endOn(state, "nowhere", verdict);
    case "stuck": {
      const alarm = runsOnTarget && source.kind === "present" && source.power === "running" ? verdict.why : state.alarm;
      return to({ ...state, step: "unsettled", attempt, why: verdict.why, alarm });
    }
    case "adopt":
      if (state.watched + 1 >= limits.adoptAttempts) return to({ ...state, step: "unsettled", why: verdict.why });
      return to({ ...state, attempt: 0, watched: state.watched + 1, why: verdict.why }, askLater);
    case "wait":
      if (attempt >= limits.reconcileAttempts) return to({ ...state, step: "unsettled", attempt, why: verdict.why });
      return to({ ...state, attempt, why: verdict.why }, askLater);
    case "recover-post-copy": {
      const recoveries = (state.recoveries ?? 0) + 1;
      if (recoveries > limits.postCopyRecoveries)
        return to({ ...state, step: "unsettled", attempt, why: `${verdict.why}; ${recoveryFailed(state.why)}` });
      const next = { ...state, attempt, recoveries, why: verdict.why, transferIsOurs: false };
      return to({ ...next, step: "settle" }, { kind: verdict.kind });
    }
    case "release-source":
    case "resume-source":
    case "discard-target": {
      const alarm = verdict.kind === "release-source" && verdict.alarm ? verdict.why : state.alarm;
      if (attempt >= limits.reconcileAttempts)
        return to({ ...state, step: "unsettled", attempt, why: verdict.why, alarm });
      return to({ ...state, step: "settle", attempt, why: verdict.why, alarm }, { kind: verdict.kind });
    }
  }
}

const recoveryFailed = (why: string): string =>
  `recovery failed ${limits.postCopyRecoveries} times (${why}). If the target is off for good, the VM's memory is lost: ` +
  "make sure that it is off, then destroy the copy on the source and start the VM from disk";

type Ending = Partial<Pick<SettleVerdict & { kind: "nowhere" }, "why" | "startOn">>;

function endOn(state: Reconciling, runsOn: VmLocation, { why, startOn }: Ending = {}): Step {
  if (state.cause.kind === "cancel" && runsOn === "source") return to({ phase: "cancelled" });
  const failure = failureOf(state.cause);
  if (failure.code === "move.refused" && runsOn === "source") return to({ phase: "refused", failure });
  const message = why === undefined ? failure.message : `${failure.message}; ${why}`;
  return to({
    phase: "failed",
    runsOn,
    failure: { ...failure, message },
    alarm: state.alarm,
    ...(startOn && { startOn }),
  });
}

function afterRestart(state: MoveState): Step {
  if (state.phase === "reconciling") {
    const { cause, mayRunOnTarget, ranOnTarget, isFinishRefused, alarm } = state;
    const known = { mayRunOnTarget, ranOnTarget, ...(isFinishRefused && { isFinishRefused }) };
    return ask(cause, { ...known, transferIsOurs: false, alarm });
  }
  const cause: Cause = { kind: "restart", phase: state.phase };
  if (state.phase === "announcing")
    return ask(cause, { mayRunOnTarget: true, ranOnTarget: true, transferIsOurs: false, alarm: state.alarm });
  const isFinishing =
    state.phase === "post-copy" ||
    (state.phase === "switching" && (!isBeforeFinish(state) || state.postCopy === true)) ||
    (state.phase === "copying" && state.postCopy === true);
  // The target has certainly not resumed the VM only if Finish was not called yet. In peer-to-peer moves this is never
  // certain.
  const mayRunOnTarget =
    isFinishing || (state.phase !== "queued" && "driver" in state && state.driver === "peer-to-peer");
  const ranOnTarget = (state.phase === "switching" || state.phase === "post-copy") && state.ranOnTarget;
  return ask(cause, { mayRunOnTarget, ranOnTarget, transferIsOurs: false });
}

const lastPass = (state: MoveState & { phase: "copying" }): Switching => ({
  phase: "switching",
  driver: state.driver,
  step: "last-pass",
  cancelRequested: state.cancelRequested,
  ranOnTarget: false,
  ...(state.isGivenUp === true ? { isGivenUp: true } : {}),
  ...(state.postCopy === true ? { postCopy: true } : {}),
});

const callOf = { "last-pass": "perform", permit: "permit", finish: "finish", confirm: "confirm" } as const;

const stay = (state: MoveState): Step => ({ state, effects: [] });
const to = (state: MoveState, ...effects: MoveEffect[]): Step => ({ state, effects });

const askNow: MoveEffect = { kind: "ask-both", afterMs: 0 };
const askLater: MoveEffect = { kind: "ask-both", afterMs: limits.reconcilePauseMs };

const announce = (known: { attempt: number; alarm: string | null; note: string | null }): Step =>
  to({ phase: "announcing", ...known }, { kind: "verify" });

const unwind = (cause: Cause, ranOnTarget = false): Step =>
  to(
    {
      phase: "reconciling",
      cause,
      step: "unwind",
      attempt: 0,
      watched: 0,
      mayRunOnTarget: false,
      ranOnTarget,
      transferIsOurs: true,
      why: "the transfer is being cancelled",
      alarm: null,
    },
    { kind: "unwind" },
  );

const ask = (cause: Cause, known: Known): Step =>
  to(
    {
      phase: "reconciling",
      cause,
      step: "ask",
      attempt: 0,
      watched: 0,
      why: "checking the VM on both hosts",
      alarm: null,
      ...known,
    },
    askNow,
  );

type Known = Pick<Reconciling, "mayRunOnTarget" | "ranOnTarget" | "transferIsOurs"> &
  Partial<Pick<Reconciling, "attempt" | "alarm" | "postCopy" | "isFinishRefused">>;

function failureOf(cause: Cause): MoveFailure {
  switch (cause.kind) {
    case "failure":
      return cause.failure;
    case "cancel":
      return { code: "move.cancelled", message: "the migration was cancelled" };
    case "restart":
      return { code: "move.failed", message: `Trunkline stopped while the migration was in the phase ${cause.phase}` };
    case "doubt":
      return { code: "move.failed", message: "libvirt reported success, but the VM does not run on the target" };
  }
}

function noteOf(cause: Cause): string | null {
  if (cause.kind === "cancel") return cancelledTooLate;
  return cause.kind === "doubt" ? null : `recovered after a problem: ${failureOf(cause).message}`;
}

const tooLateNote = (state: Switching): string | null => (state.cancelRequested ? cancelledTooLate : null);

const cancelledTooLate = "the VM had already switched over when the migration was cancelled";
