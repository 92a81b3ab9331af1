/**
 * Lease for writing: one row with the process's pid, start time and boot ID, because pids are reused. The lease of a
 * dead process can be replaced.
 *
 * Processes in another pid namespace appear dead. So containers that share a store must share the pid namespace.
 */
import { existsSync } from "node:fs";
import { TrunklineError } from "@trunkline/model";
import type { DatabaseSync } from "node:sqlite";
import { attempt, openReadOnly } from "./connection.ts";
import { startTimeOf } from "./process-start.ts";
import { versionOf } from "./schema.ts";

export interface Holder {
  readonly pid: number;
  readonly command: string;
  readonly since?: string;
  readonly url?: string;
}

export interface LastHolder {
  readonly pid: number;
  readonly command: string;
  readonly since: string | null;
  /** Null if the process ended without closing the store. */
  readonly releasedAt: string | null;
}

/** Returns the running process that uses the store, if any. Changes nothing. */
export function journalHolder(path: string): Holder | undefined {
  if (!existsSync(path)) return undefined;
  const database = attempt("opened", () => openReadOnly(path));
  try {
    versionOf(database, path);
    return livingHolder(database);
  } finally {
    database.close();
  }
}

export function refuseHeld(database: DatabaseSync, path: string): void {
  const holder = livingHolder(database);
  if (holder === undefined) return;
  const { pid, command, since, url } = holder;
  const when = since === undefined ? "" : ` since ${since}`;
  const where = url === undefined ? "" : `, address ${url}`;
  throw new TrunklineError(
    "store.locked",
    `the journal ${path} is used by process ${pid} (${command})${when}${where}`,
    {
      details: { pid, command, since: since ?? null, url: url ?? null },
      ...(url === undefined ? {} : { hint: `Send the command to that process: ${url}` }),
    },
  );
}

/** Must run in a transaction, after `refuseHeld`. @returns the previous holder. */
export function takeLease(database: DatabaseSync, at: string): LastHolder | null {
  const last = leaseOf(database);
  attempt("written", () =>
    database
      .prepare("insert or replace into lease (id, pid, started, command, since) values (1, ?, ?, ?, ?)")
      .run(process.pid, startTimeOf(process.pid) ?? "", process.argv.slice(2).join(" "), at),
  );
  if (last === undefined) return null;
  const { pid, command } = last;
  return { pid, command, since: last.since ?? null, releasedAt: last.released_at ?? null };
}

export function announce(database: DatabaseSync, url: string): void {
  attempt("written", () => database.prepare("update lease set url = ? where id = 1").run(url));
}

export function releaseLease(database: DatabaseSync, at: string): void {
  attempt("written", () => database.prepare("update lease set released_at = ?, url = null where id = 1").run(at));
}

/**
 * Takes the lease before the file is replaced, and merges the write-ahead log into the file. Works with every schema
 * version.
 * @param check runs inside the transaction, with its own connection. The writer is closed in any case.
 */
export function seizeLease(writer: DatabaseSync, check: () => void): void {
  try {
    writer.exec("begin immediate");
    check();
    writer
      .prepare("insert or replace into lease (id, pid, started, command) values (1, ?, ?, ?)")
      .run(process.pid, startTimeOf(process.pid) ?? "", process.argv.slice(2).join(" "));
    writer.exec("commit");
    writer.exec("pragma wal_checkpoint(truncate)");
  } finally {
    if (writer.isTransaction) writer.exec("rollback");
    writer.close();
  }
}

/** Newer columns are optional, because the first schema version did not have them. */
interface Lease {
  readonly pid: number;
  readonly started: string;
  readonly command: string;
  readonly since?: string | null;
  readonly released_at?: string | null;
  readonly url?: string | null;
}

function livingHolder(database: DatabaseSync): Holder | undefined {
  const lease = leaseOf(database);
  if (lease === undefined || typeof lease.released_at === "string") return undefined;
  const { pid, command, since, url, started } = lease;
  if (startTimeOf(pid) !== started) return undefined;
  return { pid, command, ...(since ? { since } : {}), ...(url ? { url } : {}) };
}

function leaseOf(database: DatabaseSync): Lease | undefined {
  return attempt("read", () => {
    const isThere = database.prepare("select 1 from sqlite_schema where type = 'table' and name = 'lease'").all();
    if (isThere.length === 0) return undefined;
    return database.prepare("select * from lease where id = 1").all()[0] as Lease | undefined;
  });
}
