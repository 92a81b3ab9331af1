/**
 * Fixed costs of moves between two hosts, and the speed of their connection: medians of finished moves, or
 * assumptions if there are none.
 */
import type { CopyTrace } from "@trunkline/model";
import { dirtyCurve } from "./dirty-curve.ts";
import { runPreCopy } from "./pre-copy.ts";

export interface FinishedMove {
  readonly bytesSent: number;
  readonly totalMs: number;
  readonly downtimeMs: number;
  readonly rounds: number;
  readonly phases: Readonly<Record<string, number>>;
  readonly maxRateBps?: number;
  /** QEMU's limit for the downtime. Absent if it changed during the copy. */
  readonly maxDowntimeMs?: number;
  /** True if the VM is still on the target of this move, as far as Trunkline knows. */
  readonly isLatest?: boolean;
  readonly copy?: CopyTrace;
  /** All memory of the VM, used or not. */
  readonly memoryMiB?: number;
  /** Default 1. */
  readonly connections?: number | undefined;
  /** The relay compresses only as far as it can keep the link busy, so its rate is that of the path. */
  readonly isRelayed?: boolean;
  /** Mean number of moves on the same link, including this one. Default 1. */
  readonly sharedBy?: number;
}

export interface Pace {
  /** Time from the first call until data is sent. In this time, the target's QEMU starts. */
  readonly prepareMs: number;
  /** Duration of the guest's pause, without the time for sending its last pages. */
  readonly stopMs: number;
  /** Time from the guest's resume until both hosts have completed the move. */
  readonly closeMs: number;
  /** Rate of the copy if no limit is set. */
  readonly rateBps: number;
  /** Highest rate of one connection, which one thread of QEMU feeds. */
  readonly connectionBps: number;
  /** Rate while the guest is paused. The rate limit does not apply then. */
  readonly stoppedBps: number;
  readonly boundShare: number;
  /** Number of finished moves from which the durations and the rate were learned. 0: the values are assumptions. */
  readonly moves: number;
  readonly unboundMoves: number;
}

/**
 * Measured with libvirt 9.0 and QEMU 7.2: the start of the target's QEMU takes 0.3 to 1.5 s. The pause takes about
 * 100 ms, mostly for libvirt's own calls.
 */
export const assumedPace: Pace = {
  prepareMs: 800,
  stopMs: 100,
  closeMs: 200,
  rateBps: 1e9,
  connectionBps: 10e9,
  stoppedBps: 1e9,
  boundShare: 1,
  moves: 0,
  unboundMoves: 0,
};

export function paceOf(moves: readonly FinishedMove[]): Pace {
  if (moves.length === 0) return assumedPace;
  const rates = moves.flatMap(rateOf);
  // A rate below its limit shows how fast the path is. A rate at its limit shows how exactly the limit is kept.
  // A copy that QEMU compressed may have waited for processors, so it shows only that the path is at least this fast.
  const uncompressed = moves
    .filter(({ copy, isRelayed = false }) => isRelayed || copy?.compressedBytes === undefined)
    .flatMap(rateOf);
  const unbound = uncompressed.flatMap(({ bps, lowestBps, sharedBy }) =>
    bps < lowestBps * reachedShare ? [bps * sharedBy] : [],
  );
  const bound = rates.flatMap(({ bps, boundBps, wasRaised }) =>
    !wasRaised && bps >= boundBps * reachedShare ? [bps / boundBps] : [],
  );
  const rateBps = median(unbound) ?? assumedPace.rateBps;
  const stop = stopsOf(moves, Math.max(rateBps, ...rates.map(({ bps }) => bps)));
  return {
    prepareMs: median(moves.flatMap(({ phases }) => phases["preparing"] ?? [])) ?? assumedPace.prepareMs,
    ...stop,
    closeMs:
      median(moves.flatMap(({ phases, downtimeMs }) => closing(phases["switching"], downtimeMs))) ??
      assumedPace.closeMs,
    rateBps: Math.max(rateBps, ...rates.map(({ bps }) => bps)),
    connectionBps: Math.max(
      assumedPace.connectionBps,
      ...moves.flatMap((move) => rateOf(move).map(({ bps }) => bps / (move.connections ?? 1))),
    ),
    boundShare: median(bound) ?? 1,
    moves: moves.length,
    unboundMoves: unbound.length,
  };
}

/**
 * Splits the measured pauses into a constant and the time for the last pages. The pre-copy model estimates the size
 * of these pages. Of several typical link rates, the one with the most stable constant is chosen.
 */
function stopsOf(moves: readonly FinishedMove[], rateBps: number): Pick<Pace, "stopMs" | "stoppedBps"> {
  const stops = moves.flatMap((move) => {
    const leftBytes = leftOf(move);
    return leftBytes === undefined ? [] : [{ leftBytes, downtimeMs: move.downtimeMs }];
  });
  const fits = stoppedRatesBps.map((bps) => {
    const rest = stops.map(({ leftBytes, downtimeMs }) => downtimeMs - (leftBytes * bitsPerByte * msPerS) / bps);
    const stopMs = Math.max(0, median(rest) ?? 0);
    return { stopMs, stoppedBps: bps, off: median(rest.map((value) => Math.abs(value - stopMs))) ?? 0 };
  });
  const [best] = fits.toSorted((a, b) => a.off - b.off || b.stoppedBps - a.stoppedBps);
  if (best === undefined || stops.length < stopsNeeded) {
    const downtimes = moves.map(({ downtimeMs }) => downtimeMs);
    return { stopMs: lowerQuartile(downtimes) ?? assumedPace.stopMs, stoppedBps: rateBps };
  }
  return { stopMs: best.stopMs, stoppedBps: best.stoppedBps };
}

function leftOf({ copy, maxRateBps, maxDowntimeMs }: FinishedMove): number | undefined {
  if (copy === undefined || maxDowntimeMs === undefined || copy.firstRoundMs < shortestMs) return undefined;
  const bytesPerMs = Math.min(
    copy.firstRoundBytes / copy.firstRoundMs,
    (maxRateBps ?? Infinity) / bitsPerByte / msPerS,
  );
  const run = runPreCopy({
    memoryBytes: copy.firstRoundBytes,
    dirty: dirtyCurve(copy.dirtied),
    bytesPerMs,
    stoppedBytesPerMs: 1,
    maxDowntimeMs,
  });
  // The model sends one byte per millisecond during the pause, so the duration of the pause equals the number of bytes.
  return run.converges ? run.stoppedMs : undefined;
}

interface ReachedRate {
  readonly bps: number;
  /** The limit at the start of the copy. */
  readonly boundBps: number;
  readonly lowestBps: number;
  readonly wasRaised: boolean;
  readonly sharedBy: number;
}

/** The limit of a running copy follows other traffic, other migrations and the administrator. */
export const lowestLimitOf = ({ copy, maxRateBps = Infinity }: FinishedMove): number =>
  Math.min(maxRateBps, copy?.lowestLimitBps ?? Infinity);

/** Uses only the first round, because it sends each page once and does not pause the guest. */
function rateOf(move: FinishedMove): readonly ReachedRate[] {
  const { copy, maxRateBps = Infinity } = move;
  if (
    copy === undefined ||
    copy.firstRoundMs < shortestMs ||
    copy.firstRoundBytes < fewestBytes ||
    wasMostlyEmpty(move)
  )
    return [];
  const bps = ((copy.compressedBytes ?? copy.firstRoundBytes) * bitsPerByte * msPerS) / copy.firstRoundMs;
  const wasRaised = (copy.highestLimitBps ?? 0) * reachedShare > maxRateBps;
  return [{ bps, boundBps: maxRateBps, lowestBps: lowestLimitOf(move), wasRaised, sharedBy: move.sharedBy ?? 1 }];
}

/** Time in which QEMU finds that the unused memory of a VM is empty. */
export const scanMs = (memoryMiB: number, usedBytes: number): number =>
  Math.max(0, memoryMiB * 2 ** 20 - usedBytes) / scannedBytesPerMs;

/** True if empty pages may have taken much of the first round, which then does not show the rate of the path. */
export function wasMostlyEmpty({ copy, memoryMiB = 0 }: FinishedMove): boolean {
  if (copy === undefined) return false;
  const { firstRoundBytes, firstRoundMs } = copy;
  return (
    firstRoundBytes < memoryMiB * 2 ** 20 * leastUsedShare || scanMs(memoryMiB, firstRoundBytes) > firstRoundMs / 2
  );
}

const closing = (switchingMs: number | undefined, downtimeMs: number): readonly number[] =>
  switchingMs === undefined ? [] : [Math.max(0, switchingMs - downtimeMs)];

export const median = (values: readonly number[]): number | undefined => quantile(values, 0.5);
const lowerQuartile = (values: readonly number[]): number | undefined => quantile(values, 0.25);

function quantile(values: readonly number[], share: number): number | undefined {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.floor((sorted.length - 1) * share)];
}

/** Typical link rates from 100 Mbit/s to 40 Gbit/s, in steps of 25 %. */
const stoppedRatesBps = Array.from({ length: 28 }, (_, step) => 100e6 * 1.25 ** step);
const stopsNeeded = 4;
const reachedShare = 0.9;
const shortestMs = 500;
/** A round with less data spends its time on scanning empty pages, so it does not show the rate of the path. */
const fewestBytes = 8 * 2 ** 20;
/** An empty page is sent as 9 bytes. Below this share of used memory, these are over a tenth of the round. */
const leastUsedShare = 0.02;
/** Assumed for an idle host. QEMU 7.2 scanned 64 GiB at 0.85 GB/s on two busy cores. */
const scannedBytesPerMs = 2e6;
const bitsPerByte = 8;
const msPerS = 1000;
