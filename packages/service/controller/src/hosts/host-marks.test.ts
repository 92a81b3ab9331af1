/** Two controllers with automatic failover and different stores on the same simulated hosts. */
import { expect, it } from "vitest";
import { silentLog, storeWith } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, storeOfProcess, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import type { OpenStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import { Service } from "../index.ts";

const never = new AbortController().signal;
const names = ["h1", "h2", "h3", "h4", "h5"];

interface Installation {
  readonly store?: OpenStore;
  readonly identity?: string;
  readonly hosts?: readonly string[];
  readonly as?: "command";
}

function site() {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({
    hosts: names.map((name, at) => ({
      name,
      memoryMiB: 8_192,
      cpuThreads: 8,
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
      power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }],
    })),
    ...oneSwitch(names, 1e9),
    vms: [{ name: "web", host: "h1", memoryMiB: 1_024, persistent: true }],
    seed: 1,
    clock,
  });
  let lives = 0;
  const start = async (machine: string, { hosts = names, as, ...given }: Installation = {}) => {
    const process = cluster.connect(`${machine}-${(lives += 1)}`);
    for (const name of names) if (!hosts.includes(name)) await process.world.detach(hostName(name));
    const store = given.store?.successor() ?? (await openStore({ path: ":memory:", clock }));
    const service = new Service({
      world: process.world,
      store: storeWith(storeOfProcess(store, process, {}), { identity: given.identity ?? store.identity }),
      as: as ?? "service",
      machine,
      observeIntervalMs: 5_000,
      maxMoves: 1,
      failover: { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] },
      log: silentLog,
    });
    await service.start();
    const isPassive = (): boolean => service.cluster.snapshot().automation.paused;
    const alarms = async () => (await service.alarms.list(never)).map(({ id }) => id);
    return { service, store, process, isPassive, alarms };
  };
  return { clock, cluster, start, wait: async (seconds: number) => await clock.sleep(seconds * 1_000, never) };
}

async function play(body: (stage: ReturnType<typeof site>) => Promise<void>): Promise<void> {
  const stage = site();
  await stage.clock.run(body(stage));
  expect(stage.cluster.violations()).toEqual([]);
}

it("the first controller keeps its hosts, also across its restarts", async () => {
  await play(async ({ cluster, start, wait }) => {
    let first = await start("z-first");
    await wait(4);
    const second = await start("a-second");
    await wait(60);
    expect([await first.alarms(), await second.alarms()]).toEqual([[], ["other-controller:z-first"]]);
    expect([first, second].map(({ service }) => service.failover.status().verdict?.state)).toEqual(["good", "bad"]);
    for (const end of [async () => first.process.kill(), async () => await first.service.stop(AbortSignal.abort())]) {
      await end();
      await wait(25);
      first = await start("z-first", first);
      await wait(1);
      expect([first.isPassive(), second.isPassive()]).toEqual([false, true]);
    }
    cluster.turnOff("h1");
    await wait(60);
    expect(cluster.runningOn("web")).toHaveLength(1);
  });
});

it("of two controllers that start together, one leads", async () => {
  await play(async ({ start, wait }) => {
    const both = await Promise.all([start("one"), start("other")]);
    await wait(5);
    expect(both.map(({ isPassive }) => isPassive())).toEqual([false, true]);
  });
});

it("the mark of a dead controller ends by itself, without an alarm", async () => {
  await play(async ({ cluster, start, wait }) => {
    const old = await start("old");
    await wait(20);
    old.process.kill();
    const restored = await start("new");
    await wait(40);
    expect([restored.isPassive(), await restored.alarms()]).toEqual([true, []]);
    expect(restored.service.failover.status().verdict?.state).toBe("not-checked");
    await wait(40);
    expect([restored.isPassive(), cluster.host("h1").marks.size]).toEqual([false, 1]);
  });
});

it("a stopped controller delays no other one, and a command writes no mark", async () => {
  await play(async ({ cluster, start, wait }) => {
    await start("laptop", { as: "command" });
    await wait(5);
    expect(cluster.host("h1").marks.size).toBe(0);
    const old = await start("old");
    await wait(20);
    await old.service.stop(AbortSignal.abort());
    const next = await start("new");
    await wait(1);
    expect(next.isPassive()).toBe(false);
  });
});

it("a clone with the same identity yields to the original", async () => {
  await play(async ({ start, wait }) => {
    const original = await start("controller");
    await wait(60);
    const clone = await start("controller", { identity: original.store.identity });
    await wait(40);
    expect([original.isPassive(), clone.isPassive()]).toEqual([false, true]);
  });
});

it("a controller stays passive if the only shared host fails", async () => {
  await play(async ({ cluster, start, wait }) => {
    await start("first", { hosts: ["h1", "h2", "h3"] });
    await wait(4);
    const hosts = ["h1", "h4", "h5"];
    const second = await start("second", { hosts });
    await wait(60);
    cluster.turnOff("h1");
    await wait(120);
    second.process.kill();
    const again = await start("second", { hosts, store: second.store });
    await wait(120);
    expect([cluster.runningOn("web").length, again.isPassive()]).toEqual([1, true]);
  });
});

it("a host that refuses marks is reported, and failover still works", async () => {
  await play(async ({ cluster, start, wait }) => {
    for (const host of cluster.hosts) host.takesMarks = false;
    const only = await start("only");
    await wait(60);
    expect(await only.alarms()).toContain("not-known:controllers of h1");
    expect(only.service.failover.status().verdict?.state).toBe("not-checked");
    cluster.turnOff("h1");
    await wait(60);
    expect(cluster.runningOn("web")).toHaveLength(1);
  });
});
