/**
 * Reads and writes the store for one process. Writes are sequential on one connection, so events appear in order. After
 * a connection error, transactions are repeated while this process leads.
 *
 * If the reply to a commit is lost, the transaction's number shows whether it succeeded.
 */
import type { PoolClient } from "pg";
import { PostgresQueryCompiler, createQueryId } from "kysely";
import { InvariantError, TrunklineError, assert } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import type { Access, Query, Steps } from "../sql/access.ts";
import { databaseFailed, isPassing } from "./connections.ts";
import type { Connections } from "./connections.ts";
import type { Lease } from "./lease.ts";
import { postgresLimits } from "./limits.ts";

const limits = {
  /** Maximum number of pending replies in a transaction. Each query must be answered within `databaseQueryMs`. */
  databaseUnanswered: 8,
  /** Total time for retries after connection errors. A server restart takes seconds. */
  databaseTimeoutMs: 8_000,
} as const;

export class PostgresAccess implements Access {
  readonly clock: Clock;
  readonly #connections: Connections;
  readonly #lease: Lease | undefined;
  readonly #abortController = new AbortController();
  #lastWrite: Promise<unknown> = Promise.resolve();

  constructor(connections: Connections, clock: Clock, lease: Lease | undefined) {
    this.#connections = connections;
    this.clock = clock;
    this.#lease = lease;
  }

  get readOnly(): boolean {
    return this.#lease === undefined;
  }

  async all<Row>(query: Query<Row>): Promise<readonly Row[]> {
    return await this.#persist("read", async () => {
      const { sql, parameters } = compiled(query);
      return (await this.#connections.readers.query(sql, parameters)).rows as Row[];
    });
  }

  async write<Result>(work: () => Steps<Result>, written?: (result: Result) => void): Promise<Result> {
    const turn = this.#lastWrite.then(async () => {
      const result = await this.#persist("written", async () => await this.#transact(work));
      written?.(result);
      return result;
    });
    this.#lastWrite = turn.catch(() => undefined);
    return await turn;
  }

  async end(): Promise<void> {
    this.#abortController.abort(new TrunklineError("store.failed", "the store was closed"));
    await this.#lastWrite;
  }

  async #persist<Result>(verb: string, work: () => Promise<Result>): Promise<Result> {
    const endMs = this.clock.nowMs() + limits.databaseTimeoutMs;
    for (;;) {
      this.#abortController.signal.throwIfAborted();
      try {
        return await work();
      } catch (error) {
        if (error instanceof InvariantError) throw error;
        if (!isPassing(error) || this.clock.nowMs() > endMs)
          throw databaseFailed(`the store could not be ${verb}`, error);
        await this.clock.sleep(postgresLimits.databaseRetryMs, this.#abortController.signal);
      }
    }
  }

  async #transact<Result>(work: () => Steps<Result>): Promise<Result> {
    const lease = this.#lease;
    if (lease === undefined) throw new TrunklineError("store.failed", "the store was opened as read-only");
    lease.check();
    const client = await this.#connections.writer.connect();
    let number: string;
    let result: Result;
    try {
      number = await lease.begin(client);
      result = await walk(client, work());
    } catch (error) {
      await client.query("rollback").then(
        () => client.release(),
        () => client.release(true),
      );
      throw error;
    }
    try {
      await client.query("commit");
      client.release();
      return result;
    } catch (error) {
      client.release(true);
      if (!isPassing(error)) throw error;
      if (await this.#isCommitted(lease, number)) return result;
      throw error;
    }
  }

  /**
   * Finds out whether a commit with a lost reply succeeded. The check is a transaction itself: its commit also confirms
   * earlier commits on synchronous standbys.
   */
  async #isCommitted(lease: Lease, number: string): Promise<boolean> {
    for (;;) {
      this.#abortController.signal.throwIfAborted();
      lease.check();
      const status = await this.#statusOf(lease, number).catch((error: unknown) => {
        if (isPassing(error)) return "in progress";
        throw error;
      });
      if (status !== "in progress") return status === "committed";
      await this.clock.sleep(postgresLimits.databaseRetryMs, this.#abortController.signal);
    }
  }

  async #statusOf(lease: Lease, number: string): Promise<string> {
    const client = await this.#connections.writer.connect();
    try {
      await lease.begin(client);
      const { rows } = await client.query<{ readonly status: string }>("select pg_xact_status($1::xid8) as status", [
        number,
      ]);
      await client.query("commit");
      client.release();
      assert(rows[0] !== undefined, "PostgreSQL says how a transaction ended");
      return rows[0].status;
    } catch (error) {
      client.release(true);
      throw error;
    }
  }
}

/** Waits for replies only if the transaction needs rows, because every round trip takes time. */
async function walk<Result>(client: PoolClient, steps: Steps<Result>): Promise<Result> {
  const unanswered: Promise<unknown>[] = [];
  const settle = async (): Promise<void> => {
    await Promise.all(unanswered.splice(0));
  };
  let rows: readonly unknown[] = [];
  for (;;) {
    const step = steps.next(rows);
    if (step.done === true) {
      await settle();
      return step.value;
    }
    const { query, wantsRows } = step.value;
    const { sql, parameters } = compiled(query);
    const answer = client.query(sql, parameters);
    unanswered.push(answer);
    // Prevents an unhandled rejection. `settle` reports the first error.
    answer.catch(() => undefined);
    if (wantsRows || unanswered.length >= limits.databaseUnanswered) await settle();
    rows = wantsRows ? (await answer).rows : [];
  }
}

const compiler = new PostgresQueryCompiler();

/** Replaces NUL characters, which PostgreSQL does not support, in stored values and in search values. */
function compiled(query: Query): { readonly sql: string; readonly parameters: unknown[] } {
  const { sql, parameters } = compiler.compileQuery(
    query.toOperationNode() as Parameters<PostgresQueryCompiler["compileQuery"]>[0],
    createQueryId(),
  );
  return {
    sql,
    parameters: parameters.map((value) => (typeof value === "string" ? value.replaceAll("\0", "\u2400") : value)),
  };
}
