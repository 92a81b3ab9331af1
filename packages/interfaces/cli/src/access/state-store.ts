/**
 * Opens the store of a state folder: a file in it, or a database that several controllers share. `database.json` names
 * that database, so that commands open the same store while no service runs.
 */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { systemClock } from "@trunkline/adapters";
import { Seals, databaseClient, keyFileIn, writeOwn } from "@trunkline/config";
import { openPostgres, openStore } from "@trunkline/store";
import type { ServiceConfig } from "@trunkline/config";
import type { OpenStore, PostgresStore } from "@trunkline/store";
import type { Store } from "@trunkline/ports";
import { storeWith } from "@trunkline/ports";
import { journalPath, stateFolder } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { refuseEmptyDatabase, refuseLostStore } from "./lost-store.ts";

export type Database = NonNullable<ServiceConfig["store"]>;

export type StateStore = Store &
  Pick<PostgresStore, "lastHolder" | "announce" | "seals" | "logins"> &
  Partial<Pick<PostgresStore, "lost" | "keyOf" | "reachOfOthers" | "shareLogin"> & Pick<OpenStore, "reserveSpace">>;

const databaseFile = (folder: string): string => join(folder, "database.json");

/** Stores the address of the database and the names of its certificate and password files, but no secrets. */
export function rememberDatabase(folder: string, database: Database | undefined): void {
  if (database === undefined) rmSync(databaseFile(folder), { force: true });
  else writeOwn(databaseFile(folder), `${JSON.stringify(database)}\n`);
}

export function databaseOf(folder: string): Database | undefined {
  try {
    return JSON.parse(readFileSync(databaseFile(folder), "utf8")) as Database;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

export async function openStateStore(options: GlobalOptions, readOnly: boolean): Promise<StateStore> {
  const database = databaseOf(stateFolder(options));
  if (database !== undefined) {
    const seals = new Seals(keyFileIn(stateFolder(options)));
    const onEmpty = (): void => refuseEmptyDatabase(stateFolder(options));
    return await openPostgres({ address: databaseClient(database), clock: systemClock, readOnly, seals, onEmpty });
  }
  refuseLostStore(journalPath(options));
  return await openStore({ path: journalPath(options), clock: systemClock, readOnly });
}

/** Store for read-only commands: drops audit entries and stored answers. */
export const withoutWrites = (store: Store): Store =>
  storeWith(store, {
    audit: {
      append: async () => undefined,
      page: async (before, limit, span) => await store.audit.page(before, limit, span),
      since: async (after, limit, span) => await store.audit.since(after, limit, span),
      tidy: async () => false,
    },
    answers: {
      find: async () => undefined,
      put: async () => undefined,
      remove: async () => undefined,
      removeOlderThan: async () => undefined,
    },
  });
