/** Runs steps for each key, one at a time, until nothing is left to do. */
import { setMaxListeners } from "node:events";
import type { Clock } from "@trunkline/ports";
import { controllerLimits } from "../limits.ts";

/** Next action after a step: another step now, after a delay, or only after the next `reconcile`. */
export type AfterStep = "again" | "rest" | { readonly waitMs: number };

export interface ReconcilerOptions<Key> {
  readonly clock: Clock;
  readonly step: (key: Key, signal: AbortSignal) => Promise<AfterStep>;
  readonly onFailure: (key: Key, error: unknown) => AfterStep;
}

interface Pass {
  isDue: boolean;
  finished: Promise<void>;
}

export class Reconciler<Key> {
  readonly #options: ReconcilerOptions<Key>;
  readonly #passes = new Map<Key, Pass>();
  readonly #abortController = new AbortController();

  constructor(options: ReconcilerOptions<Key>) {
    this.#options = options;
    setMaxListeners(controllerLimits.concurrentQuestions, this.#abortController.signal);
  }

  /** Requests a step. Resolves when no work is left for this key. Never rejects. */
  async reconcile(key: Key): Promise<void> {
    const under = this.#passes.get(key);
    if (under !== undefined) {
      under.isDue = true;
      await under.finished;
      return;
    }
    if (this.#abortController.signal.aborted) return;
    const turn: Pass = { isDue: true, finished: Promise.resolve() };
    this.#passes.set(key, turn);
    turn.finished = this.#take(key, turn);
    await turn.finished;
  }

  async stop(): Promise<void> {
    this.#abortController.abort();
    await Promise.all([...this.#passes.values()].map(async ({ finished }) => await finished));
  }

  async #take(key: Key, turn: Pass): Promise<void> {
    // Delays the first step until the caller has stored the turn.
    await Promise.resolve();
    const { signal } = this.#abortController;
    while (turn.isDue && !signal.aborted) {
      turn.isDue = false;
      const after = await this.#step(key, signal);
      if (after === "rest") continue;
      turn.isDue = true;
      if (after !== "again") await this.#options.clock.sleep(after.waitMs, signal).catch(() => undefined);
    }
    this.#passes.delete(key);
  }

  async #step(key: Key, signal: AbortSignal): Promise<AfterStep> {
    try {
      return await this.#options.step(key, signal);
    } catch (error) {
      return signal.aborted ? "rest" : this.#options.onFailure(key, error);
    }
  }
}
