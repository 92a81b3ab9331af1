/** Runs the commands without a terminal, like a program, on a simulated host. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import type { Ended } from "./testing/command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-standby-"));
const state = join(folder, "simulated");
const trunkline = async (...args: readonly string[]): Promise<Ended> =>
  await new RunningCommand([...args, "--json", "--state", state]).ended;

beforeAll(async () => {
  await new RunningCommand(["serve", "--simulated", "--detach", "--port", "0", "--state", folder, "--json"]).ended;
  await trunkline("host", "add", "qemu+ssh://root@hedy/system");
});
afterAll(async () => {
  await trunkline("serve", "--stop");
  rmSync(folder, { recursive: true, force: true });
});

it("`host test-wake --dry-run` prints what would happen, and changes nothing", async () => {
  const { exitCode, json } = await trunkline("host", "test-wake", "hedy", "--dry-run");
  expect({ exitCode, json }).toMatchObject({
    exitCode: 0,
    json: { host: "hedy", action: "test-wake", services: { kind: "nothing" }, refusal: null },
  });
  const { json: plan } = await trunkline("dpm", "explain", "hedy");
  expect(plan).toMatchObject({ held: [{ host: "hedy", phase: "awake" }] });
});

it("`host standby` starts without a confirmation if there is no terminal", async () => {
  const { exitCode, json } = await trunkline("host", "standby", "hedy", "--no-wait");
  expect({ exitCode, json }).toMatchObject({ exitCode: 0, json: { host: { host: "hedy", phase: "emptying" } } });
});
