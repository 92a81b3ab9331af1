import { TrunklineError } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import type { Access, Query, Steps } from "../sql/access.ts";
import type { Connection } from "./connection.ts";

export class SqliteAccess implements Access {
  readonly clock: Clock;
  readonly readOnly: boolean;
  readonly #connection: Connection;
  #ended: string | undefined;

  constructor(connection: Connection, clock: Clock, readOnly: boolean) {
    this.#connection = connection;
    this.clock = clock;
    this.readOnly = readOnly;
  }

  get isOver(): boolean {
    return this.#ended !== undefined;
  }

  async all<Row>(query: Query<Row>): Promise<readonly Row[]> {
    this.check();
    return this.#connection.all(query);
  }

  async write<Result>(work: () => Steps<Result>, written?: (result: Result) => void): Promise<Result> {
    const result = this.inOneGo(() => runSteps(this.#connection, work()));
    written?.(result);
    return result;
  }

  inOneGo<Result>(work: () => Result): Result {
    this.check();
    if (this.readOnly) throw new TrunklineError("store.failed", "the store was opened as read-only");
    return this.#connection.transaction(work);
  }

  end(why: string): void {
    this.#ended ??= why;
  }

  check(): void {
    if (this.#ended !== undefined) throw new TrunklineError("store.failed", this.#ended);
  }
}

export function runSteps<Result>(connection: Connection, steps: Steps<Result>): Result {
  let rows: readonly unknown[] = [];
  for (;;) {
    const step = steps.next(rows);
    if (step.done === true) return step.value;
    const { query, wantsRows } = step.value;
    rows = wantsRows ? connection.all(query) : [];
    if (!wantsRows) connection.run(query);
  }
}
