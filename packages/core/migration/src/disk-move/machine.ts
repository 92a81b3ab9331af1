/**
 * One disk move as a state machine, like that of migrations (`machine/machine.ts`): pure, defined for every pair of
 * state and event, and all data is JSON.
 *
 * Duties of the runner:
 * 1. Write every state that `stepDiskMove` returns to the journal before its effect runs.
 * 2. Run each effect once and return its result as an event. There is at most one effect at a time.
 * 3. After a crash, send `restarted` to every state that is under way.
 *
 * Guarantees:
 * - The new image is removed only if no guest has ever used it.
 * - A disk move completes only after the host reported that the VM uses the new image, now and at its next start.
 * - Only a guest that the disk move has paused is resumed.
 *
 * The copy for a stopped VM locks the images instead of pausing the guest. `prove` and `clean` unlock them.
 */
import type { MoveFailure } from "@trunkline/model";
import { limits } from "../limits.ts";
import { settleDisk } from "./settle.ts";
import { isDiskMoveCancellable } from "./state.ts";
import type { DiskVerdict } from "./settle.ts";
import type {
  DiskMoveEffect,
  DiskMoveEvent,
  DiskMoveState,
  DiskMoveStepResult,
  DiskMoveUnderWay,
  DiskObservation,
} from "./state.ts";

export function stepDiskMove(state: DiskMoveState, event: DiskMoveEvent): DiskMoveStepResult {
  switch (state.phase) {
    case "queued":
      return fromQueued(state, event);
    case "preparing":
    case "copying":
    case "switching":
    case "proving":
    case "cleaning":
    case "unsettled":
      return underWay(state, event);
    case "completed":
    case "failed":
    case "cancelled":
    case "refused":
      return to(state);
  }
}

function fromQueued(state: DiskMoveState, event: DiskMoveEvent): DiskMoveStepResult {
  if (event.kind === "cancel-requested") return to({ phase: "cancelled" });
  if (event.kind === "refused") return to({ phase: "refused", failure: event.failure });
  if (event.kind !== "start") return to(state);
  const isGiven = event.volume === "given";
  const begun: DiskMoveUnderWay = {
    phase: "preparing",
    volume: isGiven ? "given" : "maybe",
    newest: "old",
    pauses: event.pauses,
    isPausedByUs: false,
    cancelRequested: false,
    attempt: 0,
    failure: null,
    uses: "old",
    why: null,
  };
  return to(begun, { kind: isGiven ? "start-copy" : "make-volume" });
}

function underWay(state: DiskMoveUnderWay, event: DiskMoveEvent): DiskMoveStepResult {
  switch (event.kind) {
    case "cancel-requested":
      if (state.cancelRequested || !isDiskMoveCancellable(state)) return to(state);
      return to({ ...state, cancelRequested: true, failure: event.failure ?? null });
    case "outrun":
      return to(
        isCopying(state) && state.synchronousWrites === undefined ? { ...state, synchronousWrites: "due" } : state,
      );
    case "made":
      if (state.phase !== "preparing" || state.volume !== "maybe") return to(state);
      return to({ ...state, volume: "ours" }, state.cancelRequested ? pollNow : { kind: "start-copy" });
    case "copy-started":
      return state.phase === "preparing" ? to({ ...state, phase: "copying" }, pollNow) : to(state);
    case "call-failed":
      return afterFailedCall(state, event.failure, event.isCertain);
    case "sighted":
      return judge(event.problem === undefined ? state : { ...state, why: event.problem }, event.sight);
    case "proved":
      return state.phase === "proving" && settleDisk(event.sight, state).kind === "moved"
        ? to({ phase: "completed", note: event.note })
        : judge(state, event.sight);
    case "resumed":
      return to({ ...state, isPausedByUs: false }, state.phase === "proving" ? { kind: "prove" } : pollNow);
    case "cleaned":
      return state.phase === "cleaning" ? to(endOf(state)) : to(state);
    case "tried":
    case "restarted":
      return to(state, pollNow);
    case "start":
    case "refused":
      return to(state);
  }
}

/** An image that the host refused to create belongs to somebody else, so it is not removed. */
function afterFailedCall(state: DiskMoveUnderWay, failure: MoveFailure, isCertain: boolean): DiskMoveStepResult {
  if (state.phase !== "preparing") return to(state);
  const failed = { ...state, failure: state.failure ?? failure };
  return isCertain && state.volume === "maybe" ? to({ phase: "failed", uses: "old", failure }) : to(failed, pollNow);
}

/** Applies the recovery table of `settle.ts`, during the normal course as well as after a crash. */
function judge(before: DiskMoveUnderWay, observation: DiskObservation): DiskMoveStepResult {
  const isPaused = observation.kind !== "present" || observation.power === "paused";
  const state = before.isPausedByUs && !isPaused ? { ...before, isPausedByUs: false } : before;
  const verdict = settleDisk(observation, state);
  switch (verdict.kind) {
    case "wait":
      // A copy continues without the controller.
      return state.phase === "copying" ? to(state, pollLater) : unsettled(state, verdict.why);
    case "doubt":
      return unsettled(state, verdict.why, true);
    case "misreported":
      return repairMissedSwitch(state, verdict);
    case "copying":
      return duringCopy(state, verdict.isReady, observation);
    case "moved": {
      const moved = { ...state, phase: "proving", newest: "new", uses: "new", why: null } as const;
      return to(moved, { kind: state.isPausedByUs ? "resume" : "prove" });
    }
    case "store-live": {
      const next = { ...state, phase: "proving", newest: "new", uses: "new", attempt: state.attempt + 1 } as const;
      if (state.attempt < limits.diskStoreAttempts) return to(next, { kind: "store-live" });
      if (state.isPausedByUs) return to(next, { kind: "resume" });
      return unsettled({ ...state, newest: "new", uses: "new" }, "the stored definition still contains the old image");
    }
    case "store-old":
      return state.attempt < limits.diskStoreAttempts
        ? to({ ...state, phase: "switching", attempt: state.attempt + 1 }, { kind: "store-live" })
        : unsettled(state, "the VM runs on the old image, but its stored definition contains the outdated copy", true);
    case "stayed": {
      if (state.isPausedByUs) return to({ ...state, newest: "old" }, { kind: "resume" });
      if (beginsAgain(state, observation))
        return to(
          { ...state, phase: "preparing", synchronousWrites: "used", why: null },
          { kind: "start-copy", synchronousWrites: true },
        );
      const failure = state.failure ?? (state.cancelRequested ? null : ended(verdict.why));
      return clean({ ...state, uses: "old", failure }, verdict.mayRemove);
    }
    case "changed":
      if (state.isPausedByUs && observation.kind === "present") return to(state, { kind: "resume" });
      return clean({ ...state, uses: verdict.uses, failure: ended(verdict.why) }, false);
  }
}

/** The guest may have run unnoticed, so only the new image counts from now on. */
function repairMissedSwitch(
  before: DiskMoveUnderWay,
  { remedy, mayRun, why }: Extract<DiskVerdict, { kind: "misreported" }>,
): DiskMoveStepResult {
  if (before.phase === "unsettled" && before.why === why && before.newest === "new" && !before.isPausedByUs)
    return to(before, pollLater);
  const state = { ...before, phase: "proving", newest: "new", uses: "new", why: null } as const;
  if (remedy === "store-new" && state.attempt < limits.diskStoreAttempts)
    return to({ ...state, attempt: state.attempt + 1 }, { kind: remedy });
  // Only once, because each attempt stops the guest while its memory is saved.
  if (remedy === "reopen" && state.wasReopened !== true) return to({ ...state, wasReopened: true }, { kind: remedy });
  if (mayRun && state.isPausedByUs) return to({ ...state, phase: "switching" }, { kind: "resume" });
  // A person takes over the pause.
  return unsettled({ ...state, isPausedByUs: false }, why, true);
}

function duringCopy(before: DiskMoveUnderWay, isReady: boolean, observation: DiskObservation): DiskMoveStepResult {
  const state = { ...before, newest: "old", why: before.phase === "unsettled" ? null : before.why } as const;
  if (state.isPausedByUs) return to(state, { kind: "resume" });
  if (state.cancelRequested || state.failure !== null) return to({ ...state, phase: "copying" }, { kind: "end-copy" });
  if (!isReady && state.synchronousWrites === "due") return to({ ...state, phase: "copying" }, { kind: "end-copy" });
  if (!isReady) return to(isCopying(before) ? before : { ...state, phase: "copying" }, pollSoon);
  if (state.attempt >= limits.diskSwitchAttempts) {
    const why = state.why ?? "the host reported no reason";
    const failure = { code: "move.failed", message: `the host did not switch the VM to the new image: ${why}` };
    return to({ ...state, phase: "copying", failure }, { kind: "end-copy" });
  }
  const isRunning = observation.kind === "present" && observation.power === "running";
  const pauses = state.pauses && isRunning;
  const next = { phase: "switching", newest: pauses || !isRunning ? "equal" : "either", isPausedByUs: pauses } as const;
  return to({ ...state, ...next, attempt: state.attempt + 1 }, { kind: "switch", pauses });
}

const isCopying = ({ phase, newest }: DiskMoveUnderWay): boolean => phase === "copying" && newest === "old";

/** Only an image that no guest has used is overwritten. */
const beginsAgain = (state: DiskMoveUnderWay, observation: DiskObservation): boolean =>
  state.synchronousWrites === "due" &&
  isCopying(state) &&
  !state.cancelRequested &&
  state.failure === null &&
  observation.kind === "present" &&
  observation.power !== "off";

const clean = (state: DiskMoveUnderWay, mayRemove: boolean): DiskMoveStepResult =>
  to({ ...state, phase: "cleaning", why: null }, { kind: "clean", removes: mayRemove && state.volume === "ours" });

const unsettled = (state: DiskMoveUnderWay, why: string, needsPerson = false): DiskMoveStepResult =>
  to(
    state.phase === "unsettled" && state.why === why ? state : { ...state, phase: "unsettled", why, needsPerson },
    state.isPausedByUs ? pollSoon : pollLater,
  );

const endOf = ({ failure, uses }: DiskMoveUnderWay): DiskMoveState =>
  failure === null ? { phase: "cancelled" } : { phase: "failed", uses, failure };

const ended = (message: string): MoveFailure => ({ code: "move.failed", message });

const to = (state: DiskMoveState, ...effects: DiskMoveEffect[]): DiskMoveStepResult => ({ state, effects });

const pollNow: DiskMoveEffect = { kind: "look", afterMs: 0 };
const pollSoon: DiskMoveEffect = { kind: "look", afterMs: limits.diskPollMs };
const pollLater: DiskMoveEffect = { kind: "look", afterMs: limits.diskSilentMs };
