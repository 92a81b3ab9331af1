/**
 * The lease for writing: exactly one of several processes holds it, also if a former leader hangs or the server
 * restarts.
 */
import { afterAll, beforeAll, expect, it } from "vitest";
import { initialState } from "@trunkline/migration";
import { sql } from "kysely";
import type { ClientConfig } from "pg";
import { systemClock } from "@trunkline/adapters";
import { all } from "../sql/access.ts";
import { sqlOf } from "../sql/tables.ts";
import { requestOf } from "../sqlite/store.fixture.ts";
import { openConnections } from "./connections.ts";
import { openPostgres } from "./open-postgres.ts";
import type { PostgresStore } from "./open-postgres.ts";
import { startPostgres } from "./server.fixture.ts";
import type { PostgresServer } from "./server.fixture.ts";
import { storeLimits } from "../limits.ts";
import { postgresLimits } from "./limits.ts";

const queued = initialState("client");

let server: PostgresServer;
beforeAll(async () => {
  server = await startPostgres();
});
afterAll(async () => {
  await server.stop();
});

const open = async (address: ClientConfig, readOnly = false): Promise<PostgresStore> =>
  await openPostgres({ address, clock: systemClock, readOnly });

/** Ends the lease as if its holder were hanging. */
async function expire(address: ClientConfig): Promise<void> {
  const connections = await openConnections(address);
  await connections.writer.query("update lease set until = '-infinity'");
  await connections.close();
}

it("allows one writer, reports its address to others, and releases the lease when closed", async () => {
  const address = await server.schema();
  const leader = await open(address);
  await leader.announce("https://10.0.0.1:8440", "AB:CD");
  await expect(open(address)).rejects.toMatchObject({
    code: "store.locked",
    details: { pid: process.pid, url: "https://10.0.0.1:8440" },
  });
  const reader = await open(address, true);
  expect(await reader.leader()).toMatchObject({ url: "https://10.0.0.1:8440", certificate: "AB:CD" });
  await expect(reader.journal.addMove(requestOf("a"), queued)).rejects.toMatchObject({ code: "store.failed" });
  await leader.close();
  expect(await reader.leader()).toBeUndefined();
  await reader.close();
  const next = await open(address);
  expect(next.lastHolder).toMatchObject({ pid: process.pid, releasedAt: expect.any(String) as string });
  await next.close();
});

it("reports the address of the leader even if the database was locked at first", async () => {
  const address = await server.schema();
  const leader = await open(address);
  const connections = await openConnections(address);
  const other = await connections.writer.connect();
  await other.query("begin; select * from lease for update");
  await leader.announce("https://10.0.0.1:8440");
  expect(await leader.leader()).toMatchObject({ url: null });
  await other.query("rollback");
  await expect.poll(async () => await leader.leader()).toMatchObject({ url: "https://10.0.0.1:8440" });
  other.release();
  await connections.close();
  await leader.close();
});

it("reports the leader without waiting for its pending writes", async () => {
  const address = await server.schema();
  const leader = await open(address);
  const connections = await openConnections(address);
  const writing = await connections.writer.connect();
  await writing.query("begin; select * from lease for key share");
  await expect(open(address)).rejects.toMatchObject({ code: "store.locked" });
  await writing.query("rollback");
  writing.release();
  await connections.close();
  await leader.close();
});

it("refuses all writes of a replaced leader, and notifies it", async () => {
  const address = await server.schema();
  const former = await open(address);
  await former.journal.addMove(requestOf("a"), queued);
  await expire(address);
  const leader = await open(address);
  const writes = [
    former.journal.addMove(requestOf("b"), queued),
    former.events.append({ kind: "automation", automation: { paused: false } }),
    former.intents.putAutomation({ paused: false }),
  ];
  for (const write of writes) await expect(write).rejects.toMatchObject({ code: "store.failed" });
  await expect.poll(() => former.lost.aborted).toBe(true);
  await former.close();
  // The former leader must not release the lease of the new one.
  expect(leader.lost.aborted).toBe(false);
  await leader.journal.addMove(requestOf("c"), queued);
  expect((await leader.journal.unfinished()).map(({ request }) => request.id)).toEqual(["a", "c"]);
  expect(await leader.events.range()).toEqual({ oldest: 1, newest: 2 });
  await leader.close();
});

it("keeps the lease during a write that lasts longer than the lease", async () => {
  const address = await server.schema();
  const leader = await open(address);
  const restMs = postgresLimits.databaseQueryMs - 1_000;
  await leader.access.write(function* () {
    for (let sinceChangeMs = 0; sinceChangeMs < postgresLimits.leaseMs; sinceChangeMs += restMs)
      yield* all(sqlOf.selectNoFrom(sql`pg_sleep(${sql.lit(restMs / 1_000)})`.as("rest")));
  });
  expect(leader.lost.aborted).toBe(false);
  await leader.close();
});

it("refuses a write that had to wait for a takeover", async () => {
  const address = await server.schema();
  const former = await open(address);
  const connections = await openConnections(address);
  const next = await connections.writer.connect();
  await next.query("begin; select * from lease where id = 1 for update; update lease set token = token + 1");
  const write = former.events
    .append({ kind: "automation", automation: { paused: false } })
    .catch((error: unknown) => error);
  await systemClock.sleep(storeLimits.leasePollMs, new AbortController().signal);
  await next.query("commit");
  expect(await write).toMatchObject({ code: "store.failed" });
  expect((await next.query("select * from event")).rows).toEqual([]);
  next.release();
  await connections.close();
  await former.close();
});

it("writes each record once although the server restarts", async () => {
  const address = await server.schema();
  const store = await open(address);
  const ids = Array.from({ length: 100 }, (_, index) => `m${index}`);
  const written = Promise.all(ids.map(async (id) => await store.journal.addMove(requestOf(id), queued)));
  await server.restart();
  await written;
  expect((await store.journal.unfinished()).map(({ request }) => request.id)).toEqual(ids);
  expect(await store.events.range()).toEqual({ oldest: 1, newest: ids.length });
  expect(store.lost.aborted).toBe(false);
  await store.close();
});

it("sends a reader the events of other processes in order and without gaps", async () => {
  const address = await server.schema();
  const store = await open(address);
  const reader = await open(address, true);
  const received: number[] = [];
  reader.events.onAppend(({ sequence }) => received.push(sequence));
  const stop = new AbortController();
  const listening = reader.listen(stop.signal);
  await expect
    .poll(async () => {
      await store.events.append({ kind: "automation", automation: { paused: false } });
      return received.length;
    })
    .toBeGreaterThan(0);
  await Promise.all(
    Array.from(
      { length: 50 },
      async () => await store.events.append({ kind: "automation", automation: { paused: false } }),
    ),
  );
  const { newest } = await store.events.range();
  await expect.poll(() => received.at(-1)).toBe(newest);
  expect(received).toEqual(received.map((_, index) => (received[0] ?? 0) + index));
  stop.abort();
  await listening;
  await reader.close();
  await store.close();
});

it("tells controllers how many hosts the others can reach", async () => {
  const address = await server.schema();
  const leader = await open(address);
  const follower = await open(address, true);
  await follower.reportReach("b", { up: 4, hosts: 6 });
  await follower.reportReach("b", { up: 5, hosts: 6 });
  expect(await leader.reachOfOthers("a")).toEqual([{ up: 5, hosts: 6 }]);
  expect(await follower.reachOfOthers("b")).toEqual([]);
  await follower.close();
  await leader.close();
});

it("a reader does not create the database, and its error names the command that does", async () => {
  const address = await server.schema();
  await expect(open(address, true)).rejects.toMatchObject({
    code: "store.failed",
    hint: expect.stringContaining("trunkline serve") as string,
  });
  await (await open(address)).close();
  await (await open(address, true)).close();
});

it("refuses a database that belongs to another program", async () => {
  const address = await server.schema();
  const connections = await openConnections(address);
  await connections.writer.query("create table song (title text)");
  await connections.close();
  await expect(open(address)).rejects.toMatchObject({ code: "store.foreign" });
});
