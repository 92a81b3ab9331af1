/**
 * SQLite schema and migrations. A transaction that changes the schema also sets `pragma user_version`. Released
 * migrations must not be changed.
 *
 * Version 0 is an empty file, or a journal from before schema versions.
 */
import { TrunklineError, messageOf } from "@trunkline/model";
import type { DatabaseSync } from "node:sqlite";
import { mergeHostTables } from "../sql/merge-host-tables.ts";
import { Connection, codeOf, inTransaction, openReadOnly, restoreHint, storeFailed } from "./connection.ts";
import { runSteps } from "./sqlite-access.ts";

/** "trnk" in the file header identifies a store of Trunkline (sqlite.org/fileformat.html, offset 68). */
const applicationId = 0x74726e6b;

const unknownRequester = `{"by":"unknown","origin":"operator","priority":0,"outlivesProcess":false}`;

/** Migrations by version, also used for PostgreSQL. */
export const migrations: readonly (readonly string[])[] = [
  [
    // The journal from before schema versions. The tables may exist already.
    `create table if not exists move (
       id text primary key, request text not null, state text not null, is_over integer not null,
       created_at text not null, changed_at text not null, report text)`,
    `create table if not exists transition (
       sequence integer primary key autoincrement, move_id text not null references move(id),
       at text not null, event text, state text not null)`,
    "create index if not exists transition_by_move on transition (move_id, sequence)",
    "create table if not exists lease (id integer primary key, pid integer not null, started text not null, command text not null)",

    // Adds sequence numbers, which VACUUM keeps, unlike an implicit rowid, and columns for searching.
    `create table move_numbered (
       sequence integer primary key autoincrement, id text not null unique, request text not null, state text not null,
       is_over integer not null, created_at text not null, changed_at text not null, report text,
       vm text generated always as (request ->> '$.vm') virtual,
       vm_name text generated always as (request ->> '$.vmName') virtual,
       source text generated always as (request ->> '$.source') virtual,
       target text generated always as (request ->> '$.target') virtual) strict`,
    `insert into move_numbered (id, request, state, is_over, created_at, changed_at, report)
       select id, json_insert(request, '$.handover', json('false'), '$.asked', json('${unknownRequester}')),
         state, is_over, created_at, changed_at, report
       from move order by created_at, rowid`,
    "drop table move",
    "alter table move_numbered rename to move",
    "create index move_unfinished on move (sequence) where is_over = 0",
    "create index move_by_vm on move (vm)",
    "create index move_by_vm_name on move (vm_name)",
    "create index move_by_source on move (source)",
    "create index move_by_target on move (target)",

    "alter table lease add column since text",
    // Time when the last holder released the lease. Null while the lease is in use, and after a crash.
    "alter table lease add column released_at text",
    "alter table lease add column url text",

    "create table event (sequence integer primary key autoincrement, at text not null, event text not null) strict",
    "create table host (name text primary key, host text not null) strict",
    "create table automation (id integer primary key check (id = 1), automation text not null) strict",
    "create table evacuation (host text primary key, evacuation text not null) strict",
    `create table user (
       name text primary key, role text not null, password_hash text not null, created_at text not null) strict`,
    `create table credential (
       id text primary key, kind text not null, actor text not null, role text not null,
       secret_hash text not null unique, created_at text not null, expires_at text) strict`,
    `create table audit (
       sequence integer primary key autoincrement, at text not null, actor text not null, role text not null,
       action text not null, subject text not null, status integer not null, request_id text not null) strict`,
    `create table answer (
       actor text not null, key text not null, fingerprint text not null, status integer, body text, at text not null,
       primary key (actor, key)) strict`,
    "create index answer_by_age on answer (at)",
    `pragma application_id = ${applicationId}`,
  ],
  [
    `create table batch (
       sequence integer primary key autoincrement, id text not null unique, is_over integer not null, batch text not null) strict`,
    "create index batch_running on batch (sequence) where is_over = 0",
  ],
  ["create table rule (name text primary key, rule text not null) strict"],
  [
    "create table standby (host text primary key, standby text not null) strict",
    "create table power (id integer primary key check (id = 1), ledger text not null) strict",
  ],
  ["create table pool (name text primary key, pool text not null) strict"],
  ["create table quarantine (host text primary key, quarantine text not null) strict"],
  ["create table alarm (id text primary key, record text not null) strict"],
  ["create table setting (id integer primary key check (id = 1), settings text not null) strict"],
  [
    "create table load_subject (id integer primary key, name text not null unique) strict",
    `create table load (
       span integer not null, slot integer not null, subject integer not null,
       cpu integer, memory integer, received integer, sent integer,
       primary key (span, slot, subject)) strict, without rowid`,
  ],
  [
    `create table definition (
       vm text primary key, name text not null, host text not null, read_at text not null, packed text not null) strict`,
  ],
  [
    "create table failure (host text primary key, failure text not null) strict",
    "create table restart (vm text primary key, restart text not null) strict",
    "create table last_seen (vm text primary key, seen text not null) strict",
  ],
  ["alter table audit add column vms text"],
  [
    "alter table credential add column scopes text",
    "alter table audit add column reason text",
    "alter table audit add column address text",
  ],
  [
    "alter table audit add column previous text",
    "alter table audit add column hash text",
    "create index audit_unchained on audit (sequence) where hash is null",
  ],
  ["create table power_trust (host text primary key, trust text not null) strict"],
  [
    "create table disk_change (vm text primary key, change text not null) strict",
    "create table folder_proof (id text primary key, proof text not null) strict",
  ],
  ["create table replaced_definition (id text primary key, vm text not null, definition text not null) strict"],
  ["create table host_state (host text primary key, record text not null) strict"],
  ["alter table audit add column changes text"],
  [
    "create table placement (vm text primary key, placements text not null) strict",
    `create table bulk_task (
       sequence integer primary key autoincrement, id text not null unique, is_over integer not null,
       record text not null, vms text not null) strict`,
    "create index bulk_task_running on bulk_task (sequence) where is_over = 0",
  ],
  [
    `create table disk_move (
       sequence integer primary key autoincrement, id text not null unique, vm text not null, vm_name text not null,
       host text not null, is_over integer not null, record text not null) strict`,
    "create index disk_move_unfinished on disk_move (sequence) where is_over = 0",
    "create index disk_move_by_vm on disk_move (vm)",
    "create table disk_leftover (id text primary key, leftover text not null) strict",
  ],
  ["create table carried_description (move text primary key, descriptions text not null) strict"],
  ["create table storage_space (space text primary key, history text not null) strict"],
  [
    "create table update_run (sequence integer primary key autoincrement, id text not null unique, run text not null) strict",
  ],
  [
    // The controller adds the open work of earlier versions at its start.
    `create table task (
       sequence integer primary key autoincrement, id text not null unique, parent text, is_over integer not null,
       is_queued integer not null, ended_at text, cancelled_by text, record text not null) strict`,
    "create index task_open on task (is_queued, sequence) where is_over = 0",
    "create index task_by_parent on task (parent, sequence) where parent is not null",
  ],
  ["create table network_reading (device text primary key, reading text not null) strict"],
  [
    "create table login (id text primary key, login text not null) strict",
    // Exists until the secrets of earlier versions are sealed, and their clear text is erased (sql/seal-old-secrets.ts).
    "create table unsealed_secrets (id integer) strict",
  ],
  [
    "alter table load add column cpu_wait integer",
    "alter table load add column disk_latency integer",
    "alter table load add column cpu_peak integer",
    "alter table load add column memory_peak integer",
    "alter table load add column received_peak integer",
    "alter table load add column sent_peak integer",
    "alter table load add column cpu_wait_peak integer",
    "alter table load add column disk_latency_peak integer",
    "alter table load add column received_migrated integer",
    "alter table load add column sent_migrated integer",
    "alter table load add column received_migrating integer",
    "alter table load add column sent_migrating integer",
    // Migrations of earlier versions get no row, so their details never expire.
    "create table move_detail (move text primary key, curves text) strict",
  ],
];

/** The migration to this version also merges older tables. PostgreSQL does that later, see `open-postgres.ts`. */
const hostStateVersion = 18;

const newestVersion = migrations.length;

/** The version after one transaction. A new store is created at once, because readers would take it for an old one. */
export const nextVersion = (version: number): number =>
  version === 0 ? newestVersion : Math.min(version + 1, newestVersion);

/** Upgrades the schema. @param check runs inside each transaction and may throw. */
export function migrate(database: DatabaseSync, path: string, check: () => void): void {
  // Allows replacing tables with references (sqlite.org/lang_altertable.html, "Making Other Kinds Of Table Schema
  // Changes").
  database.exec("pragma foreign_keys = off");
  let version = 0;
  do {
    version = inTransaction(database, () => {
      check();
      const found = versionOf(database, path);
      const goal = nextVersion(found);
      for (let from = found; from < goal; from += 1) advance(database, from);
      return goal;
    });
  } while (version < newestVersion);
  database.exec("pragma foreign_keys = on");
}

function advance(database: DatabaseSync, version: number): void {
  for (const statement of migrations[version] ?? []) database.exec(statement);
  if (version + 1 === hostStateVersion) runSteps(new Connection(database), mergeHostTables());
  database.exec(`pragma user_version = ${version + 1}`);
}

/** @throws store.foreign for other files, other programs' databases and newer versions. */
export function versionOf(database: DatabaseSync, path: string): number {
  const { application_id: owner, user_version: version } = headerOf(database, path);
  if (owner === applicationId && version >= 1 && version <= newestVersion) return version;
  if (owner === applicationId && version > newestVersion)
    throw new TrunklineError(
      "store.foreign",
      `${path} was written by a newer version of Trunkline. Its schema version is ${version}, but this version supports only ${newestVersion}`,
      { details: { version, newestVersion } },
    );
  if (owner === 0 && version === 0) {
    if (tablesOf(database).every((table) => firstTables.has(table))) return 0;
    // Another process may have created the store between the two reads.
    if (headerOf(database, path).application_id !== 0) return versionOf(database, path);
  }
  throw new TrunklineError("store.foreign", `${path} is an SQLite file, but not a Trunkline store`);
}

export function inspectFile(path: string): { readonly version: number; readonly isEmpty: boolean } {
  const database = openToInspect(path);
  try {
    const version = versionOf(database, path);
    if (version === 0 && tablesOf(database).length === 0) return { version, isEmpty: true };
    // Another process may have created the store between the two reads.
    return { version: version === 0 ? versionOf(database, path) : version, isEmpty: false };
  } finally {
    database.close();
  }
}

export const isNewest = (version: number): boolean => version === newestVersion;

const firstTables: ReadonlySet<string> = new Set(["move", "transition", "lease", "sqlite_sequence"]);

function openToInspect(path: string): DatabaseSync {
  try {
    return openReadOnly(path);
  } catch (cause) {
    throw storeFailed(`the store ${path} could not be opened`, cause);
  }
}

function headerOf(database: DatabaseSync, path: string): { application_id: number; user_version: number } {
  try {
    const [row] = database
      .prepare("select application_id, user_version from pragma_application_id, pragma_user_version")
      .all() as { application_id: number; user_version: number }[];
    if (row !== undefined) return row;
  } catch (cause) {
    if (codeOf(cause) !== "SQLITE_NOTADB") throw storeFailed(`the store ${path} could not be read`, cause);
    throw new TrunklineError("store.foreign", `${path} is not an SQLite file (${messageOf(cause)})`, {
      hint: `If it belongs to another program, choose another state folder with --state. Otherwise it is damaged. ${restoreHint}`,
      cause,
    });
  }
  throw new TrunklineError("store.failed", `the header of ${path} could not be read`);
}

function tablesOf(database: DatabaseSync): readonly string[] {
  const rows = database.prepare("select name from sqlite_schema where type = 'table'").all() as { name: string }[];
  return rows.map(({ name }) => name);
}
