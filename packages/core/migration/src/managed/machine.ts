/**
 * A migration that Proxmox VE carries out, as a pure state machine. It uses the phases of other moves.
 *
 * Duties of the runner:
 * 1. Write every changed state to the journal before its effects run.
 * 2. Run the effects in their order, and return the result of `start` and `observe` as an event.
 * 3. For `observe`, ask for the task before the VM's location.
 * 4. After a crash, send `restarted` to every state that is not over.
 *
 * Guarantees:
 * - `start` is an effect of the queued state only, so no migration starts twice.
 * - Only the VM's location decides the outcome. The task only says whether the location can still change.
 * - No effect starts, resumes, destroys or unlocks a VM.
 */
import { commandLine } from "@trunkline/model";
import type { MoveFailure, MoveRequest, VmPlace, VmLocation } from "@trunkline/model";
import { isOver } from "../machine/machine.ts";
import type { ManagedEvent, ManagedStart, MoveState, TaskObserved } from "../machine/state.ts";

export const managedMoveLimits = {
  /** Time in which a requested migration may still begin. Proxmox's HA manager began after 15 s. */
  beginMs: 120_000,
  /** Time for which a VM may stay locked after its task. A cancelled task left its lock for some seconds. */
  lockMs: 30_000,
  /** Time without an answer after which the result counts as unknown. The manager is asked again later. */
  silenceMs: 30_000,
} as const;

export type ManagedEffect =
  | { readonly kind: "start" }
  | { readonly kind: "cancel"; readonly task: string }
  /** Asks for the task, which is searched by the mark if it is unknown, and then for the VM's location. */
  | { readonly kind: "observe"; readonly start: ManagedStart };

export interface ManagedStep {
  readonly state: MoveState;
  readonly effects: readonly ManagedEffect[];
}

type Move = Pick<MoveRequest, "vmName" | "source" | "target" | "manager">;

export function managedStep(move: Move, state: MoveState, event: ManagedEvent): ManagedStep {
  if (isOver(state)) return { state, effects: [] };
  const start = "start" in state ? state.start : undefined;
  if (start === undefined) return beforeStart(state, event);
  const isCancelled = isCancelRequested(state);
  const observe = (next: MoveState, current: ManagedStart, ...first: readonly ManagedEffect[]): ManagedStep => ({
    state: next,
    effects: [...first, { kind: "observe", start: current }],
  });
  switch (event.kind) {
    case "task-started": {
      const started = { mark: start.mark, task: event.task };
      const cancel = isCancelled ? [{ kind: "cancel", task: event.task } as const] : [];
      return observe(copying(started, isCancelled), started, ...cancel);
    }
    case "start-failed": {
      const failed = { ...start, problem: event.why, isRefused: event.isRefused };
      return observe(preparing(failed, isCancelled), failed);
    }
    case "cancel-requested": {
      if (isCancelled || state.phase === "reconciling") return observe(state, start);
      if (start.task === undefined) return observe(preparing(start, true), start);
      return observe(copying(start, true), start, { kind: "cancel", task: start.task });
    }
    case "task-observed": {
      if (event.task === "running")
        return observe(state.phase === "copying" ? state : copying(start, isCancelled), start);
      const next = decide(move, state, start, event);
      return next === undefined ? observe(state, start) : { state: next, effects: [] };
    }
    case "restarted":
      // The earlier process may have died before it cancelled the task.
      if (isCancelled && state.phase === "copying" && start.task !== undefined)
        return observe(state, start, { kind: "cancel", task: start.task });
      return observe(state, start);
    case "marked":
      return observe(state, start);
  }
}

function beforeStart(state: MoveState, event: ManagedEvent): ManagedStep {
  if (event.kind === "marked") return { state: preparing({ mark: event.mark }, false), effects: [{ kind: "start" }] };
  const isEnded = event.kind === "cancel-requested" || event.kind === "restarted";
  return { state: isEnded ? { phase: "cancelled" } : state, effects: [] };
}

const preparing = (start: ManagedStart, cancelRequested: boolean): MoveState => ({
  phase: "preparing",
  driver: "manager",
  step: "begin",
  cancelRequested,
  start,
});

const copying = (start: ManagedStart, cancelRequested: boolean): MoveState => ({
  phase: "copying",
  driver: "manager",
  cancelRequested,
  start,
});

const isCancelRequested = (state: MoveState): boolean =>
  state.phase === "reconciling" ? state.cause.kind === "cancel" : "cancelRequested" in state && state.cancelRequested;

const failed = (runsOn: VmLocation, message: string, details?: MoveFailure["details"]): MoveState => ({
  phase: "failed",
  runsOn,
  failure: { code: "manager.failed", message, ...(details === undefined ? {} : { details }) },
  alarm: null,
});

/** @returns undefined if the location can still change. */
function decide(move: Move, state: MoveState, start: ManagedStart, observed: TaskObserved): MoveState | undefined {
  const { vmName, source, target } = move;
  const { place, quietMs, error } = observed;
  if (place.kind === "absent") return failed("nowhere", `${vmName} no longer exists in the cluster`);
  if (start.isRefused === true && !(place.kind === "present" && place.host === target)) {
    const runsOn = place.kind === "present" && place.host === source && runs(place) ? "source" : "unknown";
    return failed(runsOn, `the manager refused the migration: ${start.problem ?? "no reason given"}`);
  }
  if (place.kind === "unknown") return unsettled(state, start, quietMs, place.why);
  if (place.power === "other") return unsettled(state, start, quietMs, `the state of ${vmName} is unknown`);
  const isLocked = place.lock === "migrate";
  if ((isLocked || !runs(place)) && quietMs < managedMoveLimits.lockMs) return undefined;
  if (place.host === source) return atSource(move, state, start, { ...observed, place });
  if (!runs(place)) return failed("nowhere", `${vmName} is on ${place.host}, but does not run`);
  if (place.host !== target)
    return failed("unknown", `${vmName} runs on ${place.host}, because something else has migrated it`, {
      host: place.host,
    });
  const notes = [
    ...(error === undefined ? [] : [`the task ended with: ${error}`]),
    ...(isLocked ? [lockText(move, target)] : []),
  ];
  return { phase: "completed", alarm: null, note: notes.length === 0 ? null : notes.join("; ") };
}

type Present = Extract<VmPlace, { readonly kind: "present" }>;

const runs = ({ power }: Present): boolean => power === "running" || power === "paused";

function atSource(
  move: Move,
  state: MoveState,
  start: ManagedStart,
  { task, error, quietMs, place }: TaskObserved & { readonly place: Present },
): MoveState | undefined {
  const { vmName, source } = move;
  const isLocked = place.lock === "migrate";
  if (task !== "ended" && quietMs < managedMoveLimits.beginMs) return undefined;
  // The lock may belong to this migration, unless the manager has answered that no such task exists.
  if (task !== "ended" && task !== "missing" && isLocked)
    return unsettled(state, start, quietMs, `${vmName} is locked on ${source}, and its task cannot be read`);
  if (!runs(place)) return failed("nowhere", `${vmName} is on ${source}, but does not run`);
  if (task === "ended" && isCancelRequested(state) && !isLocked) return { phase: "cancelled" };
  const minutes = managedMoveLimits.beginMs / 60_000;
  const why = {
    ended: error === undefined ? "the task ended without an error" : `the task ended with: ${error}`,
    waiting: `the HA manager did not begin within ${minutes} minutes, but may still do so`,
    missing: `the manager has no task for the request (${start.problem ?? "the controller was restarted"})`,
    unknown: `the task cannot be read (${error ?? "no answer"})`,
    running: "the task is running",
  }[task];
  return failed("source", `${vmName} runs on ${source}; ${why}${isLocked ? `; ${lockText(move, source)}` : ""}`);
}

const lockText = ({ manager }: Move, host: string): string =>
  `the VM is still locked. If no migration of it runs, enter on ${host}: ${commandLine`qm unlock ${manager?.vm ?? "VMID"}`}`;

function unsettled(state: MoveState, start: ManagedStart, quietMs: number, why: string): MoveState | undefined {
  if (state.phase === "reconciling") return state.why === why ? state : { ...state, why };
  if (quietMs < managedMoveLimits.silenceMs) return undefined;
  return {
    phase: "reconciling",
    cause: { kind: isCancelRequested(state) ? "cancel" : "doubt" },
    step: "unsettled",
    attempt: 0,
    watched: 0,
    mayRunOnTarget: true,
    ranOnTarget: false,
    transferIsOurs: false,
    why,
    alarm: null,
    start,
  };
}
