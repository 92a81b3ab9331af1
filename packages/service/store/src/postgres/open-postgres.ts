/**
 * Opens a store in a PostgreSQL database that several controllers share. Opening for writing upgrades the schema and
 * takes the lease. Opening for reading changes nothing.
 */
import { hash } from "node:crypto";
import { sql } from "kysely";
import type { ClientConfig } from "pg";
import { Seals } from "@trunkline/config";
import { TrunklineError } from "@trunkline/model";
import type { Clock, SharedLogins, Store, StoredLogin } from "@trunkline/ports";
import { first } from "../sql/access.ts";
import type { Access, Query, Steps } from "../sql/access.ts";
import { mergeHostTables } from "../sql/merge-host-tables.ts";
import { markerTable, sealOldSecrets } from "../sql/seal-old-secrets.ts";
import { SqlStore, loginRowOf } from "../sql/sql-store.ts";
import { queryOf } from "../sql/tables.ts";
import type { LastHolder } from "../sqlite/lease.ts";
import { databaseFailed, openConnections } from "./connections.ts";
import type { Connections } from "./connections.ts";
import { Lease, leaderOf } from "./lease.ts";
import type { Leader } from "./lease.ts";
import { PostgresAccess } from "./postgres-access.ts";
import { reachOfOthers, reportReach } from "./reach.ts";
import type { HostReachCount } from "./reach.ts";
import { migrate, refuseOlder, versionOf } from "./schema.ts";
import { storeLimits } from "../limits.ts";
import { postgresLimits } from "./limits.ts";
import type { StoreSelf } from "../sql/sql-store.ts";

const limits = {
  eventPollMs: 250,
} as const;

export interface PostgresOptions {
  readonly address: ClientConfig;
  readonly clock: Clock;
  readonly readOnly?: boolean;
  readonly keptEvents?: number;
  /** Absent: secrets can be read only by this process, and those of earlier versions stay as they are. */
  readonly seals?: Seals;
  /** Is called before anything is written to an empty database, and may throw to refuse it. */
  readonly onEmpty?: () => void;
}

export interface PostgresStore extends Store, SharedLogins {
  readonly seals: Seals;
  readonly access: Access;
  readonly lastHolder: LastHolder | null;
  /** Aborts when this process loses the lease. Never aborts for readers. */
  readonly lost: AbortSignal;
  announce(url: string, certificate?: string | null): Promise<void>;
  leader(): Promise<Leader | undefined>;
  introduce(controller: string, publicKey: string): Promise<void>;
  keyOf(controller: string): Promise<string | undefined>;
  reportReach(controller: string, reach: HostReachCount): Promise<void>;
  reachOfOthers(controller: string): Promise<readonly HostReachCount[]>;
  /** Passes events of other controllers to a reader's listeners until the signal aborts. */
  listen(signal: AbortSignal): Promise<void>;
}

export async function openPostgres(options: PostgresOptions): Promise<PostgresStore> {
  const { address, clock, readOnly = false, keptEvents, seals } = options;
  const connections = await openConnections(address);
  try {
    await prepare(connections, options);
    const identity = await identityOf(connections);
    const lease = readOnly ? undefined : await Lease.take(connections.lease, clock);
    const store = new OpenedStore(connections, clock, lease, { identity, seals: seals ?? new Seals() }, keptEvents);
    if (!readOnly) await store.access.write(mergeOldTables);
    if (!readOnly && seals !== undefined && (await store.access.all(tableNamed(markerTable))).length > 0)
      await sealOldSecrets(store, async () => await eraseOldRows(connections));
    return store;
  } catch (cause) {
    await connections.close();
    throw databaseFailed("the database could not be opened", cause);
  }
}

/**
 * Merges tables that a leader of an earlier version used until its lease ended. It could not write its data if they were
 * merged with the upgrade of the schema.
 */
function* mergeOldTables(): Steps<void> {
  if ((yield* first(tableNamed("evacuation"))) !== undefined) yield* mergeHostTables();
}

const tableNamed = (name: string): Query =>
  queryOf(sql`select 1 from pg_tables where schemaname = current_schema() and tablename = ${name}`);

/** A table's file keeps the old versions of its rows. A failure must not keep the controller from leading. */
const eraseOldRows = async ({ readers }: Connections): Promise<boolean> =>
  await readers.query("vacuum full setting, definition, replaced_definition").then(
    () => true,
    () => false,
  );

/** The standbys of a server have its system identifier, and a dump that is restored on another server does not. */
async function identityOf({ readers }: Connections): Promise<string> {
  const place = "current_database() || ' ' || current_schema()";
  const { rows } = await readers
    .query<{ readonly place: string }>(`select system_identifier || ' ' || ${place} as place from pg_control_system()`)
    // Some hosted servers forbid this function. Two equal identities are still found, but only after two renewals.
    .catch(async () => await readers.query<{ readonly place: string }>(`select ${place} as place`));
  return hash("sha256", rows[0]?.place ?? "");
}

async function prepare({ writer }: Connections, { readOnly = false, onEmpty }: PostgresOptions): Promise<void> {
  const client = await writer.connect();
  try {
    if (onEmpty !== undefined && (await versionOf(client)) === 0) onEmpty();
    await (readOnly ? refuseOlder(client) : migrate(client));
  } finally {
    client.release();
  }
}

class OpenedStore extends SqlStore<PostgresAccess> implements PostgresStore {
  readonly lastHolder: LastHolder | null;
  readonly lost: AbortSignal;
  readonly #connections: Connections;
  readonly #clock: Clock;
  readonly #lease: Lease | undefined;
  #closed: Promise<void> | undefined;

  constructor(
    connections: Connections,
    clock: Clock,
    lease: Lease | undefined,
    own: StoreSelf,
    keptEvents: number | undefined,
  ) {
    super(new PostgresAccess(connections, clock, lease), own, keptEvents);
    this.#connections = connections;
    this.#clock = clock;
    this.#lease = lease;
    this.lastHolder = lease?.lastHolder ?? null;
    this.lost = lease?.lost ?? new AbortController().signal;
  }

  async announce(url: string, certificate: string | null = null): Promise<void> {
    if (this.#lease === undefined) throw new TrunklineError("store.failed", "the store was opened as read-only");
    await this.#lease.announce(url, certificate);
  }

  async leader(): Promise<Leader | undefined> {
    return await leaderOf(this.#connections.lease);
  }

  /** Needs no lease, because the leader does not depend on this table. */
  async introduce(controller: string, publicKey: string): Promise<void> {
    await this.#connections.readers.query(
      `with forgotten as (delete from controller where seen < clock_timestamp() - interval '${postgresLimits.controllerKeyMs} ms')
       insert into controller values ($1, $2, clock_timestamp())
       on conflict (id) do update set public_key = excluded.public_key, seen = excluded.seen`,
      [controller, publicKey],
    );
  }

  async shareLogin(login: StoredLogin): Promise<void> {
    await this.#connections.readers.query(
      "insert into login values ($1, $2) on conflict (id) do update set login = excluded.login",
      loginRowOf(login),
    );
  }

  async keyOf(controller: string): Promise<string | undefined> {
    const { rows } = await this.#connections.readers.query<{ readonly public_key: string }>(
      "select public_key from controller where id = $1",
      [controller],
    );
    return rows[0]?.public_key;
  }

  async reportReach(controller: string, reach: HostReachCount): Promise<void> {
    await reportReach(this.#connections.readers, controller, reach);
  }

  async reachOfOthers(controller: string): Promise<readonly HostReachCount[]> {
    return await reachOfOthers(this.#connections.readers, controller);
  }

  async listen(signal: AbortSignal): Promise<void> {
    let last = (await this.events.range()).newest;
    while (!signal.aborted) {
      // Without a reply from the database there are no new events.
      const events = await this.events.since(last, storeLimits.eventRows).catch(() => []);
      this.events.deliver(events);
      last = events.at(-1)?.sequence ?? last;
      await this.#clock.sleep(limits.eventPollMs, signal).catch(() => undefined);
    }
  }

  async backup(): Promise<void> {
    throw new TrunklineError("store.failed", "a PostgreSQL database cannot be backed up to an SQLite file", {
      hint: "Use the backup tool of PostgreSQL: pg_dump",
    });
  }

  async close(): Promise<void> {
    this.#closed ??= this.#close();
    await this.#closed;
  }

  async #close(): Promise<void> {
    this.events.forgetListeners();
    await this.access.end();
    await this.#lease?.release();
    await this.#connections.close();
  }
}
