/**
 * Keeps a reading that views answer from. Readings run one after the other. A view waits only for the first one, and
 * briefly for one that follows an action, so that it shows the action's result.
 */
import { unlessAborted } from "@trunkline/ports";
import type { Clock } from "@trunkline/ports";
import { SharedWork } from "./shared-work.ts";

const limits = {
  /** Longest time after an action for which views wait for its result. */
  waitMs: 1_000,
} as const;

export class CatchUp {
  readonly #clock: Clock;
  readonly #read: () => Promise<void>;
  readonly #work = new SharedWork<void>();
  #isOutdated = false;
  #waited: Promise<void> | undefined;

  /** @param read reads what is due, within its own time limit. */
  constructor(clock: Clock, read: () => Promise<void>) {
    this.#clock = clock;
    this.#read = read;
  }

  outdate(): void {
    this.#isOutdated = true;
  }

  /** Resolves after a reading that began after the call. The reading continues if the caller aborts. */
  async read(signal?: AbortSignal): Promise<void> {
    const reading = this.#work.ask("", this.#read, new AbortController().signal);
    reading.catch(() => undefined);
    await (signal === undefined ? reading : unlessAborted(reading, signal));
  }

  /** Never rejects. */
  async afterActions(): Promise<void> {
    if (this.#isOutdated) this.#waited = this.read(this.#clock.deadline(limits.waitMs)).catch(() => undefined);
    this.#isOutdated = false;
    await this.#waited;
  }
}
