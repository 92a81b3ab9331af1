import { setMaxListeners } from "node:events";
import { controllerLimits } from "../limits.ts";

/**
 * Runs work with a signal of its own that follows the given one. Node 20 keeps a reference for each `AbortSignal.any` as
 * long as its sources live, so frequent polls must not combine the signal of the whole controller.
 */
export async function withOwnSignal(signal: AbortSignal, work: (signal: AbortSignal) => Promise<void>): Promise<void> {
  signal.throwIfAborted();
  const own = new AbortController();
  setMaxListeners(controllerLimits.concurrentQuestions, own.signal);
  const follow = (): void => own.abort(signal.reason);
  signal.addEventListener("abort", follow, { once: true });
  try {
    await work(own.signal);
  } finally {
    signal.removeEventListener("abort", follow);
  }
}
