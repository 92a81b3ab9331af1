import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { initialState } from "@trunkline/migration";
import { moveId } from "@trunkline/model";
import { journalHolder } from "./lease.ts";
import { openStore } from "./open-store.ts";
import { frozenClock, requestOf, storeFolder } from "./store.fixture.ts";
import type { StoreFolder } from "./store.fixture.ts";

const queued = initialState("client");

let folder: StoreFolder;
beforeEach(() => {
  folder = storeFolder();
});
afterEach(() => {
  folder.remove();
});

describe("a store in a file", () => {
  it("has one writer, also within one process, and reports its process and address to others", async () => {
    const store = await openStore({ path: folder.path, clock: frozenClock });
    await store.announce("http://127.0.0.1:7443");
    expect(journalHolder(folder.path)).toMatchObject({ pid: process.pid, url: "http://127.0.0.1:7443" });
    await expect(openStore({ path: folder.path, clock: frozenClock })).rejects.toMatchObject({
      code: "store.locked",
      message: expect.stringContaining(`process ${process.pid} `) as string,
      hint: expect.stringContaining("http://127.0.0.1:7443") as string,
      details: { pid: process.pid, since: frozenClock.timestamp(), url: "http://127.0.0.1:7443" },
    });
    await store.journal.addMove(requestOf("a"), queued);
    await store.close();

    expect(journalHolder(folder.path)).toBeUndefined();
    const next = await openStore({ path: folder.path, clock: frozenClock });
    expect(journalHolder(folder.path)).not.toHaveProperty("url");
    expect(next.lastHolder).toMatchObject({ pid: process.pid, releasedAt: frozenClock.timestamp() });
    await next.close();
  });

  it("is readable only by its owner", async () => {
    await (await openStore({ path: folder.path, clock: frozenClock })).close();
    expect(statSync(folder.path).mode & 0o777).toBe(0o600);
  });

  it("can be read during writes, without being changed by the reader", async () => {
    const store = await openStore({ path: folder.path, clock: frozenClock });
    await store.journal.addMove(requestOf("a"), queued);
    const before = { file: readFileSync(folder.path), log: readFileSync(`${folder.path}-wal`) };
    const reader = await openStore({ path: folder.path, clock: frozenClock, readOnly: true });
    expect(await reader.journal.findMove(moveId("a"))).toBeDefined();
    await store.journal.addMove(requestOf("b"), queued);
    expect(await reader.journal.listMoves(9)).toHaveLength(2);
    await expect(reader.journal.addMove(requestOf("c"), queued)).rejects.toMatchObject({ code: "store.failed" });
    await expect(reader.announce("http://x")).rejects.toMatchObject({ code: "store.failed" });
    expect(readFileSync(folder.path).equals(before.file)).toBe(true);
    expect(readFileSync(`${folder.path}-wal`).subarray(0, before.log.length).equals(before.log)).toBe(true);
    await reader.close();
    await store.journal.addMove(requestOf("d"), queued);
    await store.close();
  });

  it("is empty for a reader if it does not exist, and is not created by the reader", async () => {
    const reader = await openStore({ path: folder.path, clock: frozenClock, readOnly: true });
    expect(await reader.journal.listMoves(9)).toEqual([]);
    expect(await reader.events.range()).toEqual({ oldest: 0, newest: 0 });
    expect(existsSync(dirname(folder.path))).toBe(false);
    await reader.close();

    mkdirSync(dirname(folder.path));
    writeFileSync(folder.path, "");
    const second = await openStore({ path: folder.path, clock: frozenClock, readOnly: true });
    expect(await second.journal.unfinished()).toEqual([]);
    expect(statSync(folder.path).size).toBe(0);
    expect(journalHolder(folder.path)).toBeUndefined();
    await second.close();
  });

  it("refuses all calls after it was closed", async () => {
    const store = await openStore({ path: folder.path, clock: frozenClock });
    await store.close();
    await store.close();
    await expect(store.journal.listMoves(1)).rejects.toMatchObject({ code: "store.failed" });
    await expect(store.events.append({ kind: "automation", automation: { paused: false } })).rejects.toMatchObject({
      code: "store.failed",
    });
    await expect(store.backup(folder.file("b"))).rejects.toMatchObject({ code: "store.failed" });
    expect(existsSync(folder.file("b"))).toBe(false);
  });

  it.each([
    ["in memory", () => ":memory:"],
    ["in a file", () => folder.path],
  ])("can be taken over by the next process on the same database, %s", async (_, path) => {
    const store = await openStore({ path: path(), clock: frozenClock });
    const received: number[] = [];
    store.events.onAppend(({ sequence }) => received.push(sequence));
    await store.journal.addMove(requestOf("a"), queued);

    const successor = store.successor();
    expect(successor.lastHolder).toMatchObject({ pid: process.pid, releasedAt: null });
    await expect(store.journal.append(moveId("a"), { kind: "start" }, queued)).rejects.toMatchObject({
      code: "store.failed",
    });
    await expect(store.journal.findMove(moveId("a"))).rejects.toMatchObject({ code: "store.failed" });
    // Closing the old store must not close the database for its successor.
    await store.close();
    expect((await successor.journal.unfinished()).map((move) => move.request.id)).toEqual(["a"]);
    await successor.journal.addMove(requestOf("b"), queued);
    expect(await successor.events.range()).toEqual({ oldest: 1, newest: 2 });
    expect(received).toEqual([1]);
    await successor.close();
  });

  it("is held by the successor until the successor closes it", async () => {
    const store = await openStore({ path: folder.path, clock: frozenClock });
    await store.announce("http://127.0.0.1:7443");
    const successor = store.successor();
    await store.close();
    expect(journalHolder(folder.path)).toMatchObject({ pid: process.pid });
    expect(journalHolder(folder.path)).not.toHaveProperty("url");
    await successor.close();
    expect(journalHolder(folder.path)).toBeUndefined();
  });
});
