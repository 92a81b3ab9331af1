import { setMaxListeners } from "node:events";
import { controllerLimits } from "../limits.ts";

/** Runs work with a new signal that aborts with the given one, and that allows many listeners. */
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
