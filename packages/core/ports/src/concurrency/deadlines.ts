/**
 * Timeouts that share timers. Timeouts added within `momentMs` use one timer and end at most `momentMs` late, so
 * thousands of requests per second need only a few timers.
 */
import type { Clock } from "../clock.ts";

export interface DeadlineSpan {
  readonly afterMs: number;
  readonly momentMs: number;
}

export class Deadlines {
  readonly #clock: Clock;
  readonly #span: DeadlineSpan;
  #latest: Moment | undefined;

  constructor(clock: Clock, span: DeadlineSpan) {
    this.#clock = clock;
    this.#span = span;
  }

  get afterMs(): number {
    return this.#span.afterMs;
  }

  add(onDeadline: () => void): () => void {
    const { bound } = this.#current();
    bound.add(onDeadline);
    return () => {
      bound.delete(onDeadline);
    };
  }

  #current(): Moment {
    const nowMs = this.#clock.nowMs();
    const { afterMs, momentMs } = this.#span;
    if (this.#latest !== undefined && nowMs - this.#latest.madeMs <= momentMs) return this.#latest;
    const moment = { madeMs: nowMs, bound: new Set<() => void>() };
    const onDeadline = (): void => {
      for (const act of moment.bound) act();
    };
    this.#clock.deadline(afterMs + momentMs).addEventListener("abort", onDeadline, { once: true });
    this.#latest = moment;
    return moment;
  }
}

interface Moment {
  readonly madeMs: number;
  readonly bound: Set<() => void>;
}
