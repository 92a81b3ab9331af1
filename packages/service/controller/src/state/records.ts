/** Keeps records of one type in memory. Every change is written to the store first. */
interface RecordTable<Key extends string, Value> {
  readonly key: (value: Value) => Key;
  readonly load: () => Promise<readonly Value[]>;
  readonly put: (value: Value) => Promise<void>;
  readonly remove: (key: Key) => Promise<void>;
}

export class Records<Key extends string, Value> {
  readonly #table: RecordTable<Key, Value>;
  readonly #byKey = new Map<Key, Value>();
  /** Sorted on demand, because thousands of records can be added in sequence. */
  #sorted: readonly Value[] | undefined;
  #lastChange: Promise<unknown> = Promise.resolve();

  constructor(table: RecordTable<Key, Value>) {
    this.#table = table;
  }

  async load(): Promise<void> {
    const values = await this.#table.load();
    this.#byKey.clear();
    for (const value of values) this.#byKey.set(this.#table.key(value), value);
    this.#sorted = undefined;
  }

  /** Returns the records sorted by key. Returns the same array until a record changes. */
  all(): readonly Value[] {
    this.#sorted ??= [...this.#byKey].toSorted(([one], [other]) => (one < other ? -1 : 1)).map(([, value]) => value);
    return this.#sorted;
  }

  get(key: Key): Value | undefined {
    return this.#byKey.get(key);
  }

  /** @param write replaces the usual write, such as to store more in the same transaction. */
  async put(value: Value, write = this.#table.put): Promise<void> {
    await write(value);
    this.#byKey.set(this.#table.key(value), value);
    this.#sorted = undefined;
  }

  /** @throws store.failed. */
  async remove(key: Key, write = this.#table.remove): Promise<void> {
    await write(key);
    if (this.#byKey.delete(key)) this.#sorted = undefined;
  }

  /** Runs one change at a time, so that two requests cannot both claim the same name. */
  async inTurn<Result>(change: () => Promise<Result>): Promise<Result> {
    const turn = this.#lastChange.then(change);
    this.#lastChange = turn.catch(() => undefined);
    return await turn;
  }
}
