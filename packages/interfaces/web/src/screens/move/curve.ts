import type { CopyPoint, Prediction } from "@trunkline/model";

export interface RemainingCurve {
  /** Milliseconds since the copy started. */
  readonly atMs: readonly number[];
  readonly remainingBytes: readonly (number | null)[];
  /** Range between the fastest and the slowest predicted copy. undefined: no prediction. */
  readonly band: { readonly upper: readonly number[]; readonly lower: readonly number[] } | undefined;
}

export function remainingCurve(points: readonly CopyPoint[], predicted: Prediction | null): RemainingCurve {
  const range = predicted?.ranges?.totalMs;
  const ends = range === undefined ? [] : [0, range.low, range.high];
  // QEMU reports no remaining memory until the copy begins.
  const begun = points.filter((point) => point.memoryRemainingBytes > 0 || point.memorySentBytes > 0);
  const remaining = new Map(begun.map((point) => [point.elapsedMs, point.memoryRemainingBytes]));
  const atMs = [...new Set([...remaining.keys(), ...ends])].toSorted((one, other) => one - other);
  const startBytes = Math.max(0, ...remaining.values());
  const towards = (endMs: number) => atMs.map((ms) => startBytes * Math.max(0, 1 - ms / endMs));
  return {
    atMs,
    remainingBytes: atMs.map((ms) => remaining.get(ms) ?? null),
    band:
      range === undefined || startBytes === 0 ? undefined : { upper: towards(range.high), lower: towards(range.low) },
  };
}

export interface Rates {
  readonly atMs: readonly number[];
  readonly sentBps: readonly (number | null)[];
  readonly dirtyBps: readonly (number | null)[];
}

/** Calculates mean rates between two samples, because the current rate that the hypervisor reports fluctuates. */
export function ratesOf(points: readonly CopyPoint[]): Rates {
  return {
    atMs: points.map(({ elapsedMs }) => elapsedMs),
    sentBps: points.map(({ elapsedMs, memorySentBytes }, at) => {
      const before = points[at - 1];
      if (before === undefined || elapsedMs <= before.elapsedMs) return null;
      return (
        (Math.max(0, memorySentBytes - before.memorySentBytes) * bitsPerByte * msPerS) / (elapsedMs - before.elapsedMs)
      );
    }),
    dirtyBps: points.map(({ dirtyRateBps }) => dirtyRateBps ?? null),
  };
}

const bitsPerByte = 8;
const msPerS = 1000;
