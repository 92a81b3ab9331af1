/** Slows a disk copy down while it delays the guest's own writes to the disk. */

const limits = {
  /** Shorter flushes hardly delay a guest. */
  flushMs: 5,
  /** A copy may prolong the guest's flushes by this factor. */
  slowerRatio: 2.5,
  calmRatio: 0.6,
  /** 10 MB/s. */
  leastBps: 80e6,
  /** If flushes stay slow at this part of the full speed, other work delays them. */
  leastRatio: 0.6,
  /** A copy hardly advances if the guest writes more than this part of the copied data again. */
  outrunRatio: 0.7,
  outrunMs: 10_000,
  /** Long copies are observed for this part of their duration, so that a burst of writes does not discard them. */
  outrunShare: 0.25,
} as const;

export interface DiskCopySample {
  /** Mean duration of the guest's flushes since the last look. Undefined: there were none. */
  readonly flushMs: number | undefined;
  /** Mean duration before the copy. */
  readonly usualFlushMs: number | undefined;
  readonly copiedBps: number;
  /** Present limit of the copy. Undefined: none. */
  readonly limitBps: number | undefined;
  /** Limit that an operator requested. */
  readonly askedBps: number | undefined;
  readonly fullSpeedBps?: number | undefined;
}

/** Progress of a copy during a period. QEMU adds the data that the guest writes again to the total. */
export interface DiskCopyPeriod {
  readonly copiedBytes: number;
  readonly rewrittenBytes: number;
  readonly remainingBytes: number;
  /** Data that a new copy would have to copy. */
  readonly allocatedBytes: number;
}

/** Length of the next period for `isOutrun`. */
export const outrunPeriodMs = (elapsedMs: number): number => Math.max(limits.outrunMs, limits.outrunShare * elapsedMs);

/** True if a new copy with synchronous writes would end sooner than this one. */
export function isOutrun({ copiedBytes, rewrittenBytes, remainingBytes, allocatedBytes }: DiskCopyPeriod): boolean {
  if (copiedBytes <= 0 || rewrittenBytes <= limits.outrunRatio * copiedBytes) return false;
  return remainingBytes * copiedBytes >= allocatedBytes * (copiedBytes - rewrittenBytes);
}

/** Returns the next limit of the copy. Undefined: none. */
export function nextCopyRate(sample: DiskCopySample): number | undefined {
  const { flushMs, usualFlushMs = 0, copiedBps, limitBps } = sample;
  const mostBps = sample.askedBps ?? Infinity;
  const leastBps = Math.max(limits.leastBps, limits.leastRatio * (sample.fullSpeedBps ?? 0));
  const mostMs = Math.max(limits.flushMs, limits.slowerRatio * usualFlushMs);
  if (flushMs !== undefined && flushMs > mostMs) {
    const presentBps = Math.min(limitBps ?? Infinity, copiedBps);
    return Math.round(Math.min(mostBps, Math.max(leastBps, (presentBps * 2) / 3)));
  }
  const isCalm = flushMs === undefined || flushMs < mostMs * limits.calmRatio;
  const nextBps = Math.min(mostBps, (limitBps ?? Infinity) * (isCalm ? 1.25 : 1));
  return nextBps === Infinity ? undefined : Math.round(nextBps);
}
