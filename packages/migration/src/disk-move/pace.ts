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
  reserveMs: 2_000,
  reserveRatio: 0.3,
  /** The speed of a copy is known after two queries of its progress, so a shorter copy never slows down. */
  pacedMs: 3_000,
  /**
   * Such a copy is spread over this time instead, and has only one request in progress, because the guest's flushes
   * wait behind these requests. QEMU's default is 16 requests of 1 MiB.
   */
  spreadMs: 2_200,
  spreadBufferBytes: 2 ** 20,
  /** QEMU passes empty parts in steps of its buffer, which would take too long for larger disks. */
  spreadCapacityBytes: 32 * 2 ** 30,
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
  readonly scheduledBps?: number | undefined;
  readonly fullSpeedBps?: number | undefined;
}

export interface DiskCopySchedule {
  readonly predictedMs: number;
  /** Duration of this copy at full speed, according to its first second. */
  readonly fullSpeedMs: number;
  readonly elapsedMs: number;
  readonly remainingBytes: number;
}

/** A copy that is ahead of its prediction slows down, for the guests, but takes at most 2 s longer than necessary. */
export function scheduledRate({ predictedMs, fullSpeedMs, elapsedMs, remainingBytes }: DiskCopySchedule): number {
  const leftMs = Math.min(predictedMs, fullSpeedMs + limits.reserveMs) - elapsedMs;
  return leftMs <= 0 ? Infinity : Math.max(limits.leastBps, Math.round((8_000 * remainingBytes) / leftMs));
}

/** Copies are predicted to take this much longer than at full speed, so that most of them end in time. */
export const copyReserveMs = (fullSpeedMs: number): number =>
  fullSpeedMs < limits.pacedMs ? 0 : Math.min(limits.reserveMs, limits.reserveRatio * fullSpeedMs);

/** Time over which a copy is spread that would end before it can slow down. Undefined for other copies. */
export const spreadMsOf = (fullSpeedMs: number, capacityBytes: number): number | undefined =>
  fullSpeedMs < limits.pacedMs && capacityBytes <= limits.spreadCapacityBytes ? limits.spreadMs : undefined;

export const spreadBufferBytes = limits.spreadBufferBytes;

/** Rate at which a spread copy ends in time. A late one gets a tenth of a second for the rest. */
export const spreadRate = (remainingBytes: number, leftMs: number): number =>
  Math.max(limits.leastBps, Math.round((8_000 * remainingBytes) / Math.max(100, leftMs)));

/** The first second of a copy may be faster than the rest, which then shows in its duration. */
export const neededCopyMs = (copyMs: number, fullSpeedMs = copyMs): number =>
  Math.max(1, fullSpeedMs, copyMs - limits.reserveMs);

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
  const mostBps = Math.min(sample.askedBps ?? Infinity, sample.scheduledBps ?? Infinity);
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
