/**
 * Keeps free space inside the store's own files, so that a failover can be recorded after another program has filled
 * the disk. SQLite reuses free pages of the database, and writes its log from the beginning again after each checkpoint
 * (sqlite.org/wal.html). A separate file would not do, because the other program would take its space once it is deleted.
 */
import { statSync, statfsSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";

const limits = {
  /** Free pages in the database. The log grows to the same size, which is twice its size at a checkpoint. */
  reserveBytes: 8 * 1024 ** 2,
  /** The reserve takes at most this share of the free space. */
  freeShare: 1 / 4,
} as const;

export function reserveSpace(database: DatabaseSync, path: string): void {
  const pragma = (name: string): number =>
    (database.prepare(`pragma ${name}`).all()[0] as Record<string, number>)[name] ?? 0;
  const { bavail, bsize } = statfsSync(path);
  const pageBytes = pragma("page_size");
  const wantedBytes = Math.floor(Math.min(limits.reserveBytes, bavail * bsize * limits.freeShare));
  if (pragma("freelist_count") * pageBytes >= wantedBytes / 2 && statSync(`${path}-wal`).size >= wantedBytes) return;
  // Separate transactions, because SQLite does not write pages that the same transaction frees.
  database.exec(`create table if not exists reserve as select randomblob(${wantedBytes}) as space`);
  database.exec("drop table reserve");
  const logBytes = Math.min(limits.reserveBytes, statSync(`${path}-wal`).size);
  database.exec(`pragma wal_autocheckpoint = ${Math.ceil(logBytes / 2 / pageBytes)}`);
}
