/** Keeps the summaries of the newest records of a table in memory, so that loops parse no record twice. */
import { sharedLimits } from "@trunkline/ports";

export interface SummaryRow<Summary> {
  readonly id: string;
  readonly sequence: number;
  readonly summary: Summary;
}

/** Returns the newest records, or those with the given IDs. */
type Read<Summary> = (ids?: readonly string[]) => Promise<readonly SummaryRow<Summary>[]>;

export class Summaries<Summary> {
  readonly #read: Read<Summary>;
  readonly #isWriter: boolean;
  /** Undefined: all records must be read. */
  #changed: Set<string> | undefined;
  #rows: readonly SummaryRow<Summary>[] = [];
  #summaries: readonly Summary[] = [];
  #reading: Promise<unknown> = Promise.resolve();

  /** @param isWriter only the one writer of a store knows of all changes. */
  constructor(isWriter: boolean, read: Read<Summary>) {
    this.#isWriter = isWriter;
    this.#read = read;
  }

  /** Waits for a write to one record, or without an ID to any. A write that fails may still have been committed. */
  async after<Result>(write: Promise<Result>, id?: string): Promise<Result> {
    try {
      return await write;
    } finally {
      if (id === undefined || this.#changed?.size === sharedLimits.journalRows) this.#changed = undefined;
      else this.#changed?.add(id);
    }
  }

  /** Newest first. */
  async all(): Promise<readonly Summary[]> {
    const reading = this.#reading.then(async () => await this.#update());
    this.#reading = reading.catch(() => undefined);
    return await reading;
  }

  async #update(): Promise<readonly Summary[]> {
    const changed = this.#changed;
    if (changed?.size === 0) return this.#summaries;
    this.#changed = this.#isWriter ? new Set() : undefined;
    try {
      const kept = changed === undefined ? [] : this.#rows.filter(({ id }) => !changed.has(id));
      const rows = [...kept, ...(await this.#read(changed && [...changed]))];
      this.#rows = rows.toSorted((one, other) => other.sequence - one.sequence).slice(0, sharedLimits.journalRows);
    } catch (error) {
      this.#changed = undefined;
      throw error;
    }
    this.#summaries = this.#rows.map(({ summary }) => summary);
    return this.#summaries;
  }
}
