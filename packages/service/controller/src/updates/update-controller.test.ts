/** The real service updates simulated hosts in virtual time. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { UpdateOptions, UpdateRun } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import type { ServiceOptions } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const names = ["h1", "h2", "h3"];
const never = new AbortController().signal;
const options: UpdateOptions = { return: "home", reboot: "needed" };
const vm = { memoryMiB: 1_024, dirtyRateBps: 50e6, workingSetMiB: 16, persistent: true };
const vms = [1, 2, 3, 4, 5, 6].map((number) => ({ ...vm, name: `vm${number}`, host: names[number % 3] ?? "h1" }));

interface Stage {
  readonly clock: VirtualClock;
  readonly cluster: SimulatedCluster;
  readonly service: Service;
  readonly untilRest: (id: string) => Promise<UpdateRun>;
}

async function play(
  act: (stage: Stage) => Promise<void>,
  change: Partial<ClusterSpec> = {},
  settings: Partial<ServiceOptions> = {},
): Promise<void> {
  const clock = new VirtualClock();
  const hosts = plainHosts(names).map((host) => ({ ...host, updates: { packages: host.name === "h3" ? 0 : 3 } }));
  const cluster = new SimulatedCluster({ hosts, ...oneSwitch(names, 10e9), vms, seed: 1, clock, ...change });
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("controller");
  const given = { world, store, observeIntervalMs: 10_000, maxMoves: 4, log: silentLog, ...settings };
  const service = new Service({ ...given, as: "service" });
  const untilRest = async (id: string): Promise<UpdateRun> => {
    for (;;) {
      await clock.sleep(5_000, never);
      const run = await service.updates.find(id);
      if (run.state !== "running") return run;
    }
  };
  await clock.run(
    (async () => {
      await service.start();
      await act({ clock, cluster, service, untilRest });
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
  expect(cluster.violations()).toEqual([]);
}

const homes = (cluster: SimulatedCluster): readonly string[] =>
  vms.map(({ name }) => `${name} ${cluster.runningOn(name).join()}`);

it("updates one host after the other, and brings its VMs back before the next", async () => {
  await play(async ({ cluster, service, untilRest }) => {
    const before = homes(cluster);
    const plan = await service.updates.preview({ hosts: [], options }, never);
    expect(plan.hosts.map(({ host, isDue, vms: moved }) => [host, isDue, moved.length])).toEqual([
      ["h1", true, 2],
      ["h2", true, 2],
      ["h3", false, 0],
    ]);
    const away: string[] = [];
    for (const name of names)
      cluster.packages(name).onInstall = () => {
        away.push(`${name} without ${vms.filter(({ host }) => host !== name).length}`);
        expect(cluster.host(name).copies.size).toBe(0);
        expect(homes(cluster).filter((place) => !before.includes(place))).toHaveLength(2);
      };
    const { id } = await service.updates.begin({ hosts: [], options }, "ann");
    await expect(service.updates.begin({ hosts: [], options }, "ben")).rejects.toMatchObject({
      code: "update.running",
    });
    const run = await untilRest(id);
    expect(run).toMatchObject({ state: "completed", why: null });
    expect(away).toHaveLength(2);
    expect(homes(cluster)).toEqual(before);
    expect(names.map((name) => cluster.packages(name).installations)).toEqual([1, 1, 0]);
    expect(names.map((name) => cluster.supply(name).switched.on)).toEqual([1, 1, 0]);
    expect(service.cluster.snapshot().hosts.flatMap(({ holds = [] }) => holds)).toEqual([]);
  });
});

it("stops at the first host that fails, and keeps it empty until an operator continues", async () => {
  await play(async ({ cluster, service, untilRest }) => {
    cluster.packages("h1").faults.add("fails");
    const { id } = await service.updates.begin({ hosts: [], options }, "ann");
    const run = await untilRest(id);
    expect(run).toMatchObject({ state: "stopped", why: expect.stringContaining("no space left") });
    expect(run.hosts.map(({ phase }) => phase)).toEqual(["failed", "waiting", "waiting"]);
    expect(cluster.host("h1").copies.size).toBe(0);
    await expect(service.updates.begin({ hosts: [], options }, "ann")).rejects.toMatchObject({
      code: "update.refused",
    });
    cluster.packages("h1").faults.clear();
    await service.updates.proceed(id, "ann");
    expect(await untilRest(id)).toMatchObject({ state: "completed" });
    expect(cluster.packages("h1").installations).toBe(1);
  });
});

it("a VM that cannot leave pauses the run before anything is installed, and a stop brings the others back", async () => {
  const pinned = { ...vm, name: "gpu1", host: "h1", hostDevices: ["0000:01:00.0"] };
  await play(
    async ({ cluster, service, untilRest }) => {
      const { id } = await service.updates.begin({ hosts: [hostName("h1")], options }, "ann");
      expect(await untilRest(id)).toMatchObject({ state: "paused", why: expect.stringContaining("gpu1") });
      await service.updates.stop(id, "ben");
      expect(await untilRest(id)).toMatchObject({ state: "stopped", why: "stopped by ben" });
      expect(cluster.packages("h1").installations).toBe(0);
      expect(homes(cluster)).toContain("vm3 h1");
      expect(service.cluster.snapshot().hosts.flatMap(({ holds = [] }) => holds)).toEqual([]);
    },
    { vms: [...vms, pinned] },
  );
});

it("maintenance exit takes a failed host back, but not one that is being updated", async () => {
  await play(async ({ clock, cluster, service, untilRest }) => {
    const h1 = hostName("h1");
    cluster.packages("h1").faults.add("old-kernel");
    const { id } = await service.updates.begin({ hosts: [h1], options }, "ann");
    await clock.sleep(60_000, never);
    await expect(service.hosts.exitMaintenance(h1, "ann")).rejects.toMatchObject({ code: "update.refused" });
    expect(await untilRest(id)).toMatchObject({ state: "stopped", why: expect.stringContaining("kernel 6.1.0-41") });
    await service.hosts.exitMaintenance(h1, "ann");
    expect(service.cluster.snapshot().hosts.flatMap(({ holds = [] }) => holds)).toEqual([]);
    await expect(service.hosts.returnVms(h1, "ann", never)).resolves.toMatchObject({ state: "running" });
  });
});

it("updates several hosts at once if the others have room, and all VMs return", async () => {
  await play(async ({ clock, cluster, service }) => {
    const before = homes(cluster);
    const { id } = await service.updates.begin({ hosts: [], options: { ...options, atOnce: 2 } }, "ann");
    let most = 0;
    for (;;) {
      const { state, hosts } = await service.updates.find(id);
      most = Math.max(most, hosts.filter(({ phase }) => !["waiting", "done"].includes(phase)).length);
      if (state !== "running") break;
      await clock.sleep(2_000, never);
    }
    expect([(await service.updates.find(id)).state, most]).toEqual(["completed", 2]);
    expect(homes(cluster)).toEqual(before);
    expect(names.map((name) => cluster.packages(name).installations)).toEqual([1, 1, 0]);
  });
});

it("shuts down the named VMs of a host, and starts them there after its update", async () => {
  const pinned = { ...vm, name: "gpu1", host: "h1", hostDevices: ["0000:01:00.0"] };
  await play(
    async ({ cluster, service, untilRest }) => {
      const spec = { hosts: [hostName("h1")], options: { ...options, shutDown: ["gpu1"] } };
      expect((await service.updates.preview(spec, never)).hosts[0]?.problems).toEqual([]);
      const { id } = await service.updates.begin(spec, "ann");
      expect(await untilRest(id)).toMatchObject({ state: "completed", why: null });
      expect(cluster.packages("h1").installations).toBe(1);
      expect(cluster.runningOn("gpu1")).toEqual(["h1"]);
    },
    { vms: [...vms, pinned] },
  );
});

it("wakes a host in standby for its update, and puts it back into standby", async () => {
  const hosts = plainHosts(["h1", "h2", "h3"]).map((host) => ({
    ...host,
    power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] } as const],
    updates: { packages: host.name === "h1" ? 3 : 0 },
  }));
  await play(
    async ({ clock, cluster, service, untilRest }) => {
      const h1 = hostName("h1");
      await service.hosts.changePower(h1, "standby", "ann");
      while ((await service.hosts.standby(h1)).phase !== "asleep") await clock.sleep(5_000, never);
      const { id } = await service.updates.begin({ hosts: [], options }, "ann");
      const run = await untilRest(id);
      expect(run).toMatchObject({ state: "completed" });
      expect(cluster.packages("h1").installations).toBe(1);
      while ((await service.hosts.standby(h1)).phase !== "asleep") await clock.sleep(5_000, never);
    },
    { hosts, vms: vms.filter(({ host }) => host !== "h1") },
  );
});

it("releases a host that is being emptied when another host fails, and continues when that is over", async () => {
  const failover = { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] } as const;
  const act = async ({ clock, cluster, service, untilRest }: Stage): Promise<void> => {
    const { id } = await service.updates.begin({ hosts: [hostName("h1")], options }, "ann");
    const phase = async () => (await service.updates.find(id)).hosts[0]?.phase;
    while ((await phase()) !== "emptying") await clock.sleep(1_000, never);
    cluster.turnOff("h2");
    for (let second = 0; second < 300 && (await phase()) === "emptying"; second += 1) await clock.sleep(1_000, never);
    expect(await phase()).toBe("returning");
    await clock.sleep(20_000, never);
    expect(cluster.packages("h1").installations).toBe(0);
    expect(service.cluster.snapshot().hosts[0]?.holds).toEqual([]);
    cluster.turnOn("h2");
    expect(await untilRest(id)).toMatchObject({ state: "completed" });
    expect(cluster.packages("h1").installations).toBe(1);
  };
  // Slow enough that the host is still being emptied when the failure is noticed.
  await play(act, oneSwitch(names, 1e8), { failover });
});
