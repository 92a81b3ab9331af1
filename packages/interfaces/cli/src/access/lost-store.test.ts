import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { firstTokenFile, forgetStoreInUse, noteStoreInUse, refuseEmptyDatabase } from "./lost-store.ts";
import { openStateStore } from "./state-store.ts";

let state: string;
const path = (): string => join(state, "journal.db");
const open = async (): Promise<void> => await (await openStateStore({ state }, false)).close();
beforeEach(async () => {
  state = mkdtempSync(join(tmpdir(), "trunkline-lost-"));
  await open();
});
afterEach(() => {
  rmSync(state, { recursive: true });
});

const losses = { empty: () => writeFileSync(path(), ""), missing: () => rmSync(path()) };
const traces = { this: () => noteStoreInUse(state), "an earlier": () => writeFileSync(firstTokenFile(state), "") };

it.each([
  ["empty", "this"],
  ["missing", "this"],
  ["empty", "an earlier"],
] as const)("a store that is %s after a controller of %s version is refused", async (loss, version) => {
  traces[version]();
  await open();
  losses[loss]();
  await expect(open()).rejects.toMatchObject({
    message: expect.stringContaining(`is ${loss}`) as string,
    hint: expect.stringContaining("trunkline store restore FILE") as string,
  });
  expect(existsSync(path())).toBe(loss === "empty");
  forgetStoreInUse(state);
  await expect(open()).resolves.toBeUndefined();
});

it("an empty file in a folder that no controller has used is a first start", async () => {
  losses.empty();
  await expect(open()).resolves.toBeUndefined();
});

it("an empty database is a first start only in a folder that no controller has used", () => {
  expect(() => refuseEmptyDatabase(state)).not.toThrow();
  noteStoreInUse(state);
  expect(() => refuseEmptyDatabase(state)).toThrow("the database is empty, although a controller has used this folder");
});
