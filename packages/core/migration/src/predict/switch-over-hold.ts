/**
 * Keeps QEMU from pausing the guest before the path for its frames is ready (docs/contributors/client-outage.md).
 *
 *   held ──▶ the dirty memory will soon fit into the limit ──▶ frames are shared ──▶ released
 *
 * The hold is a downtime limit that no running guest can meet. The caller must always release it, even if the path cannot be
 * prepared: the move is correct without the path.
 */
import { assert } from "@trunkline/model";

export interface CopyEnd {
  readonly round: number;
  readonly memoryRemainingBytes: number;
  /** Bits per second. */
  readonly rateBps: number | undefined;
  readonly dirtyRateBps: number | undefined;
}

export const heldDowntimeMs = 1;

/**
 * The hold ends this much earlier than needed, because QEMU applies a new limit after 50 ms on average. Half of that is
 * enough: short rounds dirty more than the mean rate says, so the forecast is early too.
 */
const leadMs = 25;
/** A guest that dirties more than this share of the copy rate leaves no reliable forecast. */
const forecastShare = 0.8;

/**
 * Returns the time until the hold should end, or 0 if it should end now. The hold ends as late as possible, because
 * frames that are shared before the pause reach the guest twice.
 *
 * QEMU pauses the guest when all dirty memory fits into the limit. It reports only the rest of the current round, so
 * this function adds what the guest has dirtied since the round began. The first round has no dirty rate yet.
 *
 * @param roundMs time since the current round began.
 * @param limitMs the longest allowed downtime.
 */
export function holdLeftMs(copy: CopyEnd, roundMs: number, limitMs: number): number {
  assert(limitMs > 0, "the downtime limit must be above zero");
  const { round, memoryRemainingBytes, rateBps = 0, dirtyRateBps = Number.POSITIVE_INFINITY } = copy;
  if (round <= 1) return Number.POSITIVE_INFINITY;
  // Without a known rate, do not wait: sharing too early costs duplicates, too late costs frames.
  if (rateBps <= 0) return 0;
  const restMs = (memoryRemainingBytes * 8 * 1000) / rateBps;
  const dirtyShare = dirtyRateBps / rateBps;
  // The hold then ends with the round, and QEMU decides alone.
  if (dirtyShare > forecastShare) return Math.max(0, restMs - limitMs);
  const fitsInMs = (restMs + dirtyShare * roundMs - limitMs) / (1 - dirtyShare);
  return Math.max(0, fitsInMs - leadMs);
}
