/**
 * Starts the controller on a store that version 0.1.0 (commit 44c05978) wrote for the simulated cluster, with
 * migrations, users, rules, settings and a host in maintenance. The second fixture has the answers of 0.1.0 for this
 * store, by path, without the values that change at each start. In both runs, no host answers.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, it } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";

const fixture = (name: string): Buffer => gunzipSync(readFileSync(join(import.meta.dirname, "__fixtures__", name)));
const answers = JSON.parse(fixture("answers-0.1.0.json.gz").toString()) as Record<string, readonly object[]>;
const folder = mkdtempSync(join(tmpdir(), "trunkline-upgrade-"));
const run = async (...words: readonly string[]) =>
  await new RunningCommand([...words, "--json", "--state", folder]).ended;
let url: string;

beforeAll(async () => {
  const inventory = join(folder, "inventory.yaml");
  const hosts = ["ada", "grace", "edsger", "barbara"].map((name) => ({
    name,
    uri: `qemu+unix:///system?socket=${join(folder, name)}`,
  }));
  writeFileSync(inventory, JSON.stringify({ hosts }));
  writeFileSync(join(folder, "journal.db"), fixture("store-0.1.0.db.gz"));
  const { json } = await run("serve", "--detach", "--port", "0", "--inventory", inventory);
  ({ url } = json as { readonly url: string });
});
afterAll(async () => {
  await run("serve", "--stop");
  rmSync(folder, { recursive: true, force: true });
});

/** Matches a value to whose objects a newer version may have added fields. */
function extended(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(extended);
  if (typeof value !== "object" || value === null) return value;
  return expect.objectContaining(Object.fromEntries(Object.entries(value).map(([key, one]) => [key, extended(one)])));
}

it.each(Object.entries(answers))("an upgrade keeps %s", async (path, before) => {
  const authorization = `Bearer ${readFileSync(join(folder, "local-token"), "utf8").trim()}`;
  const response = await fetch(`${url}/api/v1/${path}`, { headers: { authorization } });
  const answer = (await response.json()) as { readonly items?: readonly object[] };
  expect(before).not.toEqual([]);
  for (const item of before) expect(answer.items ?? [answer]).toContainEqual(extended(item));
});

it("an old password works, and the audit log continues its chain", async () => {
  const response = await fetch(`${url}/api/v1/login`, {
    method: "POST",
    headers: { "content-type": "application/json", origin: url },
    body: JSON.stringify({ name: "ann", password: "correct-horse-battery" }),
  });
  expect(response.status).toBe(200);
  expect((await run("audit", "verify")).json).toMatchObject({ isWhole: true });
});
