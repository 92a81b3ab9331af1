/** Measures how long the controller itself could not work, because its processor was busy or it was stopped. */
import type { Clock } from "@trunkline/ports";

const limits = {
  tickMs: 500,
  /** A timer that is this late is normal. */
  usualMs: 100,
  /** The controller is overloaded if it has lost this share of the last window. */
  overloadRatio: 0.5,
  windowMs: 60_000,
} as const;

export interface Overload {
  readonly since: string;
  readonly lostRatio: number;
}

export class OwnDelay {
  readonly #clock: Clock;
  #lostMs = 0;
  #dueMs = Infinity;
  #window: { readonly atMs: number; readonly lostMs: number };
  #overload: Overload | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#window = { atMs: clock.nowMs(), lostMs: 0 };
  }

  /** Includes a delay that still lasts. */
  get lostMs(): number {
    return this.#lostMs + Math.max(0, this.#clock.nowMs() - this.#dueMs - limits.usualMs);
  }

  get overload(): Overload | undefined {
    return this.#overload;
  }

  /** Sleeps for half a second, and notes how late it wakes. Never rejects. */
  async tick(signal: AbortSignal): Promise<void> {
    const clock = this.#clock;
    this.#dueMs = clock.nowMs() + limits.tickMs;
    await clock.sleep(limits.tickMs, signal).catch(() => undefined);
    [this.#lostMs, this.#dueMs] = [this.lostMs, Infinity];
    const spanMs = clock.nowMs() - this.#window.atMs;
    if (spanMs < limits.windowMs) return;
    const lostRatio = (this.#lostMs - this.#window.lostMs) / spanMs;
    const since = this.#overload?.since ?? clock.timestamp();
    this.#overload = lostRatio < limits.overloadRatio ? undefined : { since, lostRatio };
    this.#window = { atMs: clock.nowMs(), lostMs: this.#lostMs };
  }
}
