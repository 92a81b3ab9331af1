/**
 * Limits the rate of MAC table requests for all switches together, so that they do not delay the controller's other
 * work.
 */
import { setTimeout as sleep } from "node:timers/promises";

export class Pace {
  readonly #betweenMs: number;
  #nextMs = 0;

  constructor(perSecond: number) {
    this.#betweenMs = 1_000 / perSecond;
  }

  async turn(signal: AbortSignal): Promise<void> {
    const nowMs = performance.now();
    this.#nextMs = Math.max(this.#nextMs, nowMs) + this.#betweenMs;
    const waitMs = this.#nextMs - nowMs;
    // Skips very short waits, because a timer costs more than a few requests.
    if (waitMs > timerMs) await sleep(waitMs, undefined, { signal, ref: false });
  }
}

const timerMs = 5;
