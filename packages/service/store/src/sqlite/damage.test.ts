import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { afterAll, beforeAll, expect, it } from "vitest";
import { initialState } from "@trunkline/migration";
import { restoreBackup } from "../restore-backup.ts";
import { openStore } from "./open-store.ts";
import { frozenClock as clock, requestOf, storeFolder } from "./store.fixture.ts";

const folder = storeFolder();
const backup = folder.file("backup.db");
beforeAll(async () => {
  const store = await openStore({ path: ":memory:", clock });
  await store.journal.addMove(requestOf("a"), initialState("client"));
  await store.backup(backup);
  await store.close();
});
afterAll(() => {
  folder.remove();
});

/** Returns a copy of the backup in which the first page of a table or index is zeroed. */
function damagedIn(name: string): string {
  using database = new DatabaseSync(backup, { readOnly: true });
  const page = database.prepare("select pageno, pgsize from dbstat where name = ? order by pageno").get(name);
  const [number, bytes] = [Number(page?.["pageno"]), Number(page?.["pgsize"])];
  const path = folder.file(`${name}.db`);
  writeFileSync(path, readFileSync(backup).fill(0, (number - 1) * bytes, number * bytes));
  return path;
}

it.each(["event", "task", "lease", "move_by_vm", "sqlite_schema"])(
  "a store with a damaged page of %s is refused unchanged, and the command in the hint replaces it",
  async (name) => {
    const path = damagedIn(name);
    const before = readFileSync(path);
    await expect(openStore({ path, clock })).rejects.toMatchObject({
      hint: expect.stringContaining("trunkline store restore FILE") as string,
    });
    expect(readFileSync(path).equals(before)).toBe(true);

    await restoreBackup({ from: backup, to: path, clock });
    const store = await openStore({ path, clock });
    expect(await store.journal.unfinished()).toHaveLength(1);
    await store.close();
  },
);

it("an intact copy opens", async () => {
  copyFileSync(backup, folder.file("intact.db"));
  const store = await openStore({ path: folder.file("intact.db"), clock });
  expect(await store.journal.unfinished()).toHaveLength(1);
  await store.close();
});

it("a read of a damaged page says that the store is damaged", async () => {
  const store = await openStore({ path: damagedIn("transition"), clock, readOnly: true });
  await expect(store.journal.transitions(requestOf("a").id)).rejects.toMatchObject({ details: { isDamaged: true } });
  await store.close();
});
