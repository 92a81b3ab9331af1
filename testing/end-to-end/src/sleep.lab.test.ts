/**
 * Three real hosts with low demand. All VMs are migrated to one host, and the other hosts are turned off, one through
 * Redfish and one through IPMI. No session is lost.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { RunningCommand } from "./testing/command.fixture.ts";
import { until } from "./testing/faults.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";
import { Session } from "./testing/session.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `sleep${process.pid}`;
const folder = mkdtempSync(join(tmpdir(), "tl-sleep-"));
const state = join(folder, "state");
const vms = ["vm1", "vm2", "vm3"] as const;
const sleepers = ["h1", "h2"] as const;
/**
 * Demand includes the time that a guest waits for a processor. So three busy guests demand three threads on any machine.
 * Three idle guests demand half a thread, and more on a busy machine.
 */
const cpuThreads = 3;
const power = { automation: "automatic", lowRatio: 0.4, highRatio: 0.7, sleepWindowMs: 10_000, intervalMs: 2_000 };
const otherSettings = { failoverHosts: 0, sleepsPerDay: 48, wakeMs: 20_000 };
const lowLoad = { bufferMiB: 8, workingSetMiB: 4, rateMiBps: 1 } as const;
/** High CPU use that changes few pages, so that there is little memory to copy. */
const highLoad = { bufferMiB: 4, workingSetMiB: 2, rateMiBps: 3_000 } as const;
const balance = { automation: "full", threshold: 4, intervalMs: 2_000, watchMs: 15_000 };

let lab: Lab;
let service: RunningService;
let sessions: readonly Session[] = [];

/** Hosts with a QEMU process of this VM. */
const copiesOf = async (vm: string): Promise<readonly string[]> => {
  const hosts = lab.plan.hosts.map(({ node }) => node.name);
  const pids = await Promise.all(hosts.map(async (host) => await lab.qemuPids(host, vm)));
  return hosts.flatMap((host, index) => (pids[index] ?? []).map(() => host));
};
const states = async (): Promise<readonly unknown[]> => {
  const { json } = await new RunningCommand(["--state", state, "--json", "host", "list"]).ended;
  return (json as { readonly hosts: readonly { readonly state: string }[] }).hosts.map((host) => host.state);
};
const allAnswered = async (): Promise<void> => {
  for (const session of sessions) await session.echoed();
};

/** Booting guests need more than two hosts. Until they have booted, the service refuses or cancels the test, so it is repeated. */
async function testWake(host: string): Promise<unknown> {
  let json: unknown;
  await until(async () => {
    ({ json } = await new RunningCommand(["--state", state, "--json", "host", "test-wake", host]).ended);
    return !/power\.needed|"why":"[^"]*demand/.test(JSON.stringify(json));
  });
  // Compared as text, because the test report shortens objects.
  expect(JSON.stringify(json)).not.toContain('"error"');
  return json;
}

/** A timeout quotes the reason why the host stays awake. */
async function fallsAsleep(host: string): Promise<void> {
  await until(async () => lab.hostPower(host) === "off").catch(async (error: unknown) => {
    const { stdout } = await new RunningCommand(["--state", state, "dpm", "explain", host]).ended;
    throw new Error(`${host} stays awake: ${stdout.replaceAll(/\s+/g, " ")}`, { cause: error });
  });
}

describe.skipIf(!isRoot)("hosts that are not needed", () => {
  beforeAll(async () => {
    await labUp({ name, topology: "three-hosts-bmc" });
    lab = openLab(name);
    for (const vm of vms) await lab.loadGuest(vm, lowLoad);
    const inventory = lab.inventory();
    // The second host prefers IPMI.
    const hosts = inventory.hosts.map((host) => ({
      ...host,
      cpuThreads,
      power: host.name === "h2" ? host.power?.toReversed() : host.power,
    }));
    const [file, config] = [join(folder, "inventory.yaml"), join(folder, "config.json")];
    writeFileSync(file, stringify({ ...inventory, hosts }));
    writeFileSync(config, JSON.stringify({ power: { ...power, ...otherSettings }, balance }));
    service = await startService({ state, args: ["--inventory", file, "--config", config] });
    sessions = vms.map((vm) => new Session(lab, vm));
    await allAnswered();
  });

  afterAll(async () => {
    for (const session of sessions) session.close();
    await service.stopped();
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test("are put to sleep after a successful wake test, through the power control that the inventory prefers", async () => {
    for (const [host, method] of [
      ["h1", "redfish"],
      ["h2", "ipmi"],
    ] as const) {
      const json = await testWake(host);
      expect(json).toMatchObject({ host: { why: null, lastExit: { outcome: "succeeded", method } } });
    }
    for (const host of sleepers) await fallsAsleep(host);
    for (const vm of vms) expect(await copiesOf(vm)).toEqual(["h3"]);
    // The service reads the power state a little later.
    await until(async () => (await states()).join(" ") === "asleep asleep up");
    await allAnswered();
    // Two hosts are turned off and woken, then two sleep one after the other.
  }, 600_000);

  test("are woken when demand rises, and a host that does not wake is replaced by another one", async () => {
    // Both hosts have slept equally often, so the first one by name is woken first.
    lab.breakPower("h1", "stays-off");
    for (const vm of vms) await lab.loadGuest(vm, highLoad);
    await until(async () => (await Promise.all(vms.map(copiesOf))).flat().includes("h2"));
    // The service waits longer for the first host than the second host needs to wake.
    await until(async () => (await states())[0] === "lost");
    expect(await states()).toEqual(["lost", "up", "up"]);
    expect(lab.hostPower("h1")).toBe("off");
    for (const vm of vms) await until(async () => (await copiesOf(vm)).length === 1);
    await allAnswered();
    // One host does not wake until its timeout, and another one starts.
  }, 600_000);
});
