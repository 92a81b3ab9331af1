import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { gzipSync } from "node:zlib";
import { DatabaseSync } from "node:sqlite";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { initialState } from "@trunkline/migration";
import { moveId, vmId } from "@trunkline/model";
import { journalHolder } from "./lease.ts";
import { inspectFile, migrate, migrations, versionOf } from "./schema.ts";
import { openStore } from "./open-store.ts";
import { diskMoveOf, frozenClock, requestOf, storeFolder } from "./store.fixture.ts";
import type { StoreFolder } from "./store.fixture.ts";

/** The schema of the first release, which had no version number. */
const firstSchema = [
  "pragma journal_mode = wal",
  `create table if not exists move (
     id text primary key, request text not null, state text not null, is_over integer not null,
     created_at text not null, changed_at text not null, report text)`,
  `create table if not exists transition (
     sequence integer primary key autoincrement, move_id text not null references move(id),
     at text not null, event text, state text not null)`,
  "create index if not exists transition_by_move on transition (move_id, sequence)",
  "create index if not exists move_unfinished on move (is_over, created_at)",
  "create table if not exists lease (id integer primary key, pid integer not null, started text not null, command text not null)",
] as const;

/** Releases up to this version stored definitions without the identity of their disks. */
const versionBeforeDisks = 15;
const versionBeforeDiskMoves = 20;
const releasedVersions = [6, 15, 24, 25, 26];

let folder: StoreFolder;
beforeEach(() => {
  folder = storeFolder();
  mkdirSync(dirname(folder.path), { recursive: true });
});
afterEach(() => {
  folder.remove();
});

function writeFirstVersion(): void {
  const database = new DatabaseSync(folder.path);
  for (const statement of firstSchema) database.exec(statement);
  const add = database.prepare("insert into move values (?, ?, ?, ?, ?, ?, ?)");
  const follow = database.prepare("insert into transition (move_id, at, event, state) values (?, ?, ?, ?)");
  for (const [id, second, isOver] of [
    ["later", 20, 0],
    ["sooner", 10, 1],
  ] as const) {
    const { handover: _, asked: __, ...request } = requestOf(id);
    const state = JSON.stringify(isOver === 1 ? { phase: "cancelled" } : initialState("client"));
    const at = `2026-01-01T00:00:${second}.000Z`;
    add.run(id, JSON.stringify(request), state, isOver, at, at, isOver === 1 ? '{"outcome":"cancelled"}' : null);
    follow.run(id, at, null, JSON.stringify(initialState("client")));
    follow.run(id, at, '{"kind":"cancel-requested"}', state);
  }
  database.prepare("insert into lease values (1, 999999, 'another-boot/1', 'migrate vm1 --to h2')").run();
  database.close();
}

describe("the schema of the store", () => {
  it("upgrades a store of the first version without losses", async () => {
    writeFirstVersion();
    const store = await openStore({ path: folder.path, clock: frozenClock });
    // The details of migrations from before the upgrade never expire.
    expect(await store.tasks.pruneDetails("2999-01-01T00:00:00.000Z", () => false, new AbortController().signal)).toBe(
      0,
    );
    const moves = await store.journal.listMoves(10);
    const origin = { by: "unknown", origin: "operator", priority: 0, outlivesProcess: false };
    expect(moves.map((move) => move.request)).toEqual([
      requestOf("later", { asked: origin as never }),
      requestOf("sooner", { asked: origin as never }),
    ]);
    expect(moves.map(({ createdAt, report }) => [createdAt, report])).toEqual([
      ["2026-01-01T00:00:20.000Z", null],
      ["2026-01-01T00:00:10.000Z", { outcome: "cancelled" }],
    ]);
    expect((await store.journal.unfinished()).map((move) => move.request.id)).toEqual(["later"]);
    expect(
      (await store.journal.transitions(moveId("sooner"))).map(({ event, state }) => [event?.kind, state.phase]),
    ).toEqual([
      [undefined, "queued"],
      ["cancel-requested", "cancelled"],
    ]);
    expect(store.lastHolder).toEqual({ pid: 999999, command: "migrate vm1 --to h2", since: null, releasedAt: null });
    await store.journal.append(moveId("later"), { kind: "cancel-requested" }, { phase: "cancelled" });
    await store.journal.addMove(requestOf("new"), initialState("client"));
    await store.close();

    const again = await openStore({ path: folder.path, clock: frozenClock });
    expect((await again.journal.listMoves(10)).map((move) => move.request.id)).toEqual(["new", "later", "sooner"]);
    await again.close();
  });

  it("keeps definitions of a release that did not identify disks", async () => {
    const vm = "6f1d9d1e-1111-4222-8333-abcdefabcdef";
    const kept = { vm, name: "web", host: "h1", readAt: "now", xml: "<domain/>", isAutostarted: true, lacks: [] };
    const database = new DatabaseSync(folder.path);
    for (const [at, statements] of migrations.slice(0, versionBeforeDisks).entries())
      for (const statement of [...statements, `pragma user_version = ${at + 1}`]) database.exec(statement);
    const packed = gzipSync(JSON.stringify(kept)).toString("base64");
    database.prepare("insert into definition values (?, 'web', 'h1', 'now', ?)").run(vm, packed);
    database.close();
    const store = await openStore({ path: folder.path, clock: frozenClock });
    expect(await store.definitions.find(vmId(vm))).toEqual(kept);
    expect(await store.definitions.diskChanges()).toEqual([]);
    expect(await store.definitions.folderProofs()).toEqual([]);
    await store.close();
  });

  it("adds disk moves to a store of a release that had none", async () => {
    const database = new DatabaseSync(folder.path);
    for (const [at, statements] of migrations.slice(0, versionBeforeDiskMoves).entries())
      for (const statement of [...statements, `pragma user_version = ${at + 1}`]) database.exec(statement);
    database.exec("insert into batch (id, is_over, batch) values ('b1', 0, '{}')");
    database.close();
    const store = await openStore({ path: folder.path, clock: frozenClock });
    expect(await store.intents.runningBatches()).toEqual([{}]);
    expect([await store.disks.unfinishedMoves(), await store.disks.leftovers()]).toEqual([[], []]);
    await store.disks.putMove(diskMoveOf("a"));
    expect(await store.disks.unfinishedMoves()).toEqual([diskMoveOf("a")]);
    await store.close();
  });

  it.each([6, 15])("merges the tables of version %i that describe hosts into one record per host", async (version) => {
    const database = new DatabaseSync(folder.path);
    for (const [at, statements] of migrations.slice(0, version).entries())
      for (const statement of [...statements, `pragma user_version = ${at + 1}`]) database.exec(statement);
    const add = (table: string, record: { readonly host: string }): void =>
      void database.prepare(`insert into ${table} values (?, ?)`).run(record.host, JSON.stringify(record));
    const evacuation = (host: string, requestedBy: string) => ({
      host,
      requestedBy,
      requestedAt: "then",
      state: "done",
      vms: [],
    });
    const standby = (host: string, phase: string, staysInMaintenance = false) => ({ host, phase, staysInMaintenance });
    const quarantine = { since: "then", by: "ann", reason: "a fan", until: null };
    const old = {
      user: evacuation("by-user-dpm", "dpm"),
      asleep: evacuation("asleep", "dpm"),
      awake: evacuation("awake", "dpm"),
      kept: evacuation("kept", "dpm"),
    };
    for (const each of Object.values(old)) add("evacuation", each);
    add("standby", standby("asleep", "asleep"));
    add("standby", standby("awake", "awake"));
    add("standby", standby("kept", "asleep", true));
    add("quarantine", { host: "kept", ...quarantine });
    if (version === 15) {
      add("failure", { host: "asleep" });
      add("power_trust", { host: "trusted" });
    }
    database.close();

    const store = await openStore({ path: folder.path, clock: frozenClock });
    const maintenance = (host: string) => ({
      by: "operator",
      kind: "maintenance",
      actor: "dpm",
      fix: `trunkline host maintenance exit ${host}`,
      since: "then",
    });
    expect(await store.intents.hostRecords()).toMatchObject([
      {
        host: "asleep",
        holds: [],
        evacuation: old.asleep,
        standby: standby("asleep", "asleep"),
        ...(version === 15 ? { failure: { host: "asleep" } } : {}),
      },
      { host: "awake", holds: [], standby: standby("awake", "awake") },
      { host: "by-user-dpm", holds: [maintenance("by-user-dpm")], evacuation: old.user },
      {
        host: "kept",
        holds: [maintenance("kept"), { by: "operator", kind: "quarantine", actor: "ann", why: "a fan", until: null }],
        evacuation: old.kept,
      },
      ...(version === 15 ? [{ host: "trusted", holds: [], powerTrust: { host: "trusted" } }] : []),
    ]);
    const [, awake] = await store.intents.hostRecords();
    expect(awake).not.toHaveProperty("evacuation");
    await store.close();
    const merged = new DatabaseSync(folder.path);
    const left =
      "select name from sqlite_schema where name in ('evacuation','quarantine','standby','failure','power_trust')";
    expect(merged.prepare(left).all()).toEqual([]);
    merged.close();
  });

  it.each(releasedVersions)(
    "opens version %i with the records that are only in its write-ahead log",
    async (version) => {
      const running = folder.file("running.db");
      const database = new DatabaseSync(running, { enableForeignKeyConstraints: false });
      database.exec("pragma journal_mode = wal");
      for (const [at, statements] of migrations.slice(0, version).entries())
        for (const statement of [...statements, `pragma user_version = ${at + 1}`]) database.exec(statement);
      database.exec("pragma wal_checkpoint(truncate)");
      database.exec(`insert into host values ('h1', '{"name":"h1"}')`);
      // The small cache makes SQLite write the pages of the open transaction to the log.
      database.exec("pragma cache_size = 1; begin");
      database.exec("insert into host values ('uncommitted', hex(randomblob(200000)))");
      // The copies are what a killed process leaves behind.
      for (const suffix of ["", "-wal"]) copyFileSync(`${running}${suffix}`, `${folder.path}${suffix}`);
      database.close();

      const store = await openStore({ path: folder.path, clock: frozenClock });
      expect(await store.intents.hosts()).toEqual([{ name: "h1" }]);
      await store.close();
    },
  );

  it("keeps the foreign keys between its tables", async () => {
    writeFirstVersion();
    await (await openStore({ path: folder.path, clock: frozenClock })).close();
    const database = new DatabaseSync(folder.path);
    expect(database.prepare("pragma foreign_key_check").all()).toEqual([]);
    expect(() => database.exec("insert into transition (move_id, at, state) values ('nobody', '', '')")).toThrow(
      /FOREIGN KEY/,
    );
    database.close();
  });

  it("is not upgraded by a reader, whose error names the commands that upgrade it", async () => {
    writeFirstVersion();
    const before = readFileSync(folder.path);
    await expect(openStore({ path: folder.path, clock: frozenClock, readOnly: true })).rejects.toMatchObject({
      code: "store.failed",
      hint: expect.stringContaining("a command that writes") as string,
    });
    expect(journalHolder(folder.path)).toBeUndefined();
    expect(readFileSync(folder.path).equals(before)).toBe(true);
  });

  const foreignFiles: readonly (readonly [string, (path: string) => void])[] = [
    [
      "a file that is not an SQLite database",
      (path) => {
        writeFileSync(path, "name: not a database\n".repeat(99));
      },
    ],
    [
      "an SQLite file of another program",
      (path) => {
        make(path, "create table song (title text)");
      },
    ],
    [
      "an SQLite file with the ID of another program",
      (path) => {
        make(path, "pragma application_id = 77");
      },
    ],
    [
      "an SQLite file with a schema version of another program",
      (path) => {
        make(path, "pragma user_version = 1");
      },
    ],
    [
      "a store of a newer version",
      (path) => {
        make(path, "pragma application_id = 0x74726e6b", "pragma user_version = 999");
      },
    ],
  ];
  it.each(foreignFiles)("refuses %s without changing it", async (_, write) => {
    write(folder.path);
    const before = readFileSync(folder.path);
    for (const readOnly of [false, true])
      await expect(openStore({ path: folder.path, clock: frozenClock, readOnly })).rejects.toMatchObject({
        code: "store.foreign",
      });
    expect(() => journalHolder(folder.path)).toThrow(expect.objectContaining({ code: "store.foreign" }) as Error);
    expect(readFileSync(folder.path).equals(before)).toBe(true);
  });

  it("is empty or complete for a reader while another process creates it", () => {
    const database = new DatabaseSync(folder.path);
    database.exec("pragma journal_mode = wal");
    const exec = database.exec.bind(database);
    const seen = new Set<string>();
    database.exec = (source: string) => {
      exec(source);
      const { version, isEmpty } = inspectFile(folder.path);
      seen.add(isEmpty ? "empty" : `version ${version}`);
    };
    migrate(database, folder.path, () => undefined);
    database.close();
    expect([...seen]).toEqual(["empty", `version ${migrations.length}`]);
  });

  it("is recognized even if another process is just creating the store", async () => {
    await (await openStore({ path: folder.path, clock: frozenClock })).close();
    const database = new DatabaseSync(folder.path);
    const version = versionOf(database, folder.path);
    const prepare = database.prepare.bind(database);
    let isNew = true;
    database.prepare = (source: string) => {
      if (!isNew) return prepare(source);
      isNew = false;
      return prepare("select 0 as application_id, 0 as user_version");
    };
    expect(versionOf(database, folder.path)).toBe(version);
    database.close();
  });
});

function make(path: string, ...statements: readonly string[]): void {
  const database = new DatabaseSync(path);
  for (const statement of statements) database.exec(statement);
  database.close();
}
