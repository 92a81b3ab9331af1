/**
 * State machine for a running batch. Each call takes the stored batch and the state of its moves, and returns the next
 * batch, the moves to request and the moves to withdraw. Pure.
 *
 * DUTIES OF THE CALLER
 * 1. `moves` contains every move that a step names and that is in the journal.
 * 2. Store the returned batch before making the requests, each with the id that its step names. After a crash, moves
 *    that are not in the journal are requested again with the same id.
 *
 * INVARIANTS
 * - A step is requested once, after all steps in its `after` have completed and all steps in its `roomAfter` have
 *   ended.
 * - A migration that a user cancels is no failure. Only the steps that depend on it are cancelled, too.
 * - After the batch is cancelled, no further step is requested.
 * - If the network does not reach a VM on its target, no further VM of the batch goes there.
 * - The batch ends when no step waits or moves.
 */
import type { Batch, BatchStep, HostName, MoveId } from "@trunkline/model";
import type { MoveEnd } from "../evacuation/arrival.ts";

export interface BatchMove {
  readonly id: MoveId;
  /** The move is queued, and can be withdrawn without any effect. */
  readonly isWaiting: boolean;
  /** Result of the move. null: the move is queued, running, or its result is unknown. */
  readonly end: Omit<MoveEnd, "at"> | null;
}

export interface BatchRequest {
  readonly step: BatchStep;
  readonly move: MoveId;
  readonly target: HostName;
}

export interface BatchTransition {
  readonly batch: Batch;
  readonly request: readonly BatchRequest[];
  readonly takeBack: readonly MoveId[];
}

export function nextBatchTransition(before: Batch, moves: readonly BatchMove[], newId: () => MoveId): BatchTransition {
  if (before.state !== "running") return { batch: before, request: [], takeBack: [] };
  const known = new Map(moves.map((move) => [move.id, move]));
  const updated = withoutCutOffTargets(
    before.steps.map((step) => ended(step, known, before)),
    known,
  );
  const calledOff = before.calledOff ?? failureOf(before, updated);
  const steps = calledOff === null ? released(updated, newId) : updated.map((step) => withdrawn(step, calledOff.why));
  const open = steps.filter(({ state }) => state === "moving");
  const cutOffTargets = cutOffBy(updated, known);
  const takeBack = open.flatMap(({ move, target }) =>
    (calledOff !== null || cutOffTargets.has(target)) && move !== null && isWaiting(move, known) ? [move] : [],
  );
  // Moves that are not in the journal: new moves, and moves that a process did not request before it ended.
  const request = open.flatMap((step) => {
    const { move, target } = step;
    return move === null || target === null || known.has(move) ? [] : [{ step, move, target }];
  });
  const unasked = calledOff === null ? [] : request.map(({ move }) => move);
  const final = steps.map((step) =>
    step.move !== null && unasked.includes(step.move) ? neverRequested(step, calledOff?.why ?? "") : step,
  );
  const batch = { ...before, steps: final, calledOff, state: stateOf(final, calledOff) };
  return { batch, request: calledOff === null ? request : [], takeBack };
}

export const cancelledBatch = (batch: Batch, by: string): Batch => ({
  ...batch,
  calledOff: { kind: "cancel", why: `the batch was cancelled by ${by}`, by, ...batch.calledOff },
});

const isWaiting = (move: MoveId | null, known: ReadonlyMap<MoveId, BatchMove>): boolean =>
  move !== null && known.get(move)?.isWaiting === true;

function ended(step: BatchStep, known: ReadonlyMap<MoveId, BatchMove>, { calledOff, origin }: Batch): BatchStep {
  const end = step.state !== "moving" || step.move === null ? undefined : known.get(step.move)?.end;
  if (end === undefined || end === null) return step;
  if (end.outcome === "completed" && end.isCutOff !== true) return { ...step, state: "moved" };
  const isTakenBack = calledOff !== null && end.outcome === "cancelled";
  const { skippedBy } = end;
  if (!isTakenBack && skippedBy !== undefined)
    return { ...step, state: "called-off", skippedBy, why: `skipped by ${skippedBy}` };
  const why = isTakenBack ? calledOff.why : (end.why ?? `its migration was ${end.outcome}`);
  // Load balancing drops a migration whose reason has ended.
  const isDropped = origin === "drs" && end.outcome === "cancelled";
  return { ...step, state: isTakenBack || isDropped ? "called-off" : "failed", why };
}

/** Targets on which the network does not reach a VM, with the name of the VM. */
function cutOffBy(
  steps: readonly BatchStep[],
  known: ReadonlyMap<MoveId, BatchMove>,
): ReadonlyMap<HostName | null, string> {
  const cutOff = steps.filter(({ move }) => move !== null && known.get(move)?.end?.isCutOff === true);
  return new Map(cutOff.map(({ target, name }) => [target, name]));
}

/**
 * Cancels waiting steps to targets on which the network does not reach an earlier VM, so that further VMs stay
 * reachable.
 */
function withoutCutOffTargets(
  steps: readonly BatchStep[],
  known: ReadonlyMap<MoveId, BatchMove>,
): readonly BatchStep[] {
  const cutOffTargets = cutOffBy(steps, known);
  return steps.map((step) => {
    const name = cutOffTargets.get(step.target);
    if (step.state !== "waiting" || name === undefined) return step;
    return { ...step, state: "called-off", why: `not started, because ${name} cannot be reached on ${step.target}` };
  });
}

function failureOf({ onFailure }: Batch, steps: readonly BatchStep[]): Batch["calledOff"] {
  const failed = steps.find(({ state }) => state === "failed");
  if (onFailure === "continue" || failed === undefined) return null;
  return { kind: "failure", why: `not started, because of ${failed.name}: ${failed.why}` };
}

const withdrawn = (step: BatchStep, why: string): BatchStep =>
  step.state === "waiting" ? { ...step, state: "called-off", why } : step;

const neverRequested = (step: BatchStep, why: string): BatchStep => ({ ...step, state: "called-off", move: null, why });

function released(before: readonly BatchStep[], newId: () => MoveId): readonly BatchStep[] {
  const steps = withoutOrphans(before);
  const stateOfStep = new Map(steps.map(({ step, state }) => [step, state]));
  return steps.map((step): BatchStep => {
    const isDue =
      step.state === "waiting" &&
      step.after.every((other) => stateOfStep.get(other) === "moved") &&
      step.roomAfter.every((other) => isOver(stateOfStep.get(other)));
    return isDue ? { ...step, state: "moving", move: newId() } : step;
  });
}

/** Cancels steps that depend on a step that did not complete. */
function withoutOrphans(steps: readonly BatchStep[]): readonly BatchStep[] {
  const lost = new Map(
    steps.filter(({ state }) => state === "failed" || state === "called-off").map((step) => [step.step, step]),
  );
  let isNew = false;
  const next = steps.map((step): BatchStep => {
    const missing = step.after.map((other) => lost.get(other)).find((other) => other !== undefined);
    if (step.state !== "waiting" || missing === undefined) return step;
    isNew = true;
    const what = missing.state === "failed" ? "whose migration failed" : "which was not migrated";
    return { ...step, state: "called-off", why: `it depends on ${missing.name}, ${what}` };
  });
  return isNew ? withoutOrphans(next) : next;
}

const isOver = (state: BatchStep["state"] | undefined): boolean => state !== "waiting" && state !== "moving";

function stateOf(steps: readonly BatchStep[], calledOff: Batch["calledOff"]): Batch["state"] {
  if (steps.some(({ state }) => !isOver(state))) return "running";
  if (steps.every(({ state }) => state === "moved")) return "completed";
  return calledOff?.kind === "cancel" || steps.every(({ state }) => state !== "failed") ? "cancelled" : "failed";
}
