/**
 * Synchronous connection to an SQLite database. Transactions cannot overlap within a process, because they never yield
 * to other code.
 */
import { DatabaseSync } from "node:sqlite";
import type { SQLInputValue, StatementSync } from "node:sqlite";
import type { Compilable } from "kysely";
import { InvariantError, TrunklineError, assert, messageOf } from "@trunkline/model";

const limits = {
  storeBusyMs: 5_000,
} as const;

export const inMemory = ":memory:";

export class Connection {
  readonly #database: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();

  constructor(database: DatabaseSync) {
    this.#database = database;
  }

  /** Reads all rows, because an unfinished statement blocks the cleanup of the write-ahead log. */
  all<Row>(query: Compilable<Row>): readonly Row[] {
    return attempt("read", () => {
      const { statement, values } = this.#prepare(query);
      return statement.all(...values) as Row[];
    });
  }

  first<Row>(query: Compilable<Row>): Row | undefined {
    return this.all(query)[0];
  }

  run(query: Compilable): number {
    return attempt("written", () => {
      const { statement, values } = this.#prepare(query);
      return Number(statement.run(...values).changes);
    });
  }

  /** @param work must be synchronous. */
  transaction<T>(work: () => T): T {
    return inTransaction(this.#database, work);
  }

  close(): void {
    if (!this.#database.isOpen) return;
    this.#statements.clear();
    this.#database.close();
  }

  #prepare(query: Compilable): { readonly statement: StatementSync; readonly values: SQLInputValue[] } {
    const { sql: text, parameters } = query.compile();
    const values = parameters.map((value) => {
      assert(value === null || typeof value === "string" || typeof value === "number", `no SQL value: ${typeof value}`);
      return value;
    });
    const known = this.#statements.get(text);
    const statement = known ?? this.#database.prepare(text);
    if (known === undefined) this.#statements.set(text, statement);
    return { statement, values };
  }
}

export const openWritable = (path: string): DatabaseSync => new DatabaseSync(path, { timeout: limits.storeBusyMs });

export const openReadOnly = (path: string): DatabaseSync =>
  new DatabaseSync(path, { readOnly: true, timeout: limits.storeBusyMs });

export function inTransaction<T>(database: DatabaseSync, work: () => T): T {
  attempt("written", () => database.exec("begin immediate"));
  try {
    const result = work();
    attempt("written", () => database.exec("commit"));
    return result;
  } catch (error) {
    // SQLite may already have rolled back, for example on a full disk (sqlite.org/lang_transaction.html, "Response To
    // Errors").
    if (database.isTransaction) database.exec("rollback");
    throw error;
  }
}

export function attempt<T>(verb: "opened" | "read" | "written" | "copied", work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw storeFailed(`the store could not be ${verb}`, cause);
  }
}

export function storeFailed(what: string, cause: unknown): Error {
  if (cause instanceof TrunklineError || cause instanceof InvariantError) return cause;
  const code = codeOf(cause);
  return new TrunklineError("store.failed", `${what}: ${messageOf(cause)}`, {
    cause,
    details: { sqlite: code, ...(isDamage(cause) && { isDamaged: true }) },
    ...hintFor(code),
  });
}

/** Names of the primary result codes that have a cause outside the program (sqlite.org/rescode.html). */
const resultCodes: Readonly<Record<number, string>> = {
  5: "SQLITE_BUSY",
  8: "SQLITE_READONLY",
  10: "SQLITE_IOERR",
  11: "SQLITE_CORRUPT",
  13: "SQLITE_FULL",
  14: "SQLITE_CANTOPEN",
  26: "SQLITE_NOTADB",
};

/** Returns the name of SQLite's result code, or the code of a system error. */
export function codeOf(cause: unknown): string | null {
  if (!(cause instanceof Error)) return null;
  // The lowest byte of an extended result code is its primary code.
  if ("errcode" in cause && typeof cause.errcode === "number")
    return resultCodes[cause.errcode & 0xff] ?? "SQLITE_ERROR";
  return "code" in cause && typeof cause.code === "string" && cause.code !== "" ? cause.code : null;
}

export const restoreHint = "Stop the controller, and restore a backup with: trunkline store restore FILE";

export const isDamage = (cause: unknown): boolean =>
  cause instanceof TrunklineError ? isDamage(cause.cause) : damageCodes.has(codeOf(cause));

const damageCodes: ReadonlySet<string | null> = new Set(["SQLITE_CORRUPT", "SQLITE_NOTADB"]);

function hintFor(code: string | null): { readonly hint?: string } {
  if (damageCodes.has(code)) return { hint: restoreHint };
  if (code === "SQLITE_FULL" || code === "ENOSPC")
    return {
      hint: "Free some space on the file system of the state folder. No data was damaged, and the store works again afterwards.",
    };
  if (code === "SQLITE_BUSY") return { hint: "Another process uses the file. Find the process with: fuser FILE" };
  return {};
}
