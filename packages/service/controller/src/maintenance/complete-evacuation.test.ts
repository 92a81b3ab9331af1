/** Evacuates a simulated host whose VMs cannot simply be migrated, and brings them back. */
import { expect, test } from "vitest";
import { hostName } from "@trunkline/model";
import type { Evacuation } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import type { HostSpec, VmSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import type { MaintenanceOptions } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const names = ["h1", "h2"];
const h1 = hostName("h1");
const never = new AbortController().signal;
const usual = { host: "h1", memoryMiB: 1_024, persistent: true } as const;

interface Stage {
  readonly hosts?: Partial<HostSpec>;
  readonly target?: Partial<HostSpec>;
  readonly vms: readonly VmSpec[];
  readonly options?: MaintenanceOptions;
  /** Number of maintenances, each with a return. */
  readonly rounds?: number;
  /** Automation is paused for the first ten minutes of the evacuation. This function runs before it is resumed. */
  readonly afterPause?: (cluster: SimulatedCluster, service: Service) => Promise<void>;
}

/** @param whileAway runs after the evacuation, before the VMs return. */
async function evacuate(
  { hosts = {}, target = {}, vms, options = { movesStopped: true }, rounds = 1, afterPause }: Stage,
  whileAway: (cluster: SimulatedCluster, evacuation: Evacuation, service: Service) => Promise<void>,
): Promise<SimulatedCluster> {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({
    hosts: plainHosts(names).map((host) => ({ ...host, ...hosts, ...(host.name === "h2" ? target : {}) })),
    ...oneSwitch(names, 1e9),
    vms,
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({ world, store, observeIntervalMs: 10_000, maxMoves: 4, log: silentLog, as: "service" });
  const until = async (isSo: () => Promise<boolean>): Promise<void> => {
    for (let waits = 0; waits < 120 && !(await isSo()); waits += 1) await clock.sleep(5_000, never);
    expect(await isSo()).toBe(true);
  };
  await clock.run(
    (async () => {
      await service.start();
      for (let round = 0; round < rounds; round += 1) {
        if (afterPause !== undefined) await service.automation.pause("audit", "ann");
        await service.hosts.enterMaintenance(h1, "ann", options);
        if (afterPause !== undefined) {
          await clock.sleep(600_000, never);
          await afterPause(cluster, service);
          await service.automation.resume("ann");
        }
        await until(async () => (await service.hosts.evacuation(h1))?.state !== "running");
        const evacuation = await service.hosts.evacuation(h1);
        if (evacuation !== undefined) await whileAway(cluster, evacuation, service);
        await clock.sleep(10_000, never);
        await service.hosts.exitMaintenance(h1, "ann");
        await service.hosts.returnVms(h1, "ann", never);
        await until(async () => (await service.hosts.maintenanceVms(h1)).returning?.state !== "running");
      }
      await service.stop(AbortSignal.abort());
    })(),
  );
  expect(cluster.violations()).toEqual([]);
  await store.close();
  return cluster;
}

test("a local disk moves to a storage pool that the target shares, then its VM moves", async () => {
  const vm = { ...usual, name: "vm1", pool: "ssd" };
  const cluster = await evacuate({ hosts: { localPools: ["ssd"] }, vms: [vm] }, async (now, { vms }, service) => {
    expect(vms).toMatchObject([{ name: "vm1", state: "moved", attempts: 0 }]);
    expect(now.runningOn("vm1")).toEqual(["h2"]);
    const { items } = await service.storage.disks(never);
    expect(items).toMatchObject([{ vmName: "vm1", path: expect.stringMatching(/^\/srv\/san\//) }]);
  });
  expect(cluster.runningOn("vm1")).toEqual(["h1"]);
});

test("a local disk is copied with its VM to another host and back if the hosts share no storage", async () => {
  const vm = { ...usual, name: "vm1", pool: "ssd" };
  const cluster = await evacuate({ hosts: { pools: [], localPools: ["ssd"] }, vms: [vm] }, async (now, { vms }) => {
    expect(vms).toMatchObject([{ name: "vm1", state: "moved", attempts: 0 }]);
    expect(now.runningOn("vm1")).toEqual(["h2"]);
  });
  expect(cluster.runningOn("vm1")).toEqual(["h1"]);
});

test("a VM that is off moves with its local disk and its snapshots, and comes back", async () => {
  const vm = { ...usual, name: "vm1", pool: "ssd", isStopped: true, snapshots: 1, checkpoints: 1 };
  const cluster = await evacuate({ hosts: { pools: [], localPools: ["ssd"] }, vms: [vm] }, async (_, { vms }) => {
    expect(vms).toMatchObject([{ name: "vm1", state: "moved", target: "h2", isOff: true, attempts: 0 }]);
  });
  expect(cluster.lostDescriptions("vm1")).toEqual([]);
  const { id } = cluster.vm("vm1");
  expect(cluster.hosts.filter(({ definitions }) => definitions.has(id)).map(({ name }) => name)).toEqual(["h1"]);
});

test("a VM that cannot move while it runs is shut down on request, and started on another host", async () => {
  const target = { cpuModels: ["qemu64"] };
  const vms = [
    { ...usual, name: "gpu", hostDevices: ["PCI device 0000:03:00.0"] },
    { ...usual, name: "new", cpuModel: "Haswell" },
  ];
  await evacuate({ target, vms }, async (_, { state, vms: entries }) => {
    expect(state).toBe("stuck");
    const kinds = entries.map(({ name, options = [] }) => [name, ...options.map(({ kind }) => kind)]);
    expect(kinds).toEqual([
      ["gpu", "detach", "leave"],
      ["new", "fix", "shut-down", "leave"],
    ]);
  });
  const options = { shutDown: ["gpu", "new"] };
  await evacuate({ target, vms, options }, async (cluster, { vms: entries }) => {
    expect(entries).toMatchObject([
      { name: "gpu", state: "stuck" },
      { name: "new", state: "moved", target: "h2", startedAgain: true },
    ]);
    expect([cluster.runningOn("gpu"), cluster.runningOn("new")]).toEqual([["h1"], ["h2"]]);
  });
});

test("a second evacuation deletes the copy that the first one left on the target", async () => {
  const vm = { ...usual, name: "vm1", pool: "ssd" };
  const stage = { hosts: { pools: [], localPools: ["ssd"] }, vms: [vm], rounds: 2 };
  const cluster = await evacuate(stage, async (now, { state }) => {
    expect([state, now.runningOn("vm1")]).toEqual(["done", ["h2"]]);
  });
  expect(cluster.runningOn("vm1")).toEqual(["h1"]);
});

test("the reason why a VM stays does not name a disk that the evacuation would copy", async () => {
  const vm = { ...usual, name: "gpu", pool: "ssd", hostDevices: ["PCI device 0000:03:00.0"] };
  await evacuate({ hosts: { pools: [], localPools: ["ssd"] }, vms: [vm] }, async (_, { vms }) => {
    expect(vms).toMatchObject([{ state: "stuck", why: expect.stringContaining("PCI device") as string }]);
  });
});

test("no disk moves while automation is paused", async () => {
  const afterPause: Stage["afterPause"] = async (_, service) => {
    expect(await service.diskMoves.page({ limit: 9 })).toEqual([]);
  };
  const vm = { ...usual, name: "vm1", pool: "ssd" };
  await evacuate({ hosts: { localPools: ["ssd"] }, vms: [vm], afterPause }, async (now, _, service) => {
    expect(now.runningOn("vm1")).toEqual(["h2"]);
    // The origin holds back a disk move that is already queued when the pause begins.
    expect(await service.diskMoves.page({ limit: 9 })).toMatchObject([
      { request: { asked: { origin: "evacuation" } } },
    ]);
  });
});

test("no guest is shut down while automation is paused", async () => {
  const afterPause: Stage["afterPause"] = async (cluster, service) => {
    expect(cluster.runningOn("new")).toEqual(["h1"]);
    expect((await service.hosts.evacuation(h1))?.vms).toMatchObject([
      { state: "waiting", why: "automation is paused" },
    ]);
  };
  const vms = [{ ...usual, name: "new", cpuModel: "Haswell" }];
  const stage = { target: { cpuModels: ["qemu64"] }, vms, options: { shutDown: ["new"] }, afterPause };
  await evacuate(stage, async (cluster) => {
    expect(cluster.runningOn("new")).toEqual(["h2"]);
  });
});
