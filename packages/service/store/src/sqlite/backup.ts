/**
 * Copies the store into a new file. The copy is written under a temporary name and renamed when complete. An empty file
 * reserves the final name.
 */
import { closeSync, existsSync, fsyncSync, openSync, renameSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { TrunklineError } from "@trunkline/model";
import type { Clock, StoredLogin } from "@trunkline/ports";
import { loginRowOf } from "../sql/sql-store.ts";
import { attempt, openReadOnly, openWritable, storeFailed } from "./connection.ts";
import { inspectFile } from "./schema.ts";

export interface BackupOptions {
  readonly from: string;
  readonly to: string;
  readonly clock: Clock;
  /** The logins of the state folder. The backup of an older store has no table for them. */
  readonly logins?: readonly StoredLogin[];
}

/** Copies a store of any schema version, even if another process uses the store. */
export async function backUpStore({ from, to, clock, logins }: BackupOptions): Promise<void> {
  if (!existsSync(from) || inspectFile(from).isEmpty) throw noStore(from);
  const database = attempt("opened", () => openReadOnly(from));
  try {
    await backUp(database, to, clock.timestamp(), logins);
  } finally {
    database.close();
  }
}

export const noStore = (path: string): TrunklineError =>
  new TrunklineError("store.failed", `there is no store ${path}, so there is nothing to back up`, {
    hint: "Set the state folder with --state.",
  });

export async function backUp(
  database: DatabaseSync,
  path: string,
  at: string,
  logins?: readonly StoredLogin[],
): Promise<void> {
  reserve(path);
  try {
    copyTo(database, `${path}.part`, at, logins);
    renameSync(`${path}.part`, path);
    flush(dirname(path));
  } catch (cause) {
    rmSync(`${path}.part`, { force: true });
    rmSync(path, { force: true });
    throw storeFailed(`the backup ${path} could not be written. The incomplete file was removed`, cause);
  }
}

/** Writes a copy without a lease and replaces an existing file. */
export function copyTo(database: DatabaseSync, path: string, at: string, logins: readonly StoredLogin[] = []): void {
  rmSync(path, { force: true });
  closeSync(openSync(path, "wx", 0o600));
  database.prepare("vacuum into ?").run(path);
  const copy = openWritable(path);
  try {
    // Clears the lease, which still names the original's process.
    copy.prepare("update lease set pid = 0, started = '', command = command || ' (copied ' || ? || ')'").run(at);
    const hasTable = copy.prepare("select 1 from sqlite_schema where name = 'login'").all().length > 0;
    for (const login of hasTable ? logins : [])
      copy.prepare("replace into login values (?, ?)").run(...loginRowOf(login));
  } finally {
    copy.close();
  }
  flush(path);
}

export function flush(path: string): void {
  const file = openSync(path, "r");
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

function reserve(path: string): void {
  try {
    closeSync(openSync(path, "wx", 0o600));
  } catch (cause) {
    const isThere = cause instanceof Error && "code" in cause && cause.code === "EEXIST";
    if (!isThere) throw storeFailed(`the backup ${path} could not be written`, cause);
    throw new TrunklineError("store.failed", `${path} already exists, and a backup never replaces a file`, {
      hint: "Choose another name, or remove the file first.",
      cause,
    });
  }
}
