/**
 * Store in one SQLite file with a write-ahead log, `synchronous=FULL` and a single writer.
 *
 * Opening for writing checks all pages, upgrades the schema and takes the lease. Opening for reading changes nothing
 * and returns an empty store if the file does not exist.
 *
 * `successor` simulates a restart of the process: the database remains, and the old store refuses all further calls.
 */
import { closeSync, existsSync, openSync } from "node:fs";
import { dirname } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { TrunklineError } from "@trunkline/model";
import { steadyClock } from "@trunkline/ports";
import type { Clock, SharedLogins, Store } from "@trunkline/ports";
import { Seals, giveToFolderOwner, keyFileIn, makeFolder } from "@trunkline/config";
import type { Access } from "../sql/access.ts";
import { markerTable, sealOldSecrets } from "../sql/seal-old-secrets.ts";
import { SqlStore } from "../sql/sql-store.ts";
import { SqliteAccess } from "./sqlite-access.ts";
import { backUp, noStore } from "./backup.ts";
import { Connection, attempt, inMemory, inTransaction, openReadOnly, openWritable, storeFailed } from "./connection.ts";
import { refuseDamagedStore } from "./damage.ts";
import { announce, refuseHeld, releaseLease, takeLease } from "./lease.ts";
import type { LastHolder } from "./lease.ts";
import { inspectFile, isNewest, migrate } from "./schema.ts";
import { reserveSpace } from "./reserve-space.ts";
import { identityOf } from "./identity.ts";
import type { StoreSelf } from "../sql/sql-store.ts";

export interface StoreOptions {
  /** File path, or ":memory:" for a temporary database. */
  readonly path: string;
  readonly clock: Clock;
  readonly readOnly?: boolean;
  readonly keptEvents?: number;
}

export interface OpenStore extends Store, Pick<SharedLogins, "logins"> {
  /** Their key is in the folder of the store. */
  readonly seals: Seals;
  readonly access: Access;
  readonly lastHolder: LastHolder | null;
  announce(url: string): Promise<void>;
  /** Reserves space for writes on a full disk, or refills the reserve. */
  reserveSpace(): void;
  successor(clock?: Clock): OpenStore;
}

export async function openStore(options: StoreOptions): Promise<OpenStore> {
  const readOnly = options.readOnly ?? false;
  const database = readOnly ? openToRead(options.path) : openToWrite(options.path);
  try {
    const seals = new Seals(options.path === inMemory ? undefined : keyFileIn(dirname(options.path)));
    const identity = identityOf(options.path);
    const store = new SqliteStore(database, new Connection(database), { ...options, readOnly, seals, identity }, false);
    const isUnsealed =
      !readOnly && database.prepare("select 1 from sqlite_schema where name = ?").all(markerTable).length > 0;
    if (isUnsealed) await sealOldSecrets(store, async () => options.path === inMemory || eraseOldPages(database));
    return store;
  } catch (cause) {
    database.close();
    throw storeFailed(`the store ${options.path} could not be opened`, cause);
  }
}

/**
 * Free pages and the log keep the content of changed rows. A full disk or another reader can prevent their removal,
 * which must not keep the controller from starting.
 */
function eraseOldPages(database: DatabaseSync): boolean {
  try {
    database.exec("vacuum");
    return database.prepare("pragma wal_checkpoint(truncate)").all()[0]?.["busy"] === 0;
  } catch {
    return false;
  }
}

type SealedOptions = StoreOptions & StoreSelf;

class SqliteStore extends SqlStore<SqliteAccess> implements OpenStore {
  readonly lastHolder: LastHolder | null;
  readonly #database: DatabaseSync;
  readonly #connection: Connection;
  readonly #options: SealedOptions;

  constructor(database: DatabaseSync, connection: Connection, options: SealedOptions, isSuccessor: boolean) {
    const { clock, path, readOnly = false } = options;
    super(new SqliteAccess(connection, steadyClock(clock), readOnly), options, options.keptEvents);
    this.#database = database;
    this.#connection = connection;
    this.#options = options;
    this.lastHolder = readOnly ? null : takeOwnership(database, path, clock.timestamp(), isSuccessor);
  }

  async announce(url: string): Promise<void> {
    this.access.inOneGo(() => {
      announce(this.#database, url);
    });
  }

  reserveSpace(): void {
    this.access.check();
    const { path } = this.#options;
    if (path !== inMemory) attempt("written", () => reserveSpace(this.#database, path));
  }

  successor(clock?: Clock): OpenStore {
    this.#end("another process has taken over this store");
    return new SqliteStore(this.#database, this.#connection, { ...this.#options, ...(clock && { clock }) }, true);
  }

  async backup(path: string): Promise<void> {
    this.access.check();
    const { path: own, readOnly = false } = this.#options;
    if (readOnly && own !== inMemory && !existsSync(own)) throw noStore(own);
    await backUp(this.#database, path, this.access.clock.timestamp());
  }

  async close(): Promise<void> {
    if (this.access.isOver) return;
    if (!this.access.readOnly) this.#release();
    this.#end("the store was closed");
    this.#connection.close();
  }

  /**
   * Ignores errors, so that a full disk cannot prevent the process from ending. The lease of a dead process is free
   * anyway.
   */
  #release(): void {
    try {
      this.access.inOneGo(() => {
        releaseLease(this.#database, this.access.clock.timestamp());
      });
    } catch {
      return;
    }
  }

  #end(why: string): void {
    this.access.end(why);
    this.events.forgetListeners();
  }
}

/** Upgrades the schema and takes the lease. For an heir, the lease already names this process. */
function takeOwnership(database: DatabaseSync, path: string, at: string, isSuccessor: boolean): LastHolder | null {
  const check = (): void => {
    if (!isSuccessor) refuseHeld(database, path);
  };
  migrate(database, path, check);
  return inTransaction(database, () => {
    check();
    return takeLease(database, at);
  });
}

function openToWrite(path: string): DatabaseSync {
  try {
    if (path !== inMemory) {
      makeFolder(dirname(path));
      const isNew = !existsSync(path);
      // Restricts access, because the file contains hashes of secrets.
      closeSync(openSync(path, "a", 0o600));
      if (isNew) giveToFolderOwner(path);
      if (!inspectFile(path).isEmpty) refuseDamagedStore(path);
    }
    const database = openWritable(path);
    database.exec("pragma journal_mode = wal");
    database.exec("pragma synchronous = full");
    return database;
  } catch (cause) {
    throw storeFailed(`the store ${path} could not be opened`, cause);
  }
}

function openToRead(path: string): DatabaseSync {
  if (path === inMemory || !existsSync(path)) return emptyStore();
  const { version, isEmpty } = inspectFile(path);
  if (isEmpty) return emptyStore();
  if (!isNewest(version))
    throw new TrunklineError("store.failed", `the store ${path} has the schema of an older version of Trunkline`, {
      hint: "Make a backup with trunkline store backup FILE. Then start trunkline serve or run a command that writes, which updates the store.",
    });
  return attempt("opened", () => openReadOnly(path));
}

function emptyStore(): DatabaseSync {
  const database = openWritable(inMemory);
  migrate(database, inMemory, () => undefined);
  return database;
}
