/** Learns from finished migrations how well a VM's memory compresses, and how fast hosts compress and send. */
import { assumedPace, lowestLimitOf, median, wasMostlyEmpty } from "./pace.ts";
import type { FinishedMove } from "./pace.ts";

/** In smaller copies, the start of the threads and the guest's kernel decide the result. */
const leastBytes = 64 * 1024 * 1024;
const leastMs = 500;

/**
 * Programs, texts and databases compress by 2.5 to 3.5 with zstd at level 1, and one thread handles about 150 MB/s
 * (bench transfer), or half of that if both hosts share two cores. The relay changes to faster levels if necessary.
 */
const assumed = { ratio: 2, threadBps: { zstd: 1.2e9, relay: 2.4e9 } } as const;
/** No processor is this slow, so a slower connection was limited by the network. */
export const leastConnectionBps = 1e9;
/** A smaller gain is within the scatter of the measurements. */
export const leastGain = 1.15;
const saturatedShare = 0.8;

interface FirstRound {
  readonly memoryBps: number;
  readonly wireBps: number;
  readonly connections: number;
  readonly sharedBy: number;
  readonly boundBps: number;
  readonly isCompressed: boolean;
}

function firstRoundOf(move: FinishedMove): readonly FirstRound[] {
  const { copy, connections = 1, sharedBy = 1 } = move;
  if (copy === undefined || copy.firstRoundBytes < leastBytes || copy.firstRoundMs < leastMs) return [];
  const { firstRoundBytes, firstRoundMs, compressedBytes } = copy;
  const bpsOf = (bytes: number): number => (bytes * 8 * 1000) / firstRoundMs;
  const rates = { memoryBps: bpsOf(firstRoundBytes), wireBps: bpsOf(compressedBytes ?? firstRoundBytes) };
  return [
    { ...rates, connections, sharedBy, boundBps: lowestLimitOf(move), isCompressed: compressedBytes !== undefined },
  ];
}

const timedRounds = (moves: readonly FinishedMove[]): readonly FirstRound[] =>
  moves.filter((move) => !wasMostlyEmpty(move)).flatMap(firstRoundOf);

/** @param history migrations of the VM, newest first. The newest counts, because the memory of a VM changes. */
export function compressionRatioOf(history: readonly FinishedMove[]): {
  readonly ratio: number;
  readonly isLearned: boolean;
} {
  const last = history.flatMap(firstRoundOf).find(({ isCompressed }) => isCompressed);
  return last === undefined
    ? { ratio: assumed.ratio, isLearned: false }
    : { ratio: Math.max(1, last.memoryBps / last.wireBps), isLearned: true };
}

/**
 * Returns the memory that one thread of a host compresses, in bits per second. A copy that filled its link shows only
 * that the host is at least this fast.
 */
export function compressionSpeedOf(
  moves: readonly FinishedMove[],
  linkBps: number,
  kind: "zstd" | "relay" = "zstd",
): number {
  const rounds = timedRounds(moves).filter(({ isCompressed }) => isCompressed);
  const speedOf = ({ memoryBps, connections }: FirstRound): number => memoryBps / connections;
  const isLimitedByHost = ({ wireBps, boundBps, sharedBy }: FirstRound): boolean =>
    wireBps < Math.min(boundBps, linkBps / sharedBy) * saturatedShare;
  const measured = median(rounds.filter(isLimitedByHost).map(speedOf)) ?? assumed.threadBps[kind];
  return Math.max(measured, ...rounds.filter((round) => !isLimitedByHost(round)).map(speedOf));
}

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
