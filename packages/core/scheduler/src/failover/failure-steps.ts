/**
 * State machine for a failed host. Each call takes the stored record and the current status, and returns the next
 * record and at most one action. Pure: the same input gives the same result.
 *
 * DUTIES OF THE CALLER
 * 1. Store the returned record before running the action. After a crash, the next process starts again from the record.
 * 2. Collect a new status for each step.
 *
 * INVARIANTS
 * - A host counts as off only after two "off" readings without a sign of life, if its lease is dead, or after
 *   confirmation by a person.
 * - A power control that keeps reporting "off" while other hosts reach the host proves nothing for the rest of the failure.
 * - A proof becomes invalid with the first contradicting reading or the first answer of the host.
 * - The power of a host is never cut while another host can reach it, or while the controller itself may be isolated.
 *   The same holds for a reset through the storage.
 * - A host stays failed, and takes no VMs, while a requested reset may still take effect.
 */
import type {
  FailoverAutomation,
  FailurePhase,
  HostFailure,
  HostName,
  HostPower,
  OffProof,
  PowerMethod,
  PowerOrder,
  Moment,
} from "@trunkline/model";
import { limits } from "../limits.ts";
import type { LeaseVerdict } from "./judge-lease.ts";
import type { PowerControl } from "../power/steps.ts";

export interface FailureStatus extends Moment {
  readonly automation: FailoverAutomation;
  readonly answers: boolean;
  /** The host answers but runs none of its former VMs: it was off, and the controller starts them instead. */
  readonly hasRestarted: boolean;
  readonly power: HostPower;
  /** Source of the power state, or the reason why it is unknown. */
  readonly powerWhy: string;
  readonly controls: readonly PowerControl[];
  readonly lease: LeaseVerdict;
  readonly signs: readonly string[];
  /** Number of other hosts that checked for signs of life, and that had reached the host while it was healthy. */
  readonly witnesses: number;
  readonly whyBlind?: string | null;
  /** Objection to cutting the power; null: none. */
  readonly against: string | null;
  /** The last power order was refused, or its result is unknown; null: accepted. */
  readonly refusal: { readonly why: string; readonly isSure: boolean } | null;
  readonly waiting: number;
  /** VMs that run elsewhere but still have a copy or a definition on this host. */
  readonly oldCopies: number;
}

export type FailureAction =
  | { readonly kind: "cut-power"; readonly method: PowerMethod }
  /** The host `by` asks the failed host through the storage of the leases to reset itself. */
  | { readonly kind: "reset"; readonly by: HostName }
  /** Removes copies and definitions of VMs that run elsewhere. */
  | { readonly kind: "clear" };

export interface FailureStep {
  /** Next record of the failed host. null: the host has recovered. */
  readonly failure: HostFailure | null;
  readonly action: FailureAction | null;
}

export const beginFailure = (known: Pick<HostFailure, "host" | "vms" | "isPowerTrusted">, at: string): HostFailure => ({
  host: known.host,
  vms: known.vms,
  isPowerTrusted: known.isPowerTrusted,
  phase: "silent",
  since: at,
  silentSince: at,
  seenOffSince: null,
  turnedOnAt: null,
  proof: null,
  orders: [],
  why: null,
});

export function nextFailureStep(before: HostFailure, status: FailureStatus): FailureStep {
  const step = stepOfPhase(before, status);
  const isAlive = signsOf(status).length > 0;
  if (step.failure === null || isAlive === (step.failure.isAlive === true)) return step;
  return { ...step, failure: { ...step.failure, isAlive } };
}

function stepOfPhase(failure: HostFailure, status: FailureStatus): FailureStep {
  switch (failure.phase) {
    case "silent":
    case "suspect":
    case "unproven":
      return whileInDoubt(failure, status);
    case "fencing":
      return whileFencing(failure, status);
    case "fenced":
    case "emptied":
      return whileOff(failure, status);
    case "returning":
      return whileReturning(failure, status);
  }
}

export const { fenceAfterMs } = limits;

/** Confirmation by a person. The caller has checked that the host does not answer. */
export const confirmedOff = (failure: HostFailure, by: string, at: string): HostFailure => ({
  ...failure,
  phase: "fenced",
  since: at,
  proof: { by: "person", name: by, at },
  why: null,
});

/**
 * Continues after a controller restart. Only the confirmation by a person is kept: the previous controller may have
 * been isolated, or have run on the failed host.
 */
export function resumedFailure(failure: HostFailure, at: string): HostFailure {
  const isOff = failure.phase === "fenced" || failure.phase === "emptied";
  const resumed = {
    ...failure,
    seenOffSince: null,
    // The host was off at the last reading, so if it is on now, it may still be booting.
    turnedOnAt: failure.seenOffSince === null ? failure.turnedOnAt : at,
    proof: failure.proof?.by === "person" ? failure.proof : null,
  };
  if (isOff || failure.phase === "returning") return resumed;
  return { ...resumed, phase: "silent", since: at, silentSince: at, orders: [], why: null };
}

export const isProvenOff = (failure: HostFailure | undefined): boolean =>
  failure !== undefined && (failure.phase === "fenced" || failure.phase === "emptied") && failure.proof !== null;

function whileInDoubt(before: HostFailure, status: FailureStatus): FailureStep {
  if (status.answers) return recover(before, status);
  const silentMs = status.timeline.msBetween(before.silentSince, status.at);
  if (silentMs < limits.hostSilenceMs) return noAction(before);
  const failure = withPowerReading(before, status);
  const proof = proofOf(failure, status);
  if (proof !== null) {
    if (status.automation === "automatic") return noAction(fenced(failure, status, proof));
    return noAction(
      inPhase(failure, "unproven", status, `${proof.name}; confirm that it is off to start its VMs elsewhere`),
    );
  }
  if (status.signs.length > 0) return noAction(inPhase(failure, "unproven", status, aliveText(status)));
  if (failure.seenOffSince !== null && failure.isPowerTrusted)
    return noAction(inPhase(failure, "suspect", status, status.powerWhy));
  if (silentMs < limits.fenceAfterMs) return noAction(inPhase(failure, "suspect", status, waitingText(status)));
  const wasOrdered = failure.orders.length > 0;
  const obstacle = wasOrdered
    ? `cutting its power did not turn it off: ${status.powerWhy}`
    : whyNotCut(failure, status);
  if (obstacle !== null) return withoutPowerControl(failure, status, obstacle);
  return (
    cut(inPhase(failure, "fencing", status, null), status) ??
    noAction(inPhase(failure, "unproven", status, noPowerControl(status)))
  );
}

function whyNotCut(failure: HostFailure, status: FailureStatus): string | null {
  if (status.signs.length > 0) return aliveText(status);
  if (status.automation !== "automatic")
    return `failover is not automatic, so a person must confirm that it is off: ${waitingText(status)}`;
  if (!status.controls.some(cuts)) return noPowerControl(status);
  if (!failure.isPowerTrusted)
    return failure.contradictedSince === undefined
      ? `${status.powerWhy}, but its power control has never reported the correct state while the host ran`
      : `${status.powerWhy}, but its power control also reported "off" while other hosts reached it`;
  // After a cut, the same wrong report would count as a proof.
  if (status.power === "off" && status.lease.state === "renewed") return `${status.powerWhy}, but ${status.lease.why}`;
  return whyLeftRunning(failure, status);
}

/** Conditions of both a power cut and a reset. */
function whyLeftRunning({ turnedOnAt }: HostFailure, status: FailureStatus): string | null {
  if (turnedOnAt !== null && status.timeline.waitedMs(turnedOnAt, status.at) < limits.bootMs)
    return "it was turned on recently and may still be booting";
  return fencingObstacle(status);
}

/** The conditions of a power cut or reset that can also be tested while the host is healthy. */
export function fencingObstacle({
  against,
  witnesses,
  whyBlind,
}: Pick<FailureStatus, "against" | "witnesses" | "whyBlind">): string | null {
  if (against !== null) return against;
  if (witnesses > 0) return null;
  return `no other host could check whether it is alive${typeof whyBlind === "string" ? `: ${whyBlind}` : ""}`;
}

/**
 * Resets a host that no network reaches, but that still renews its lease.
 * @param why reason why no power control turns the host off.
 */
function withoutPowerControl(failure: HostFailure, status: FailureStatus, why: string): FailureStep {
  const { reset } = status.lease;
  const unproven = (text: string): FailureStep => noAction(inPhase(failure, "unproven", status, text));
  if (reset === undefined || status.automation !== "automatic") return unproven(why);
  if (isResetRequested(failure, status))
    return unproven(`${why}; the request to reset it through the storage had no effect`);
  if (typeof reset === "string") return unproven(`${why}; it cannot be reset through the storage: ${reset}`);
  const obstacle = whyLeftRunning(failure, status);
  if (obstacle !== null) return unproven(why === obstacle ? why : `${why}; it is not reset: ${obstacle}`);
  const fencing = inPhase(failure, "fencing", status, `${reset.by} asks it through the storage to reset itself`);
  return { failure: { ...fencing, reset: { ...reset, at: status.at } }, action: { kind: "reset", by: reset.by } };
}

function whileResetting(failure: HostFailure, status: FailureStatus): FailureStep {
  if (status.answers) return recover(failure, status);
  const proof = proofOf(failure, status);
  if (proof !== null) return noAction(fenced(failure, status, proof));
  if (status.refusal !== null)
    return noAction(inPhase(failure, "unproven", status, `it could not be reset: ${status.refusal.why}`));
  // The lease ends as long after the reset as the reset after the request, and other hosts notice that later.
  const isInTime = mayStillReset(failure, status, resetsUntilProof);
  return noAction(isInTime ? failure : inPhase(failure, "unproven", status, status.lease.why));
}

/** A controller that has restarted repeats the request, because its predecessor may not have sent it. */
const isResetRequested = ({ reset, silentSince }: HostFailure, { timeline }: FailureStatus): boolean =>
  reset !== undefined && timeline.msBetween(silentSince, reset.at) >= 0;

const mayStillReset = ({ reset }: HostFailure, { at, timeline }: FailureStatus, times = 1): boolean =>
  reset !== undefined && timeline.waitedMs(reset.at, at) < times * reset.withinS * 1_000;

const resetsUntilProof = 2.2;

function whileFencing(before: HostFailure, status: FailureStatus): FailureStep {
  const failure = withPowerReading(before, status);
  if (isResetRequested(failure, status)) return whileResetting(failure, status);
  const last = failure.orders.at(-1);
  const waitedMs = last === undefined ? Infinity : status.timeline.msBetween(last.at, status.at);
  if (status.answers) {
    // An accepted order may take effect late.
    const isHarmless =
      last === undefined || last.isRefused || status.refusal?.isSure === true || waitedMs >= limits.powerCutMs;
    return isHarmless ? recover(failure, status) : noAction(failure);
  }
  const proof = proofOf(failure, status);
  if (proof !== null) return noAction(fenced(failure, status, proof));
  if (failure.seenOffSince !== null && status.power === "off" && waitedMs < 2 * limits.powerCutMs)
    return noAction(failure);
  const orders = withOrderResult(failure, status);
  if (status.refusal === null && waitedMs < limits.powerCutMs) return noAction(failure);
  const updated = { ...failure, orders };
  const obstacle = whyNotCut(updated, status);
  if (obstacle !== null) return noAction(inPhase(updated, "unproven", status, obstacle));
  const why = `its power could not be cut: ${status.refusal?.why ?? status.powerWhy}`;
  return cut(updated, status) ?? noAction(inPhase(updated, "unproven", status, why));
}

function whileOff(before: HostFailure, status: FailureStatus): FailureStep {
  if (status.answers)
    return noAction({ ...inPhase(before, "returning", status, null), proof: null, seenOffSince: null, orders: [] });
  const failure = withProof(before, status);
  const phase = status.waiting === 0 ? "emptied" : "fenced";
  return noAction(failure.phase === phase ? failure : inPhase(failure, phase, status, failure.why));
}

/**
 * Proof by a power control or a lease ends when the host may be on again. Confirmation by a person ends with the first
 * sign of life.
 */
function withProof(before: HostFailure, status: FailureStatus): HostFailure {
  const signs = signsOf(status);
  if (before.proof?.by === "person" && signs.length === 0) return before;
  const failure = withPowerReading(before, status);
  const proof = proofOf(failure, status);
  const isPowerOff = status.power === "off" && signs.length === 0;
  if (proof === null && !(isPowerOff && before.proof?.by !== "lease")) {
    const uncertainty = before.proof?.by === "lease" ? (status.lease.why ?? status.powerWhy) : status.powerWhy;
    return { ...failure, proof: null, why: `it was off, and may be on again: ${signs[0] ?? uncertainty}` };
  }
  if (proof === null || failure.proof?.by === proof.by) return failure;
  return { ...failure, proof, why: null };
}

function whileReturning(failure: HostFailure, status: FailureStatus): FailureStep {
  if (!status.answers) return noAction(beginFailure(failure, status.at));
  if (status.oldCopies === 0 && status.waiting === 0 && !mayStillReset(failure, status)) return recovered;
  return { failure, action: status.oldCopies === 0 ? null : { kind: "clear" } };
}

const returning = (failure: HostFailure, status: FailureStatus): HostFailure => ({
  ...inPhase(failure, "returning", status, null),
  proof: null,
  seenOffSince: null,
  orders: [],
});

function recover(failure: HostFailure, status: FailureStatus): FailureStep {
  if (mayStillReset(failure, status))
    return noAction(inPhase(failure, "fencing", status, "it answers again, but its reset cannot be withdrawn"));
  return status.hasRestarted ? noAction(returning(failure, status)) : recovered;
}

/** A renewed lease contradicts a proof like any sign of life. Unlike other signs, it does not prevent a power cut. */
const signsOf = ({ signs, lease }: FailureStatus): readonly string[] =>
  lease.state === "renewed" ? [...signs, lease.why ?? "it renews its lease"] : signs;

/** One contradiction is no reason for distrust, because the host may have lost its power between the two readings. */
function withTrust(failure: HostFailure, { power, signs, at, timeline }: FailureStatus): HostFailure {
  if (!failure.isPowerTrusted) return failure;
  const { contradictedSince, ...rest } = failure;
  if (power !== "off" || signs.length === 0) return contradictedSince === undefined ? failure : rest;
  if (contradictedSince === undefined) return { ...failure, contradictedSince: at };
  return { ...failure, isPowerTrusted: timeline.msBetween(contradictedSince, at) < limits.offConfirmationMs };
}

function withPowerReading(before: HostFailure, status: FailureStatus): HostFailure {
  const { power, at } = status;
  const failure = withTrust(before, status);
  const isOff = power === "off" && signsOf(status).length === 0;
  if (isOff === (failure.seenOffSince !== null)) return failure;
  if (isOff) return { ...failure, seenOffSince: at };
  return { ...failure, seenOffSince: null, ...(power === "on" ? { turnedOnAt: at } : {}) };
}

/**
 * Management controllers can report a wrong state. A power control can only prove "off" if it has reported "on"
 * correctly while the host ran.
 */
const isSeenOff = ({ seenOffSince, isPowerTrusted }: HostFailure, status: FailureStatus): boolean =>
  !status.answers &&
  seenOffSince !== null &&
  isPowerTrusted &&
  status.timeline.msBetween(seenOffSince, status.at) >= limits.offConfirmationMs;

function proofOf(failure: HostFailure, status: FailureStatus): OffProof | null {
  const { powerWhy, lease, signs, answers, at } = status;
  if (isSeenOff(failure, status)) return { by: "power", name: powerWhy, at };
  if (lease.state !== "dead" || lease.why === null || signs.length > 0 || answers) return null;
  return { by: "lease", name: lease.why, at };
}

const fenced = (failure: HostFailure, status: FailureStatus, proof: OffProof): HostFailure => ({
  ...inPhase(failure, "fenced", status, null),
  proof,
});

function cut(failure: HostFailure, status: FailureStatus): FailureStep | undefined {
  const next = status.controls.find(
    (control) => cuts(control) && !failure.orders.some(({ method }) => method === control.method),
  );
  return next && order(failure, next, status);
}

function order(failure: HostFailure, { method }: PowerControl, { at }: FailureStatus): FailureStep {
  const orders = [...failure.orders, { method, at, isRefused: false }];
  return { failure: { ...failure, orders }, action: { kind: "cut-power", method } };
}

const cuts = ({ can }: PowerControl): boolean => can.includes("cut");

function withOrderResult({ orders }: HostFailure, { refusal }: FailureStatus): readonly PowerOrder[] {
  const last = orders.at(-1);
  if (last === undefined || refusal?.isSure !== true) return orders;
  return [...orders.slice(0, -1), { ...last, isRefused: true }];
}

const inPhase = (
  failure: HostFailure,
  phase: FailurePhase,
  { at }: FailureStatus,
  why: string | null,
): HostFailure => ({
  ...failure,
  phase,
  since: failure.phase === phase ? failure.since : at,
  why,
});

const noAction = (failure: HostFailure): FailureStep => ({ failure, action: null });
const recovered: FailureStep = { failure: null, action: null };
const aliveText = ({ signs }: FailureStatus): string => `it is alive, so its VMs stay there: ${signs.join("; ")}`;
const waitingText = ({ controls, lease, powerWhy }: FailureStatus): string =>
  controls.length === 0 ? (lease.why ?? powerWhy) : powerWhy;
const noPowerControl = ({ lease: { why } }: FailureStatus): string =>
  `no configured power control can cut its power${why === null ? "" : `; ${why}`}`;
