/** Learns from finished migrations how well a VM's memory compresses, and how fast hosts send. */
import { assumedPace, lowestLimitOf, median, wasMostlyEmpty } from "./pace.ts";
import type { FinishedMove } from "./pace.ts";
import type { Compression } from "./predict.ts";

/** In smaller copies, the start of the threads and the guest's kernel decide the result. */
const leastBytes = 64 * 1024 * 1024;
const leastMs = 500;

/** Programs, texts and databases compress by 2.5 to 3.5 with zstd at level 1 (bench transfer). */
const assumedRatio = 2;
/** No processor is this slow, so a slower connection was limited by the network. */
const leastConnectionBps = 1e9;
/** A smaller gain is within the scatter of the measurements. */
export const leastGain = 1.15;
const saturatedShare = 0.8;

interface FirstRound {
  readonly memoryBps: number;
  readonly wireBps: number;
  readonly connections: number;
  readonly boundBps: number;
  readonly isCompressed: boolean;
}

function firstRoundOf(move: FinishedMove): readonly FirstRound[] {
  const { copy, connections = 1 } = move;
  if (copy === undefined || copy.firstRoundBytes < leastBytes || copy.firstRoundMs < leastMs) return [];
  const { firstRoundBytes, firstRoundMs, compressedBytes } = copy;
  const bpsOf = (bytes: number): number => (bytes * 8 * 1000) / firstRoundMs;
  const rates = { memoryBps: bpsOf(firstRoundBytes), wireBps: bpsOf(compressedBytes ?? firstRoundBytes) };
  return [{ ...rates, connections, boundBps: lowestLimitOf(move), isCompressed: compressedBytes !== undefined }];
}

const timedRounds = (moves: readonly FinishedMove[]): readonly FirstRound[] =>
  moves.filter((move) => !wasMostlyEmpty(move)).flatMap(firstRoundOf);

/** @param history migrations of the VM, newest first. The newest counts, because the memory of a VM changes. */
export function compressionRatioOf(history: readonly FinishedMove[]): Pick<Compression, "ratio" | "source"> {
  const last = history.flatMap(firstRoundOf).find(({ isCompressed }) => isCompressed);
  return last === undefined
    ? { ratio: assumedRatio, source: "assumed" }
    : { ratio: Math.max(1, last.memoryBps / last.wireBps), source: "as in its last migration" };
}

/** True if the copy has shown that its path is no bottleneck for compression. */
export const wasFast = (move: FinishedMove): boolean =>
  firstRoundOf(move).some(({ wireBps, isCompressed }) => !isCompressed && wireBps >= leastConnectionBps);

/**
 * Returns the rate at which a processor limits one connection. Undefined if the network limits it earlier: the
 * connection was very slow, or several connections were no faster.
 */
export function oneConnectionOf(
  moves: readonly FinishedMove[],
): { readonly bps: number; readonly isLearned: boolean } | undefined {
  const unbounded = timedRounds(moves).filter(
    ({ isCompressed, wireBps, boundBps }) => !isCompressed && wireBps < boundBps * saturatedShare,
  );
  const [bps, parallelBps = Infinity] = [true, false].map((isSingle) =>
    median(unbounded.filter(({ connections }) => (connections === 1) === isSingle).map(({ wireBps }) => wireBps)),
  );
  if (bps === undefined) return { bps: assumedPace.connectionBps, isLearned: false };
  return bps < leastConnectionBps || parallelBps < bps * leastGain ? undefined : { bps, isLearned: true };
}
