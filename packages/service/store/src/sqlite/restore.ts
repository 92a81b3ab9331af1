/**
 * Replaces a store by a backup. If the process dies, the file is either the old or the new store, and a copy of the old
 * one remains.
 *
 * SQLite finds a write-ahead log by its file name (sqlite.org/howtocorrupt.html, "Unlinking or renaming a database file
 * while in use"). So the old log is moved before the new file gets its name.
 */
import { chmodSync, copyFileSync, constants, existsSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { TrunklineError } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { giveToFolderOwner, makeFolder } from "@trunkline/config";
import { copyTo, flush } from "./backup.ts";
import { attempt, isDamage, openReadOnly, openWritable, storeFailed } from "./connection.ts";
import { damageOf } from "./damage.ts";
import { refuseHeld, seizeLease } from "./lease.ts";
import { inspectFile } from "./schema.ts";

export interface RestoreOptions {
  readonly from: string;
  readonly to: string;
  readonly clock: Clock;
}

/**
 * @returns the new path of the replaced store. Null if there was none.
 * @throws store.locked if a process uses the target, store.foreign and store.failed if the backup is not a valid store.
 */
export async function restoreStore({ from, to, clock }: RestoreOptions): Promise<{ readonly replaced: string | null }> {
  const at = clock.timestamp();
  const staged = `${to}.restoring`;
  try {
    makeFolder(dirname(to));
    stage(from, staged, at);
    // Keeps the old file's mode, because administrators may have given a group access for backups.
    if (existsSync(to)) chmodSync(staged, statSync(to).mode & 0o777);
    giveToFolderOwner(staged);
    const replaced = setAside(to, at);
    renameSync(staged, to);
    flush(dirname(to));
    return { replaced };
  } catch (cause) {
    rmSync(staged, { force: true });
    throw storeFailed(`the store ${to} could not be restored from ${from}`, cause);
  }
}

function stage(from: string, staged: string, at: string): void {
  if (!existsSync(from))
    throw new TrunklineError("store.failed", `there is no backup ${from}`, { hint: "Check the name of the file." });
  if (inspectFile(from).isEmpty)
    throw new TrunklineError("store.foreign", `${from} is empty and therefore not a Trunkline store`);
  const database = attempt("opened", () => openReadOnly(from));
  try {
    const damage = damageOf(database, "integrity_check");
    if (damage !== undefined)
      throw new TrunklineError("store.failed", `the backup ${from} is damaged: ${damage}`, {
        hint: "Use an older backup. Nothing was replaced.",
      });
    copyTo(database, staged, at);
  } finally {
    database.close();
  }
}

function setAside(path: string, at: string): string | null {
  if (!existsSync(path)) return null;
  holdAgainstOthers(path);
  const kept = `${path}.replaced-${at.replaceAll(":", "-")}`;
  copyFileSync(path, kept, constants.COPYFILE_EXCL);
  giveToFolderOwner(kept);
  flush(kept);
  if (existsSync(`${path}-wal`)) renameSync(`${path}-wal`, `${kept}-wal`);
  rmSync(`${path}-shm`, { force: true });
  flush(dirname(path));
  return kept;
}

/** Takes the lease of the old store, so that no other process can write. Damaged files have no lease. */
function holdAgainstOthers(path: string): void {
  let database: ReturnType<typeof openReadOnly>;
  try {
    inspectFile(path);
    database = openReadOnly(path);
  } catch {
    return;
  }
  try {
    seizeLease(openWritable(path), () => {
      refuseHeld(database, path);
    });
  } catch (error) {
    if (!isDamage(error)) throw error;
  } finally {
    database.close();
  }
}
