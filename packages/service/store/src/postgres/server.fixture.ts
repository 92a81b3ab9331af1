/** Starts a private PostgreSQL server for tests with `tools/repo-checks/postgres`. */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { ClientConfig } from "pg";

const call = promisify(execFile);
const script = join(import.meta.dirname, "../../../../../tools/repo-checks/postgres");

export interface PostgresServer {
  /** Folder of the server's socket. */
  readonly folder: string;
  /** Creates a new, empty schema, which works like a separate database. */
  schema(): Promise<ClientConfig>;
  restart(): Promise<void>;
  stop(): Promise<void>;
}

/** Returns a port without a listener. */
export async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/** @param settings additional lines for postgresql.conf. */
export async function startPostgres(settings: readonly string[] = []): Promise<PostgresServer> {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-postgres-"));
  // The tests do not simulate power failures, so they do not need fsync.
  await call(script, ["start", folder, "fsync=off", ...settings]);
  let schemas = 0;
  return {
    folder,
    schema: async () => {
      schemas += 1;
      const name = `s${schemas}`;
      await call("psql", ["-h", folder, "-U", "trunkline", "-qc", `create schema ${name}`, "postgres"]);
      return { host: folder, user: "trunkline", database: "postgres", options: `-c search_path=${name}` };
    },
    restart: async () => {
      await call(script, ["restart", folder]);
    },
    stop: async () => {
      await call(script, ["stop", folder]);
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
