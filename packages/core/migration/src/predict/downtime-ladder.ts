/**
 * Sets how long QEMU may pause the guest for the last pass. The limit starts low, so that most moves hardly pause the
 * guest. If the rounds stop shrinking, it rises step by step up to the requested maximum.
 *
 * QEMU alone waits until the rest fits into one fixed limit (`downtime-limit`, 300 ms), and uses it up even if a
 * shorter pause is possible.
 */
import { assert } from "@trunkline/model";
import { limits } from "../limits.ts";

export class DowntimeLadder {
  readonly #maxMs: number;
  #round = 0;
  #dirtyBytes = Number.POSITIVE_INFINITY;
  #steppedAtMs = Number.NEGATIVE_INFINITY;
  limitMs: number;

  constructor(maxMs: number, firstMs = nearMs) {
    assert(maxMs > 0, "the downtime limit must be above zero");
    this.#maxMs = maxMs;
    this.limitMs = Math.min(firstMs, maxMs);
  }

  get canGrow(): boolean {
    return this.limitMs < this.#maxMs;
  }

  /**
   * @param round the current round; only new rounds count. @param dirtyBytes memory that the round has to send.
   * @returns whether the limit has changed.
   */
  observe(atMs: number, round: number, dirtyBytes: number): boolean {
    if (round <= this.#round) return false;
    const isStuck = this.#round > 1 && dirtyBytes >= this.#dirtyBytes * progressRatio;
    [this.#round, this.#dirtyBytes] = [round, dirtyBytes];
    if (!isStuck || !this.canGrow || atMs - this.#steppedAtMs < pauseMs) return false;
    this.#steppedAtMs = atMs;
    this.limitMs = Math.min(this.#maxMs, Math.round(this.limitMs * stepBy));
    return true;
  }
}

/**
 * The first limit. Between distant hosts the switch-over takes five round trips anyway. One more is hardly noticeable
 * and saves rounds. More than one made the interruption longer and the move no shorter.
 */
export const firstDowntimeMs = (roundTripMs = 0): number => Math.max(nearMs, Math.round(roundTripMs));

/**
 * The default maximum: QEMU's default for `downtime-limit`, and some round trips between distant hosts. There, even a
 * small round takes one round trip, so QEMU measures a low rate and expects no end.
 */
export const usualDowntimeMs = (roundTripMs = 0): number =>
  300 + (roundTripMs < limits.farMs ? 0 : Math.round(3 * roundTripMs));

/**
 * Half of the interval in which QEMU limits its rate (rate-shares.ts). Even an idle guest cannot meet a lower limit.
 */
const nearMs = 50;
const stepBy = 1.5;
/** A round makes no progress if it has to send more than this share of the previous one. */
const progressRatio = 0.8;
/**
 * Minimum pause between two steps of the downtime limit. QEMU applies a new limit within 100 ms, and needs another
 * round to use it.
 */
const pauseMs = 200;
