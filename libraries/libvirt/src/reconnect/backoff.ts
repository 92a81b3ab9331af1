/**
 * Delay before the next connection attempt. It doubles up to a maximum. Half of it is random, so that clients do not
 * reconnect to many hosts at the same moment.
 */
export interface BackoffOptions {
  readonly firstDelayMs: number;
  readonly maxDelayMs: number;
}

/** @param failures number of consecutive failures, at least 1. @param draw random number from 0 to 1 */
export function backoffDelayMs(failures: number, draw: number, { firstDelayMs, maxDelayMs }: BackoffOptions): number {
  const wholeMs = Math.min(maxDelayMs, firstDelayMs * 2 ** (failures - 1));
  return wholeMs / 2 + (wholeMs / 2) * draw;
}
