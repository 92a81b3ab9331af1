/**
 * Timers of the simulation. They run on any `Clock`: a virtual clock keeps them itself, and on other clocks each timer
 * is a sleep. So a cluster can also run in real time.
 */
import type { Clock } from "@trunkline/ports";

export interface Timers {
  nowMs(): number;
  /** Runs once after this time, unless the returned function was called before. Equal times keep their order. */
  after(ms: number, run: () => void): () => void;
}

export function timersOn(clock: Clock): Timers {
  if (isTimers(clock)) return clock;
  return {
    nowMs: () => clock.nowMs(),
    after: (ms, run) => {
      const abortController = new AbortController();
      clock.sleep(Math.max(0, ms), abortController.signal).then(
        () => {
          if (!abortController.signal.aborted) run();
        },
        () => undefined,
      );
      return () => {
        abortController.abort();
      };
    },
  };
}

const isTimers = (clock: Clock): clock is Clock & Timers => "after" in clock;
