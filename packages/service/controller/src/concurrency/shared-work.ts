/**
 * Shares one run of a slow task between callers. Calls during a run share the next one, so that no result is older than
 * its request. A run is aborted when all its callers have aborted.
 */
import { unlessAborted } from "@trunkline/ports";

export type Work<T> = (signal: AbortSignal) => Promise<T>;

export class SharedWork<T> {
  readonly #rounds = new Map<string, Round<T>>();

  /** @param key identifies the task. A run uses the `work` of its first caller. */
  async ask(key: string, work: Work<T>, signal: AbortSignal): Promise<T> {
    signal.throwIfAborted();
    const newest = this.#rounds.get(key);
    const round = newest?.isOpen === true ? newest : new Round(newest, work);
    this.#rounds.set(key, round);
    round.callers += 1;
    try {
      return await unlessAborted(round.result, signal);
    } finally {
      round.callers -= 1;
      if (round.callers === 0 && this.#rounds.get(key) === round) this.#rounds.delete(key);
      if (round.callers === 0 && signal.aborted) round.giveUp();
    }
  }
}

class Round<T> {
  callers = 0;
  readonly result: Promise<T>;
  readonly #abortController = new AbortController();
  #hasBegun = false;

  constructor(before: Round<T> | undefined, work: Work<T>) {
    this.result = this.#begin(before, work);
    // Prevents an unhandled rejection if all callers have aborted.
    this.result.catch(() => undefined);
  }

  get isOpen(): boolean {
    return !this.#hasBegun && !this.#abortController.signal.aborted;
  }

  giveUp(): void {
    this.#abortController.abort();
  }

  async #begin(before: Round<T> | undefined, work: Work<T>): Promise<T> {
    await before?.result.catch(() => undefined);
    this.#abortController.signal.throwIfAborted();
    this.#hasBegun = true;
    return await work(this.#abortController.signal);
  }
}
