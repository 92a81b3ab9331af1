import { performance } from "node:perf_hooks";
import { steadyClock } from "@trunkline/ports";
import type { Clock } from "@trunkline/ports";

export const systemClock: Clock = steadyClock({
  nowMs: () => performance.now(),
  timestamp: () => new Date().toISOString(),
  /**
   * Uses a plain timer, which is several times cheaper than Node's promise timer. Thousands of loops sleep every
   * second.
   */
  sleep: async (ms, signal) => {
    await new Promise<void>((resolve, reject) => {
      const onAbort = (): void => {
        clearTimeout(timer);
        reject(signal.reason as Error);
      };
      const timer = setTimeout(() => {
        signal.removeEventListener("abort", onAbort);
        resolve();
      }, ms);
      if (signal.aborted) onAbort();
      else signal.addEventListener("abort", onAbort, { once: true });
    });
  },
  /** Like `AbortSignal.timeout`, but with a reason that users understand. */
  deadline: (ms) => {
    const controller = new AbortController();
    setTimeout(() => {
      controller.abort(new DOMException("the time limit was reached", "TimeoutError"));
    }, ms).unref();
    return controller.signal;
  },
});
