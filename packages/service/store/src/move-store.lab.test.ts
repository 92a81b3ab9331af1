import { existsSync, readdirSync } from "node:fs";
import { dirname } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { initialState, step } from "@trunkline/migration";
import { hostName, moveId } from "@trunkline/model";
import { systemClock } from "@trunkline/adapters";
import { moveStore } from "./move-store.ts";
import { openPostgres } from "./postgres/open-postgres.ts";
import { startPostgres } from "./postgres/server.fixture.ts";
import type { PostgresServer } from "./postgres/server.fixture.ts";
import { openStore } from "./sqlite/open-store.ts";
import { requestOf, storeFolder } from "./sqlite/store.fixture.ts";

const queued = initialState("client");
const clock = systemClock;

let server: PostgresServer;
beforeAll(async () => {
  server = await startPostgres();
});
afterAll(async () => {
  await server.stop();
});

it("copies all rows into a database and back, continues the numbering, and keeps the old file", async () => {
  const folder = storeFolder();
  const { path } = folder;
  const address = await server.schema();
  try {
    const before = await openStore({ path, clock });
    for (const id of ["a", "b"]) await before.journal.addMove(requestOf(id), queued);
    await before.journal.append(moveId("a"), { kind: "start" }, step(queued, { kind: "start" }).state);
    await before.intents.putHost({ name: hostName("h1"), uri: "qemu:///\u00e4" });
    await before.loads.add(0, [{ of: { host: hostName("h1") }, cpuRatio: 0.5, memoryRatio: null, rxBps: 1, txBps: 0 }]);
    await expect(moveStore({ to: "database", path, address, clock })).rejects.toMatchObject({ code: "store.locked" });
    await before.close();

    const copied = await moveStore({ to: "database", path, address, clock });
    const rows = { move: 2, move_detail: 2, task: 2, transition: 3, event: 3, host: 1, load_subject: 1, load: 3 };
    expect(copied.rows).toBe(Object.values(rows).reduce((sum, count) => sum + count));
    expect(existsSync(path)).toBe(false);
    expect(existsSync(copied.kept ?? "")).toBe(true);
    const shared = await openPostgres({ address, clock });
    await shared.journal.addMove(requestOf("c"), queued);
    expect((await shared.journal.listMoves(9)).map(({ request }) => request.id)).toEqual(["c", "b", "a"]);
    await expect(moveStore({ to: "file", path, address, clock })).rejects.toMatchObject({ code: "store.locked" });
    await shared.close();

    expect(await moveStore({ to: "file", path, address, clock })).toEqual({ rows: copied.rows + 5, kept: null });
    expect(readdirSync(dirname(path)).filter((name) => name.includes("moving"))).toEqual([]);
    const restored = await openStore({ path, clock });
    expect((await restored.journal.transitions(moveId("a"))).map(({ state }) => state.phase)).toEqual([
      "queued",
      "preparing",
    ]);
    expect(await restored.events.range()).toEqual({ oldest: 1, newest: 4 });
    await restored.close();

    // The rows that are still in the database may belong to someone, so they are not overwritten.
    await expect(moveStore({ to: "database", path, address, clock })).rejects.toMatchObject({ code: "store.failed" });
    expect(existsSync(path)).toBe(true);
  } finally {
    folder.remove();
  }
});
