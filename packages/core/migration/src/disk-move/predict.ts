/** Predicts the duration of a disk move from earlier ones between the same storage pools. */
import { isOlder } from "@trunkline/model";
import type { DiskMovePlan, DiskMovePrediction, DiskMoveReport, Version } from "@trunkline/model";

/** Copy rate without earlier disk moves: 200 MiB/s, as for one hard disk. */
export const usualDiskBytesPerS = 200 * 2 ** 20;

const usual = {
  pauseMs: 200,
  /** Time for checks, the new image and the switch. */
  restMs: 2_000,
  moves: 5,
  /**
   * Minimum size of a copy from which predictions learn. Smaller copies take about as long as an empty one, so they do
   * not show the speed of the storage.
   */
  leastBytes: 256 * 2 ** 20,
} as const;

/**
 * From this version on, QEMU skips the empty parts of a disk, so a rate limit counts only the data. Source: QEMU's
 * tests/qemu-iotests/tests/mirror-sparse.
 */
const firstSkipping: Version = { major: 10, minor: 1, patch: 0 };

export interface DiskMoveForecast {
  readonly plan: DiskMovePlan;
  readonly maxRateBps?: number | undefined;
  readonly qemu?: Version | undefined;
  /** Newest first. */
  readonly history: readonly FinishedDiskMove[];
}

export interface FinishedDiskMove extends Pick<DiskMoveReport, "from" | "to" | "measured"> {
  readonly predicted?: DiskMovePrediction | null;
  readonly plan: DiskMovePlan;
  readonly maxRateBps?: number | undefined;
}

export function predictDiskMove({ plan, maxRateBps, qemu, history }: DiskMoveForecast): DiskMovePrediction {
  const { allocatedBytes: bytes, capacityBytes, from, to, offline } = plan;
  const unlimited = history.filter((move) => move.maxRateBps === undefined);
  const same = unlimited.filter((move) => move.from.pool === from.pool && move.to.pool === to.pool);
  const earlier = (same.length > 0 ? same : unlimited).flatMap(speedOf);
  const known = earlier.slice(0, usual.moves);
  const speed = medianOf(known.map(({ bytesPerS }) => bytesPerS)) ?? usualDiskBytesPerS;
  const restMs = medianOf(known.map((move) => move.restMs)) ?? usual.restMs;
  const skipsHoles = offline !== undefined || (qemu !== undefined && !isOlder(qemu, firstSkipping));
  const countedBytes = skipsHoles ? bytes : capacityBytes;
  const limitedMs = maxRateBps === undefined ? 0 : (8_000 * countedBytes) / maxRateBps;
  const copyMsAt = (bytesPerS: number): number => Math.max((1_000 * bytes) / bytesPerS, limitedMs);
  const durationAt = (bytesPerS: number): number => Math.round(restMs + copyMsAt(bytesPerS));
  // Without a measurement between these pools, the storage may be several times faster or slower.
  const errorFactor = same.length > 1 ? 1.2 : same.length === 1 ? 1.5 : 4;
  const isLimited = limitedMs > (1_000 * bytes) / speed;
  const basis = `${known.length} disk moves ${same.length > 0 ? "between these storage pools" : "on this host"}`;
  return {
    totalMs: durationAt(speed),
    range: { low: durationAt(speed * errorFactor), high: durationAt(speed / errorFactor) },
    ...(known.length === 0 ? {} : { copyMs: Math.round(copyMsAt(speed)) }),
    pauseMs:
      offline === undefined
        ? (medianOf(history.flatMap(({ measured }) => measured?.pauseMs ?? [])) ?? usual.pauseMs)
        : 0,
    bytes,
    limitedBy: isLimited ? "the requested rate" : slowerPool(plan, unlimited),
    basis: known.length === 0 ? "no earlier disk moves" : basis,
  };
}

interface Speed {
  readonly bytesPerS: number;
  readonly restMs: number;
}

function speedOf({ plan, measured, predicted }: FinishedDiskMove): readonly Speed[] {
  const { copyMs = 0, moveMs = 0 } = measured ?? {};
  if (copyMs <= 0 || plan.allocatedBytes < usual.leastBytes || plan.synchronousWrites === true) return [];
  // The duration of a spread copy does not show the speed of the storage.
  if (predicted?.spreadMs !== undefined) return [];
  return [{ bytesPerS: (1_000 * plan.allocatedBytes) / copyMs, restMs: Math.max(0, moveMs - copyMs) }];
}

/** The pool whose fastest copy was slower. Without measurements, writing usually takes longer than reading. */
function slowerPool({ from, to }: DiskMovePlan, history: readonly FinishedDiskMove[]): string {
  const fastest = (pool: string | null): number =>
    Math.max(
      0,
      ...history
        .filter((move) => move.from.pool === pool || move.to.pool === pool)
        .flatMap((move) => speedOf(move).map(({ bytesPerS }) => bytesPerS)),
    );
  const [source, target] = [fastest(from.pool), fastest(to.pool)];
  const slower = source > 0 && source < target ? from : to;
  return slower.pool ?? slower.path;
}

function medianOf(values: readonly number[]): number | undefined {
  const sorted = values.toSorted((one, other) => one - other);
  const [low, high] = [Math.floor, Math.ceil].map((round) => sorted[round((sorted.length - 1) / 2)]);
  return low === undefined || high === undefined ? undefined : (low + high) / 2;
}
