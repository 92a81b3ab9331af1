/**
 * Moves the store of a controller from a file into a shared database, or back. Both stores are locked during the copy.
 * The old store is kept; a file is renamed.
 */
import { existsSync, renameSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { sql } from "kysely";
import type { ClientConfig } from "pg";
import { Seals, keyFileIn } from "@trunkline/config";
import { TrunklineError } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { openPostgres } from "./postgres/open-postgres.ts";
import { all } from "./sql/access.ts";
import type { Access } from "./sql/access.ts";
import { copyTables } from "./sql/copy-tables.ts";
import { sqlOf } from "./sql/tables.ts";
import { openStore } from "./sqlite/open-store.ts";
import { restoreStore } from "./sqlite/restore.ts";

export interface MoveStoreOptions {
  readonly to: "database" | "file";
  readonly path: string;
  readonly address: ClientConfig;
  readonly clock: Clock;
}

export interface MovedStore {
  readonly rows: number;
  readonly kept: string | null;
}

/**
 * @throws store.locked if a controller uses either store, store.failed if the target is not empty or a copied row
 * differs.
 */
export async function moveStore(options: MoveStoreOptions): Promise<MovedStore> {
  return options.to === "database" ? await intoDatabase(options) : await intoFile(options);
}

async function intoDatabase({ path, address, clock }: MoveStoreOptions): Promise<MovedStore> {
  if (!existsSync(path)) throw new TrunklineError("store.failed", `there is no store ${path} to move`);
  const from = await openStore({ path, clock });
  let rows: number;
  try {
    const to = await openPostgres({ address, clock, seals: from.seals });
    try {
      rows = await copyTables(from.access, to.access);
      await countOn(to.access);
    } finally {
      await to.close();
    }
  } finally {
    await from.close();
  }
  const kept = `${path}.moved-${clock.timestamp().replaceAll(":", "-")}`;
  for (const suffix of ["-wal", "-shm", ""])
    if (existsSync(`${path}${suffix}`)) renameSync(`${path}${suffix}`, `${kept}${suffix}`);
  return { rows, kept };
}

async function intoFile({ path, address, clock }: MoveStoreOptions): Promise<MovedStore> {
  const staged = `${path}.moving`;
  const remove = (): void => {
    for (const suffix of ["-wal", "-shm", ""]) rmSync(`${staged}${suffix}`, { force: true });
  };
  remove();
  try {
    const from = await openPostgres({ address, clock, seals: new Seals(keyFileIn(dirname(path))) });
    try {
      const to = await openStore({ path: staged, clock });
      let rows: number;
      try {
        rows = await copyTables(from.access, to.access);
      } finally {
        await to.close();
      }
      const { replaced } = await restoreStore({ from: staged, to: path, clock });
      return { rows, kept: replaced };
    } finally {
      await from.close();
    }
  } finally {
    remove();
  }
}

/** Sets PostgreSQL's sequences to continue after the copied rows. */
async function countOn(access: Access): Promise<void> {
  const counted = {
    move: "sequence",
    transition: "sequence",
    batch: "sequence",
    bulk_task: "sequence",
    disk_move: "sequence",
    update_run: "sequence",
    task: "sequence",
    audit: "sequence",
    load_subject: "id",
  };
  for (const [table, column] of Object.entries(counted)) {
    const query = sql`select setval(pg_get_serial_sequence(${table}, ${column}), coalesce(max(${sql.ref(column)}), 0) + 1, false)
      from ${sql.table(table)}`;
    await access.write(() =>
      all({ compile: () => query.compile(sqlOf), toOperationNode: () => query.toOperationNode() }),
    );
  }
}
