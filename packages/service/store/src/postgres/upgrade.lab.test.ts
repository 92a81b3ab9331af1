/** Controllers of two versions with a common database, while they are upgraded one after the other. */
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { initialState } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { ClientConfig } from "pg";
import { systemClock } from "@trunkline/adapters";
import { Seals } from "@trunkline/config";
import { migrations } from "../sqlite/schema.ts";
import { diskMoveOf, requestOf } from "../sqlite/store.fixture.ts";
import { openConnections } from "./connections.ts";
import { openPostgres } from "./open-postgres.ts";
import type { PostgresStore } from "./open-postgres.ts";
import { refuseOlder } from "./schema.ts";
import { startPostgres } from "./server.fixture.ts";
import type { PostgresServer } from "./server.fixture.ts";

let server: PostgresServer;
beforeAll(async () => {
  server = await startPostgres();
});
afterAll(async () => {
  await server.stop();
});

const open = async (address: ClientConfig, readOnly = false): Promise<PostgresStore> =>
  await openPostgres({ address, clock: systemClock, readOnly });

async function change(address: ClientConfig, ...statements: readonly string[]): Promise<void> {
  const connections = await openConnections(address);
  for (const statement of statements) await connections.writer.query(statement);
  await connections.close();
}

/** Changes that a newer version makes at its start: it only adds to the schema. */
const byNewerVersion = [
  "create table novelty (name text primary key)",
  "alter table audit add column novelty text",
  "alter table lease add column novelty text",
  "update trunkline set version = version + 1",
];

it("a caller can refuse an empty database, which then stays empty", async () => {
  const address = await server.schema();
  const onEmpty = (): never => {
    throw new Error("lost");
  };
  await expect(openPostgres({ address, clock: systemClock, onEmpty })).rejects.toThrow("lost");
  await expect(open(address, true)).rejects.toThrow("the database is empty");
  await (await open(address)).close();
  await (await openPostgres({ address, clock: systemClock, onEmpty })).close();
});

it("a database is empty or complete for a reader while a controller creates it", async () => {
  const address = await server.schema();
  const connections = await openConnections(address);
  const reader = await connections.writer.connect();
  const errors = new Set<string>();
  const isComplete = async (): Promise<boolean> => {
    try {
      await refuseOlder(reader);
      return true;
    } catch (error) {
      errors.add(messageOf(error));
      return false;
    }
  };
  await isComplete();
  const [leader] = await Promise.all([open(address), vi.waitUntil(isComplete, { interval: 1, timeout: 30_000 })]);
  reader.release();
  await Promise.all([connections.close(), leader.close()]);
  expect([...errors]).toEqual(["the database is empty"]);
});

it("a leader and its followers continue after a newer version has extended the database", async () => {
  const address = await server.schema();
  const leader = await open(address);
  const follower = await open(address, true);
  await change(address, ...byNewerVersion);

  await leader.journal.addMove(requestOf("a"), initialState("client"));
  const auditEntry = { actor: "ann", role: "admin", action: "moves.create", subject: "vm1", status: 201 } as const;
  await leader.audit.append({ ...auditEntry, at: systemClock.timestamp(), requestId: "r" });
  expect((await follower.journal.unfinished()).map(({ request }) => request.id)).toEqual(["a"]);
  expect(await follower.leader()).toBeDefined();

  // New processes of the older version, and followers that want to take over, are refused and change nothing.
  for (const readOnly of [true, false])
    await expect(open(address, readOnly)).rejects.toMatchObject({
      code: "store.foreign",
      message: expect.stringContaining("written by a newer version of Trunkline") as string,
    });
  await leader.close();
  await expect(open(address)).rejects.toMatchObject({ code: "store.foreign" });
  expect(await follower.leader()).toBeUndefined();
  await follower.close();
});

it("a newer leader merges the host tables that the older leader wrote until its end", async () => {
  const address = await server.schema();
  await (await open(address)).close();
  const evacuation = { host: "h1", requestedBy: "ann", requestedAt: "then", state: "done", vms: [] };
  await change(
    address,
    ...["evacuation", "quarantine", "standby", "failure"].map(
      (name) => `create table ${name} (host text primary key, ${name} text not null)`,
    ),
    "create table power_trust (host text primary key, trust text not null)",
    `insert into evacuation values ('h1', '${JSON.stringify(evacuation)}')`,
  );
  for (const _ of ["merges", "finds nothing to merge"]) {
    const store = await open(address);
    expect(await store.intents.hostRecords()).toMatchObject([
      { host: "h1", holds: [{ by: "operator", kind: "maintenance", actor: "ann" }], evacuation },
    ]);
    await store.close();
  }
});

it("a database of a release without disk moves gets their tables, and keeps its data", async () => {
  const address = await server.schema();
  const before = await open(address);
  await before.journal.addMove(requestOf("a"), initialState("client"));
  await before.close();
  const added = migrations
    .slice(20)
    .flatMap((statements) => statements.flatMap((statement) => /^create table (\w+)/.exec(statement)?.[1] ?? []));
  const columns = migrations
    .slice(20)
    .flat()
    .flatMap((statement) => /^alter table \w+ add column \w+/.exec(statement)?.[0].replace(" add ", " drop ") ?? []);
  await change(address, ...columns, `drop table ${added.join(", ")}`, "update trunkline set version = 20");
  const store = await open(address);
  expect((await store.journal.unfinished()).map(({ request }) => request.id)).toEqual(["a"]);
  for (const id of ["b", "c"]) await store.disks.putMove(diskMoveOf(id));
  expect(await store.disks.unfinishedMoves()).toEqual([diskMoveOf("b"), diskMoveOf("c")]);
  await store.close();
});

it("a newer leader seals the secrets of the older one, and reads the logins of a follower", async () => {
  const address = await server.schema();
  const before = await open(address);
  await before.intents.putSettings({ "alarms.webhook.url": "https://hook.test/hush-path" });
  await before.close();
  const leader = await openPostgres({ address, clock: systemClock, seals: new Seals() });
  expect(Object.keys(await leader.intents.settings())).toEqual(["sealed.alarms.webhook.url"]);
  const follower = await open(address, true);
  const login = { kind: "switches", name: "leaf1", content: { entry: "{}", sealed: "a.b.c" } };
  for (const content of [null, login.content]) await follower.shareLogin({ ...login, content });
  expect(await leader.logins()).toEqual([login]);
  await Promise.all([leader.close(), follower.close()]);
});
