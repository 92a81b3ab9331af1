/** Creates a new, empty database for each test of the contract suite, in SQLite or PostgreSQL. */
import { afterEach, beforeEach } from "vitest";
import { assert } from "@trunkline/model";
import type { Store } from "@trunkline/ports";

export interface Database {
  /** Opens the store. Can be called again after the store was closed, like a restart of the controller. */
  open(keptEvents?: number): Promise<Store>;
  remove(): Promise<void>;
}

export type NewDatabase = () => Promise<Database>;

export interface Opened {
  readonly store: Store;
  /** Closes the store and opens it again, like the next process. */
  restart(keptEvents?: number): Promise<void>;
}

/** Provides a new store for each test of the calling suite. */
export function eachWithStore(create: NewDatabase, keptEvents?: number): Opened {
  let database: Database | undefined;
  let store: Store | undefined;
  const current = (): Store => {
    assert(store !== undefined, "a store is open while a test runs");
    return store;
  };
  beforeEach(async () => {
    database = await create();
    store = await database.open(keptEvents);
  });
  afterEach(async () => {
    await store?.close();
    await database?.remove();
  });
  return {
    get store() {
      return current();
    },
    restart: async (kept) => {
      await current().close();
      store = await database?.open(kept);
    },
  };
}
