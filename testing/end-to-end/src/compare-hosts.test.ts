/** Runs `trunkline host compare` with a controller that has four simulated hosts. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import type { Ended } from "./testing/command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-compare-"));
const state = join(folder, "simulated");
const trunkline = async (...args: readonly string[]): Promise<Ended> =>
  await new RunningCommand([...args, "--json"]).ended;
const compare = async (...names: readonly string[]): Promise<Ended> =>
  await trunkline("host", "compare", ...names, "--state", state);

let [host, other, ...rest]: readonly string[] = [];

beforeAll(async () => {
  await trunkline("serve", "--simulated", "--detach", "--port", "0", "--state", folder);
  const { json } = await trunkline("host", "list", "--state", state);
  [host, other, ...rest] = (json as { hosts: { name: string }[] }).hosts.map(({ name }) => name);
});
afterAll(async () => {
  await trunkline("serve", "--stop", "--state", state);
  rmSync(folder, { recursive: true, force: true });
});

it("a host is compared with all other hosts if none are named", async () => {
  const { exitCode, json } = await compare(host ?? "");
  expect(exitCode).toBe(0);
  const { others } = json as { others: { other: string; vms: number; movable: number }[] };
  expect(new Set(others.map((one) => one.other))).toEqual(new Set([other, ...rest]));
  expect(others).toMatchObject(others.map(() => ({ unknowns: expect.any(Array) })));
  for (const { vms, movable } of others) {
    expect(vms).toBeGreaterThan(0);
    expect(movable).toBeLessThanOrEqual(vms);
  }
});

it("the comparison with an unknown host fails", async () => {
  const { exitCode, json } = await compare(host ?? "", "nobody");
  expect({ exitCode, json }).toMatchObject({ exitCode: 1, json: { error: { code: "host.unknown" } } });
});
