import { setTimeout as sleep } from "node:timers/promises";
import { PARALLEL_STEPS, POLL_INTERVAL_MS } from "../limits.ts";
import { throwIfCancelled } from "./run.ts";

/** Polls until the result is defined. Returns undefined on timeout. */
export async function waitFor<T>(
  poll: () => T | undefined | Promise<T | undefined>,
  options: { readonly timeoutMs: number; readonly signal?: AbortSignal | undefined },
): Promise<T | undefined> {
  const deadline = performance.now() + options.timeoutMs;
  for (;;) {
    throwIfCancelled(options.signal);
    const answer = await poll();
    if (answer !== undefined || performance.now() > deadline) return answer;
    await sleep(POLL_INTERVAL_MS);
  }
}

/**
 * Runs a step for each item with limited parallelism. After a failure no further steps start. Throws the first failure
 * after all running steps have ended.
 */
export async function forEachInParallel<T>(items: readonly T[], step: (item: T) => Promise<void>): Promise<void> {
  const waiting = [...items];
  const failures: unknown[] = [];
  const worker = async () => {
    for (let item = waiting.shift(); item !== undefined && failures.length === 0; item = waiting.shift()) {
      try {
        await step(item);
      } catch (error) {
        failures.push(error);
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(PARALLEL_STEPS, items.length) }, worker));
  if (failures.length > 0) throw failures[0];
}

export async function awaitAll(branches: readonly Promise<unknown>[]): Promise<void> {
  const results = await Promise.allSettled(branches);
  const failed = results.find((result) => result.status === "rejected");
  if (failed !== undefined) throw failed.reason;
}
