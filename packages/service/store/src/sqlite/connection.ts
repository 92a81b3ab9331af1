/**
 * Synchronous connection to an SQLite database. Transactions cannot overlap within a process, because they never yield
 * to other code.
 */
import { pathToFileURL } from "node:url";
import Database from "libsql";
import type { Compilable } from "kysely";
import { InvariantError, TrunklineError, assert, messageOf } from "@trunkline/model";

const limits = {
  storeBusyMs: 5_000,
} as const;

export const inMemory = ":memory:";

export class Connection {
  readonly #database: Database.Database;
  readonly #statements = new Map<string, Database.Statement>();

  constructor(database: Database.Database) {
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
      return statement.run(...values).changes;
    });
  }

  /** @param work must be synchronous. */
  transaction<T>(work: () => T): T {
    return inTransaction(this.#database, work);
  }

  close(): void {
    if (!this.#database.open) return;
    this.#statements.clear();
    this.#database.close();
  }

  #prepare(query: Compilable): { readonly statement: Database.Statement; readonly values: unknown[] } {
    const { sql: text, parameters } = query.compile();
    // libsql 0.5.29 crashes on boolean values (src/statement.rs: "not yet implemented: bool").
    for (const value of parameters)
      assert(value === null || typeof value === "string" || typeof value === "number", `no SQL value: ${typeof value}`);
    const known = this.#statements.get(text);
    const statement = known ?? this.#database.prepare(text);
    if (known === undefined) this.#statements.set(text, statement);
    return { statement, values: [...parameters] };
  }
}

export const openWritable = (path: string): Database.Database => new Database(path, { timeout: limits.storeBusyMs });

export const openReadOnly = (path: string): Database.Database =>
  new Database(`${pathToFileURL(path).href}?mode=ro`, { timeout: limits.storeBusyMs });

export function inTransaction<T>(database: Database.Database, work: () => T): T {
  attempt("written", () => database.exec("begin immediate"));
  try {
    const result = work();
    attempt("written", () => database.exec("commit"));
    return result;
  } catch (error) {
    // SQLite may already have rolled back, for example on a full disk (sqlite.org/lang_transaction.html, "Response To
    // Errors").
    if (database.inTransaction) database.exec("rollback");
    throw error;
  }
}

export const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;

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
    details: { sqlite: code },
    ...hintFor(code),
  });
}

function codeOf(cause: unknown): string | null {
  const code: unknown = cause instanceof Error && "code" in cause ? cause.code : undefined;
  return typeof code === "string" && code !== "" ? code : null;
}

function hintFor(code: string | null): { readonly hint?: string } {
  if (code === "SQLITE_FULL" || code === "ENOSPC")
    return {
      hint: "Free some space on the file system of the state folder. No data was damaged, and the store works again afterwards.",
    };
  if (code === "SQLITE_BUSY") return { hint: "Another process uses the file. Find the process with: fuser FILE" };
  return {};
}
