import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runCommand } from "../command.ts";
import { processorSecondsWithChildren } from "../process-time.ts";

const script = fileURLToPath(new URL("../../../../tools/repo-checks/postgres", import.meta.url));

/** Inserted, updated and deleted rows, and bytes of the write-ahead log, since the server started. */
export interface Written {
  readonly rows: number;
  readonly bytes: number;
}

export interface Database {
  readonly url: string;
  written(): Promise<Written>;
  readonly processorS: number;
}

export async function withDatabase<T>(signal: AbortSignal, work: (database: Database) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-postgres-"));
  try {
    await runCommand([script, "start", folder], signal);
    const selection =
      "select tup_inserted + tup_updated + tup_deleted, pg_current_wal_lsn() - '0/0' from pg_stat_database";
    const query = [
      "psql",
      "-h",
      folder,
      "-U",
      "trunkline",
      "-Atc",
      `${selection} where datname = 'postgres'`,
      "postgres",
    ];
    return await work({
      url: `postgres://trunkline@localhost/postgres?host=${folder}`,
      get processorS() {
        return processorSecondsWithChildren(
          Number.parseInt(readFileSync(join(folder, "data/postmaster.pid"), "utf8"), 10),
        );
      },
      written: async () => {
        const [rows = Number.NaN, bytes = Number.NaN] = (await runCommand(query, signal)).stdout.split("|").map(Number);
        return { rows, bytes };
      },
    });
  } finally {
    await runCommand([script, "stop", folder], AbortSignal.timeout(stopMs)).catch(() => undefined);
    rmSync(folder, { recursive: true, force: true });
  }
}

const stopMs = 30_000;
