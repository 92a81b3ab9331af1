/**
 * Failover by leases on libvirt hosts without a power control, with the lab's stand-in for sanlock and its faults. The
 * tests build on each other. guest-hosts.lab.test.ts has the real sanlock.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab, LabLeases } from "@trunkline/lab";
import type { FailoverStatus } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { byManagementNetwork } from "./testing/failing-hosts.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `leases${process.pid}`;
const topology = fileURLToPath(new URL("./testing/five-hosts.yaml", import.meta.url));
const timeout = { timeout: 120_000, interval: 250 } as const;
const containing = (text: string): unknown => expect.stringContaining(text);

describe.skipIf(!isRoot)("hosts with leases", () => {
  let folder: string;
  let lab: Lab;
  let leases: LabLeases;
  let service: RunningService | undefined;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "tl-leases-"));
    await labUp({ name, topology });
    lab = openLab(name);
    leases = lab.simulateLeases();
    leases.setFault("h1", "no-watchdog", true);
    leases.setFault("h3", "released", true);
    leases.setFault("h5", "duplicate-number", true);
    const { hosts, ...inventory } = byManagementNetwork(lab, folder);
    const withLeases = hosts.map(({ shell = [], ...host }) => ({
      ...host,
      power: undefined,
      shell: [...shell, ...leases.prefixOf(host.name)],
    }));
    writeFileSync(join(folder, "inventory.json"), JSON.stringify({ ...inventory, hosts: withLeases }));
    writeFileSync(join(folder, "config.json"), JSON.stringify({ failover: { automation: "automatic" } }));
    const args = ["--inventory", join(folder, "inventory.json"), "--config", join(folder, "config.json")];
    service = await startService({ state: join(folder, "state"), args });
  });

  afterAll(async () => {
    await service?.killed();
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  const running = (): RunningService => {
    if (service === undefined) throw new Error("no controller runs");
    return service;
  };
  const status = async (): Promise<FailoverStatus> =>
    await running().client.call("failover.status", {}, running().asked());
  const protection = async () => (await status()).protection?.map(({ by, leaseProblem }) => leaseProblem ?? by);
  const copiesOf = async (vm: string): Promise<readonly string[]> => {
    const hosts = lab.plan.hosts.map(({ node }) => node.name);
    return (await Promise.all(hosts.map(async (host) => (await lab.qemuPids(host, vm)).map(() => host)))).flat();
  };

  test("status and alarms name a missing watchdog, a released lease and a duplicate host number", async () => {
    const [noWatchdog, released] = [containing("without a watchdog"), containing("not marked as used")];
    await expect
      .poll(protection, timeout)
      .toEqual([noWatchdog, "lease", released, "lease", containing("h1 has the same host number 1")]);
    const { items } = await running().client.call("alarms.list", {}, running().asked());
    expect(items.flatMap(({ kind, host }) => (kind === "host-lease" ? [host] : []))).toEqual(["h1", "h3", "h5"]);
    leases.setFault("h5", "duplicate-number", false);
  });

  test("a dead lease restarts the VM of a host without power, but proves nothing without a watchdog or if released", async () => {
    const held = async () =>
      (await running().client.call("failover.show", running().host("h2"), running().asked())).restarts[0]?.held;
    await expect.poll(held, timeout).toBeNull();
    lab.switchPower("h2", "cut");
    for (const host of ["h1", "h3"]) {
      leases.setFault(host, "no-storage", true);
      await lab.setPortVlans("sw1", `p-${host}`, []);
    }
    await expect.poll(() => lab.hostPower("h2"), timeout).toBe("off");
    const confirm = { ...running().host("h2"), body: { force: false } };
    await expect(running().client.call("failover.confirm-off", confirm, running().asked())).rejects.toThrow(
      "its lease",
    );
    leases.advance(150);

    const failures = async () =>
      Object.fromEntries((await status()).hosts.map(({ host, proof, why }) => [host, proof?.by ?? why]));
    await expect
      .poll(failures, timeout)
      .toEqual({ h1: containing("without a watchdog"), h2: "lease", h3: containing("not marked as used") });
    await expect.poll(async () => (await status()).vms, timeout).toMatchObject([{ name: "vm2", phase: "running" }]);
    expect([await copiesOf("vm1"), await copiesOf("vm2")]).toEqual([["h1"], [expect.stringMatching(/h[45]/)]]);
  });

  test("the controller releases the leases in an outage of all storage, so that no watchdog fires", async () => {
    for (const host of ["h4", "h5"]) leases.setFault(host, "no-storage", true);
    leases.advance(45);
    await expect.poll(() => ["h4", "h5"].map((host) => leases.isUsed(host)), timeout).toEqual([false, false]);
    expect((await protection())?.slice(3)).toEqual([containing("is released"), containing("is released")]);
    leases.advance(600);
    expect(leases.resets).toEqual([]);
  });
});
