/**
 * Predicts the duration of a move, the downtime of its guest, and the amount of data, before the move starts.
 *
 * The model of QEMU's pre-copy (pre-copy.ts) needs the size of the memory, the writes of the guest, the rate of the
 * path, and the costs of starting and stopping. Each of them is measured, learned from finished moves, or assumed, as
 * `basis` says. The ranges show the results if all inputs are wrong in the same direction.
 */
import type { AutoConverge, ConvergenceVerdict, DirtySample, Prediction, RateLimit } from "@trunkline/model";
import { assert, countText } from "@trunkline/model";
import { limits } from "../limits.ts";
import { dirtiedWithin, dirtyCurve, scaledCurve, withPulse } from "./dirty-curve.ts";
import type { DirtyCurve } from "./dirty-curve.ts";
import { firstDowntimeMs } from "./downtime-ladder.ts";
import { assumedPace, scanMs } from "./pace.ts";
import type { FinishedMove, Pace } from "./pace.ts";
import { runPostCopy, runPreCopy } from "./pre-copy.ts";
import type { PreCopyRun } from "./pre-copy.ts";

export interface PredictionInput {
  readonly memoryInUseBytes: number | undefined;
  /** The resident size then does not show how much memory the guest has filled. */
  readonly hasHugePages?: boolean;
  readonly memoryMiB: number;
  /** Absent: the dirty rate was not measured. */
  readonly dirtied?: readonly DirtySample[];
  readonly history: readonly FinishedMove[];
  /** Absent: `assumedPace`. */
  readonly pace?: Pace;
  readonly rateBps: number | undefined;
  /** The rate that the running copy has reached. It overrules the cards and earlier migrations. */
  readonly testedBps?: number | undefined;
  /** True if `rateBps` is the capacity that the links have left for this move. */
  readonly isShare?: boolean;
  /** Maximum rate of one TCP connection: its window per round trip. */
  readonly windowBps?: number;
  /**
   * Round-trip time between the hosts. It is added to the downtime, unless the durations of finished moves already
   * include it.
   */
  readonly roundTripMs?: number;
  /** Default 1. */
  readonly connections?: number;
  /** Absent: the memory is not compressed. */
  readonly compression?: Compression | undefined;
  /** The most that the relay's processes can carry without compression. Absent: there is no relay. */
  readonly relayBps?: number | undefined;
  readonly disks?: CopiedDisks;
  readonly maxDowntimeMs: number;
  readonly downtimeRises?: boolean;
  readonly autoConverge?: AutoConverge;
  /** True for QEMU 10.0 and later, which also raises the throttle within long rounds. */
  readonly checksWithinRounds?: boolean;
  readonly postCopy?: boolean;
}

export interface Compression {
  readonly ratio: number;
  readonly source: "measured" | "as in its last migration" | "assumed";
  /** Memory that the threads of the source can compress. */
  readonly bps: number;
  /** Set for a relay, which also compresses disks. `bufferMs`: the most that its buffers add to the downtime. */
  readonly relay?: { readonly bufferMs: number; readonly diskRatio: number };
}

export interface CopiedDisks {
  /** Default 1. */
  readonly count?: number;
  /** Total size of the copied disks in the guest, and the part that holds data. Only this part is sent. */
  readonly capacityBytes: number;
  readonly allocatedBytes: number;
  /** The disks are copied at the same time, each with its own rate limit, so the largest disk decides. */
  readonly largestBytes: number;
  readonly boundBps?: number;
}

export function predict(input: PredictionInput): Prediction {
  assert(input.rateBps === undefined || input.rateBps > 0, "the transfer rate must be above zero");
  const pace = input.pace ?? assumedPace;
  const memory = memoryOf(input);
  const dirty = dirtyOf(input);
  const rate = rateOf(pace, input);
  const fixed = pace.moves > 0 ? uncertainty.learnedCosts : uncertainty.assumedCosts;
  const outcome = (off: -1 | 0 | 1): Outcome => {
    const memoryBytes = Math.min(memory.bytes * (1 + off * memory.doubt), input.memoryMiB * bytesPerMiB);
    const first = firstRoundOf(memoryBytes, input.compression, rate.bps, off);
    const copy = (input.postCopy === true ? runPostCopy : runPreCopy)({
      memoryBytes: first.timedBytes,
      usedBytes: memoryBytes,
      dirty: scaledCurve(dirty.curve, 1 + off * dirty.doubt),
      bytesPerMs: bytesPerMs(rate.bps * (1 - off * rate.doubt)),
      stoppedBytesPerMs: bytesPerMs(Math.max(pace.stoppedBps, rate.bps) * (1 - off * uncertainty.stoppedRate)),
      maxDowntimeMs: input.maxDowntimeMs,
      downtimeRises: input.downtimeRises === true,
      firstDowntimeMs: firstDowntimeMs(input.roundTripMs),
      autoConverge: input.autoConverge,
      checksWithinRounds: input.checksWithinRounds,
      cpuShare: cpuShareOf(input),
    });
    // The first round lasts at least as long as the scan of the empty pages.
    const waitMs = Math.max(0, scanMs(input.memoryMiB, memory.bytes) - first.timedBytes / bytesPerMs(rate.bps));
    const run = {
      ...copy,
      copyMs: copy.copyMs + waitMs * uncertainty.scan ** off,
      // The buffers are empty at best, and full at worst.
      stoppedMs: copy.stoppedMs + ((input.compression?.relay?.bufferMs ?? 0) * (1 + off)) / 2,
      bytes: copy.bytes - (first.timedBytes - first.sentBytes),
    };
    const farMs = pace.moves > 0 ? 0 : (input.roundTripMs ?? 0);
    return outcomeOf(withDisks(run, input, rate.bps * (1 - off * rate.doubt), off), pace, 1 + off * fixed, farMs);
  };
  const [good, likely, bad] = [outcome(-1), outcome(0), outcome(1)];
  const range = (pick: (one: Outcome) => number): { low: number; high: number } => ({
    low: Math.round(Math.min(pick(good), pick(likely))),
    high: Math.round(Math.max(pick(bad), pick(likely))),
  });
  const durations = range(({ totalMs }) => totalMs);
  const slowMs = bad.totalMs + bad.run.copyMs * (rate.bps / (rate.slowBps ?? rate.bps) - 1);
  return {
    totalMs: Math.round(likely.totalMs),
    downtimeMs: Math.round(likely.downtimeMs),
    bytes: Math.round(likely.run.bytes),
    rounds: likely.run.rounds,
    converges: likely.run.converges,
    basis: [memory.basis, ...compressionBasis(input, rate.bps), dirty.basis, rate.basis, costsBasis(pace)].join("; "),
    ranges: {
      totalMs: { ...durations, high: Math.round(Math.max(durations.high, slowMs)) },
      downtimeMs: range(({ downtimeMs }) => downtimeMs),
      bytes: range(({ run }) => run.bytes),
    },
    verdict: verdictOf(good.run.converges, bad.run.converges),
    limitedBy: rate.limitedBy,
  };
}

/**
 * Applies compression to the first round only: QEMU compares the uncompressed rest with the rate of the link when it
 * decides to pause the guest. `timedBytes` would take as long on the link as the round, which may wait for processors.
 */
function firstRoundOf(
  memoryBytes: number,
  compression: PredictionInput["compression"],
  rateBps: number,
  off: -1 | 0 | 1,
): { readonly sentBytes: number; readonly timedBytes: number } {
  if (compression === undefined) return { sentBytes: memoryBytes, timedBytes: memoryBytes };
  const factor = (compression.source === "assumed" ? uncertainty.assumedRatio : uncertainty.learnedRatio) ** off;
  const sentBytes = memoryBytes / Math.max(1, compression.ratio / factor);
  const timedBytes = Math.max(sentBytes, (memoryBytes * rateBps * factor) / compression.bps);
  // The relay compresses less instead of leaving the link idle.
  const filled = Math.min(memoryBytes, timedBytes);
  return compression.relay === undefined ? { sentBytes, timedBytes } : { sentBytes: filled, timedBytes: filled };
}

function compressionBasis({ compression }: PredictionInput, rateBps: number): readonly string[] {
  if (compression === undefined) return [];
  const { sentBytes: share } = firstRoundOf(1, compression, rateBps, 0);
  if (share <= 1 / compression.ratio) return [`compressed to ${Math.round(100 * share)} % (${compression.source})`];
  return share === 1 ? [] : [`compressed to ${Math.round(100 * share)} %, as far as the processors allow`];
}

interface Outcome {
  readonly run: PreCopyRun;
  readonly totalMs: number;
  readonly downtimeMs: number;
}

function outcomeOf(run: PreCopyRun, pace: Pace, cost: number, farMs: number): Outcome {
  const downtimeMs = pace.stopMs * cost + run.stoppedMs + farMs;
  return { run, downtimeMs, totalMs: pace.prepareMs * cost + run.copyMs + downtimeMs + pace.closeMs * cost };
}

/**
 * Adds the disks, which are copied before the memory. QEMU does not send empty parts, but writes zeros on the target.
 * With QEMU's own rate limit, empty parts take as long as full ones (QEMU 7.2).
 */
function withDisks(
  run: PreCopyRun,
  { disks, compression }: PredictionInput,
  rateBps: number,
  off: keyof typeof zeroBytesPerMs,
): PreCopyRun {
  if (disks === undefined) return run;
  const { capacityBytes, allocatedBytes, largestBytes, boundBps } = disks;
  const emptyBytes = Math.max(0, capacityBytes - allocatedBytes);
  const relayed =
    compression?.relay && ({ ratio: compression.relay.diskRatio, source: "assumed", bps: compression.bps } as const);
  const { sentBytes, timedBytes } = firstRoundOf(allocatedBytes, relayed, rateBps, off);
  const unboundMs = timedBytes / bytesPerMs(rateBps) + emptyBytes / zeroBytesPerMs[off];
  const diskMs =
    boundBps === undefined || relayed !== undefined
      ? unboundMs
      : Math.max(unboundMs, largestBytes / bytesPerMs(boundBps));
  return { ...run, copyMs: run.copyMs + diskMs, bytes: run.bytes + sentBytes };
}

/**
 * Rate at which QEMU writes zeros over the network, for good, likely and bad inputs. 250 MB/s were measured on two
 * busy cores.
 */
const zeroBytesPerMs = { [-1]: 4e6, [0]: 1e6, [1]: 200_000 } as const;

const verdictOf = (inGood: boolean, inBad: boolean): ConvergenceVerdict =>
  inBad ? "converges" : inGood ? "uncertain" : "does-not-converge";

interface Known {
  readonly doubt: number;
  readonly basis: string;
}

function memoryOf(input: PredictionInput): Known & { readonly bytes: number } {
  const { history, memoryMiB, hasHugePages = false } = input;
  const memoryInUseBytes = hasHugePages ? undefined : input.memoryInUseBytes;
  const [last] = history;
  const total = memoryMiB * bytesPerMiB;
  if (last?.copy !== undefined) {
    // While the VM stays in the same QEMU process, growth of this process is memory that the guest has filled. After
    // another start or move, the sizes are not comparable.
    const { firstRoundBytes, memoryInUseBytes: arrivedBytes } = last.copy;
    const isKnown = last.isLatest === true && memoryInUseBytes !== undefined && arrivedBytes !== undefined;
    const grown = isKnown ? Math.max(0, memoryInUseBytes - arrivedBytes) : 0;
    const bytes = Math.min(total, firstRoundBytes + grown);
    const uncertain = isKnown ? uncertainty.learnedMemory : uncertainty.residentMemory;
    return { bytes, doubt: uncertain, basis: `${mib(bytes)} MiB of memory, as in its last migration` };
  }
  if (memoryInUseBytes !== undefined)
    return {
      bytes: memoryInUseBytes,
      doubt: uncertainty.residentMemory,
      basis: `${mib(memoryInUseBytes)} MiB resident`,
    };
  return { bytes: total, doubt: uncertainty.allMemory, basis: `all ${memoryMiB} MiB of its memory` };
}

function dirtyOf({ dirtied = [], history }: PredictionInput): Known & { readonly curve: DirtyCurve } {
  const learned = history.slice(0, learnedMoves).flatMap(({ copy }) => copy?.dirtied ?? []);
  const isMeasured = dirtied.length > 0;
  const samples = isMeasured ? dirtied : learned;
  if (samples.length === 0) {
    const bytes = assumedDirtyBytesPerS;
    const basis = `${mib(bytes)} MiB/s changed (assumed)`;
    return { curve: dirtyCurve([{ overMs: 1000, bytes }]), doubt: uncertainty.assumedDirtyRate, basis };
  }
  const curve = dirtyCurve(samples);
  return {
    curve: withPulse(curve),
    doubt: uncertainty.seenDirtyRate,
    basis: `${(dirtiedWithin(curve, 1000) / bytesPerMiB).toFixed(1)} MiB/s changed (${isMeasured ? "measured" : "learned from earlier migrations"})`,
  };
}

/** A guest without measurements counts as busy, so that throttling slows it down from the first step. */
export function cpuShareOf({ dirtied = [] }: PredictionInput): number {
  const shares = dirtied.flatMap(({ cpuShare }) => (cpuShare === undefined ? [] : [cpuShare]));
  if (shares.length === 0) return 1;
  const mean = shares.reduce((sum, share) => sum + share, 0) / shares.length;
  return Math.min(1, Math.max(leastCpuShare, mean));
}

interface KnownRate extends Known {
  readonly bps: number;
  readonly limitedBy?: RateLimit;
  /** Rate of a single earlier copy that was slower. It only widens the range of the duration. */
  readonly slowBps?: number | undefined;
}

/**
 * Number of connections that use the full rate of the path, because each has a window of its own. Limited so that
 * QEMU can keep its rate limit.
 */
export function connectionsNeeded(input: PredictionInput): number {
  const { windowBps = Infinity, pace = assumedPace } = input;
  const needed = Math.ceil(rateWithin(pace, input).bps / windowBps);
  return Math.max(1, Math.min(needed, connectionsWithinRate(input)));
}

/** Most connections with which QEMU can keep its rate limit. */
export const connectionsWithinRate = ({ rateBps = Infinity }: PredictionInput): number =>
  Math.max(1, Math.min(limits.connections, Math.floor(rateBps / leastPacketsBps) - 1));

/** Returns the rate of the path if it is configured or measured. */
export function knownRateBps(input: PredictionInput): number | undefined {
  const { bps, limitedBy } = rateWithin(input.pace ?? assumedPace, input);
  return limitedBy === undefined ? undefined : bps;
}

function rateOf(pace: Pace, input: PredictionInput): KnownRate {
  const rate = withinRelay(withinThreads(rateWithin(pace, input), pace, input), pace, input);
  const windowBps = (input.windowBps ?? Infinity) * (input.connections ?? 1);
  if (windowBps >= rate.bps) return rate;
  const basis = `${mbit(windowBps)} Mbit/s, the limit of ${countText(input.connections ?? 1, "TCP window")} per round trip`;
  return { bps: windowBps, doubt: uncertainty.window, basis, limitedBy: "window" };
}

function withinThreads(rate: KnownRate, { connectionBps }: Pace, { connections = 1 }: PredictionInput): KnownRate {
  const bps = connectionBps * connections;
  // A rate limit is not kept exactly, so a link of the same speed stays the limit.
  if (bps * (1 + uncertainty.givenBound) >= rate.bps) return rate;
  const basis = `${mbit(bps)} Mbit/s, as much as QEMU sends over ${countText(connections, "connection")}`;
  return { ...rate, bps, doubt: uncertainty.connection, basis, limitedBy: "way" };
}

function withinRelay(rate: KnownRate, pace: Pace, { relayBps = Infinity, testedBps }: PredictionInput): KnownRate {
  const isMeasured = testedBps !== undefined || (rate.limitedBy === "way" && pace.unboundMoves > 0);
  if (rate.bps < relayBps * (isMeasured ? 1 - uncertainty.connection : 1)) return rate;
  const basis = `${mbit(isMeasured ? rate.bps : relayBps)} Mbit/s, as much as the hosts' processors can relay`;
  return {
    ...rate,
    ...(!isMeasured && { bps: relayBps, doubt: uncertainty.connection }),
    basis,
    limitedBy: "processors",
  };
}

function rateWithin(pace: Pace, { rateBps: boundBps, isShare = false, testedBps }: PredictionInput): KnownRate {
  if (testedBps !== undefined && testedBps < (boundBps ?? Infinity) * pace.boundShare) {
    const basis = `${mbit(testedBps)} Mbit/s (measured)`;
    return { bps: testedBps, doubt: uncertainty.learnedRate, basis, limitedBy: "way" };
  }
  // One slow copy may have met congestion, so only a second one overrules a known capacity.
  const isLearned = testedBps === undefined && pace.unboundMoves > (boundBps === undefined ? 0 : 1);
  const bound = boundBps === undefined ? Number.POSITIVE_INFINITY : boundBps * pace.boundShare;
  if (bound <= pace.rateBps || (!isLearned && boundBps !== undefined))
    return {
      bps: bound,
      slowBps: pace.unboundMoves > 0 && pace.rateBps < bound ? pace.rateBps : undefined,
      doubt: pace.moves > 0 ? uncertainty.learnedBound : uncertainty.givenBound,
      basis: `${mbit(boundBps ?? 0)} Mbit/s ${isShare ? "available on the links" : "as the limit of the slowest link or of the migration"}`,
      limitedBy: isShare ? "share" : "bound",
    };
  if (!isLearned)
    return { bps: pace.rateBps, doubt: uncertainty.assumedRate, basis: `${mbit(pace.rateBps)} Mbit/s (assumed)` };
  const basis = `${mbit(pace.rateBps)} Mbit/s, as in earlier migrations`;
  return { bps: pace.rateBps, doubt: uncertainty.learnedRate, basis, limitedBy: "way" };
}

const costsBasis = ({ moves }: Pace): string =>
  moves === 0
    ? "assumed time for start and switchover"
    : `time for start and switchover from ${countText(moves, "earlier migration")} between these hosts`;

/**
 * With several connections, QEMU 10.0 cannot keep a rate limit below this value times the number of connections plus
 * one. It sent 15 MiB/s over two connections and 24 MiB/s over four, whatever the limit was. The value is a packet of
 * 128 pages in each tenth of a second. QEMU 7.2 keeps the limit.
 */
const leastPacketsBps = 5 * 8 * 1024 * 1024;
const assumedDirtyBytesPerS = 8 * 1024 * 1024;
const leastCpuShare = 0.01;
/** Guests change their habits, so only the latest moves count. */
const learnedMoves = 3;

/**
 * Relative uncertainty of each input. With these values, 84 % of the durations in bench/prediction were in their
 * ranges.
 */
const uncertainty = {
  learnedMemory: 0.05,
  residentMemory: 0.25,
  allMemory: 0.6,
  seenDirtyRate: 0.25,
  assumedDirtyRate: 1,
  learnedBound: 0.03,
  givenBound: 0.08,
  learnedRate: 0.15,
  assumedRate: 0.6,
  window: 0.3,
  connection: 0.4,
  /** These three are factors in both directions. */
  scan: 2.5,
  learnedRatio: 1.1,
  assumedRatio: 2,
  stoppedRate: 0.5,
  learnedCosts: 0.3,
  assumedCosts: 0.6,
} as const;

const bytesPerMiB = 1024 * 1024;
const bytesPerMs = (bps: number): number => bps / 8 / 1000;
const mbit = (bps: number): number => Math.round(bps / 1e6);
const mib = (bytes: number): number => Math.round(bytes / bytesPerMiB);
