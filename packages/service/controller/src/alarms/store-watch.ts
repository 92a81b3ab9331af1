/**
 * Checks if the controller can still write to its store. Also checks the free space: on a full disk, small writes may
 * succeed for a while.
 */
import { messageOf } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import type { StoreProblem } from "./find-alarms.ts";

const limits = {
  storePollMs: 10_000,
  /** Minimum free space on the disk of the store. */
  storeRoomBytes: 1024 ** 2,
} as const;

export interface StoreWatchOptions {
  readonly clock: Clock;
  readonly machine: string;
  readonly write: () => Promise<void>;
  /** Free space on the disk of the store. Undefined if unknown, as for a remote database. */
  readonly freeBytes: () => Promise<number | undefined>;
}

export class StoreWatch {
  readonly #options: StoreWatchOptions;
  #storeProblem: StoreProblem | undefined;

  constructor(options: StoreWatchOptions) {
    this.#options = options;
  }

  get problem(): StoreProblem | undefined {
    return this.#storeProblem;
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.observe();
      await this.#options.clock.sleep(limits.storePollMs, signal).catch(() => undefined);
    }
  }

  async observe(): Promise<void> {
    const { clock, machine } = this.#options;
    const why = await this.#problem();
    this.#storeProblem =
      why === undefined ? undefined : { machine, why, since: this.#storeProblem?.since ?? clock.timestamp() };
  }

  async #problem(): Promise<string | undefined> {
    const { write, freeBytes } = this.#options;
    try {
      await write();
    } catch (error) {
      return messageOf(error);
    }
    const free = await freeBytes().catch(() => undefined);
    return free === undefined || free >= limits.storeRoomBytes
      ? undefined
      : `the disk of the database is full: ${Math.floor(free / 1024)} KiB are free`;
  }
}
