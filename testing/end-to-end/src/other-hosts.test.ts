/** Commands find a controller by its state folder. They must not send it requests for other hosts. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { stateFolder } from "../../../packages/interfaces/cli/src/context.ts";
import { RunningCommand } from "./testing/command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-access-"));
const state = join(folder, "simulated");
const trunkline = (...args: readonly string[]): RunningCommand => new RunningCommand([...args, "--json"]);

beforeAll(async () => {
  await trunkline("serve", "--simulated", "--detach", "--port", "0", "--state", folder).ended;
});
afterAll(async () => {
  await trunkline("serve", "--stop", "--state", state).ended;
  rmSync(folder, { recursive: true, force: true });
});

describe("a controller in the state folder", () => {
  it("answers for its own hosts", async () => {
    const { exitCode, json } = await trunkline("host", "list", "--state", state).ended;
    expect(exitCode).toBe(0);
    expect((json as { hosts: unknown[] }).hosts).toHaveLength(4);
  });

  it("keeps its store when a second simulation in the same folder is refused", async () => {
    const second = await trunkline("serve", "--simulated", "--port", "0", "--state", folder).ended;
    expect(second).toMatchObject({ exitCode: 1, json: { error: { code: "store.locked" } } });
    expect(await trunkline("automation", "pause", "a second start", "--state", state).ended).toMatchObject({
      exitCode: 0,
    });
  });

  it("gets no requests for other hosts, because it could migrate a VM of the same name", async () => {
    const inventory = join(folder, "inventory.yaml");
    writeFileSync(inventory, "hosts:\n  - { name: ada, uri: qemu+ssh://root@elsewhere/system }\n");
    const { exitCode, json } = await trunkline("vm", "list", "--state", state, "--inventory", inventory).ended;
    expect({ exitCode, json }).toMatchObject({
      exitCode: 1,
      json: { error: { code: "store.locked", message: expect.stringContaining("does not manage ada") } },
    });
  });
});

describe("the state folder", () => {
  it("is the requested one, a separate one for a lab, and the default one for an inventory", () => {
    expect(stateFolder({ state: "/somewhere", lab: "demo" })).toBe("/somewhere");
    expect(stateFolder({ lab: "demo" })).toMatch(/\/trunkline\/labs\/demo$/);
    expect(stateFolder({ inventory: "hosts.yaml" })).toMatch(/\/trunkline$/);
  });
});
