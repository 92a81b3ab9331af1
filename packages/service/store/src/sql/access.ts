/**
 * Database interface for all parts of the store. Transactions are generators that yield queries. SQLite runs them
 * synchronously; PostgreSQL waits for each reply.
 */
import type { Compilable, OperationNodeSource } from "kysely";
import type { Clock } from "@trunkline/ports";

export type Query<Row = unknown> = Compilable<Row> & OperationNodeSource;

export interface Question {
  readonly query: Query;
  /** False if the transaction can continue without the reply. */
  readonly wantsRows: boolean;
}

export type Steps<Result> = Generator<Question, Result, readonly unknown[]>;

export interface Access {
  readonly clock: Clock;
  readonly readOnly: boolean;
  all<Row>(query: Query<Row>): Promise<readonly Row[]>;
  /**
   * Runs a transaction and resolves when the data is on disk.
   * @param work can run again after a connection error, so it must have no side effects.
   * @param written receives the result before the caller, in the order of the writes.
   */
  write<Result>(work: () => Steps<Result>, written?: (result: Result) => void): Promise<Result>;
}

export function* all<Row>(query: Query<Row>): Steps<readonly Row[]> {
  return (yield { query, wantsRows: true }) as readonly Row[];
}

export function* first<Row>(query: Query<Row>): Steps<Row | undefined> {
  return (yield* all(query))[0];
}

export function* run(...queries: readonly Query[]): Steps<void> {
  for (const query of queries) yield { query, wantsRows: false };
}
