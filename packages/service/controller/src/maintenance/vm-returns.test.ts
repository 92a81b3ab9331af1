/** After maintenance of a simulated host, its VMs return on request. */
import { expect, test } from "vitest";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const names = ["h1", "h2", "h3"];
const h1 = hostName("h1");
const never = new AbortController().signal;

test("VMs return to their host after its maintenance, except for one that was moved since", async () => {
  const clock = new VirtualClock();
  const vm = { memoryMiB: 1_024, dirtyRateBps: 50e6, workingSetMiB: 16, persistent: true };
  const cluster = new SimulatedCluster({
    hosts: plainHosts(names),
    ...oneSwitch(names, 1e9),
    vms: ["vm1", "vm2", "vm3"].map((name) => ({ ...vm, name, host: "h1" })),
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const options = { world, store, observeIntervalMs: 10_000, maxMoves: 4, log: silentLog } as const;
  const service = new Service({ ...options, as: "service" });
  const until = async (isSo: () => Promise<boolean>): Promise<void> => {
    for (let waits = 0; waits < 60 && !(await isSo()); waits += 1) await clock.sleep(5_000, never);
    expect(await isSo()).toBe(true);
  };

  await clock.run(
    (async () => {
      await service.start();
      await service.hosts.enterMaintenance(h1, "ann");
      await until(async () => ((await service.hosts.maintenanceVms(h1)).progress?.ratio ?? 0) > 0);
      await until(async () => (await service.hosts.evacuation(h1))?.state === "done");
      await expect(service.hosts.returnVms(h1, "ann", never)).rejects.toMatchObject({ code: "host.in-maintenance" });

      const [from = ""] = cluster.runningOn("vm3");
      const target = hostName(from === "h2" ? "h3" : "h2");
      const request = { vm: "vm3", target, driver: "client", mode: "auto", handover: false, priority: 0 } as const;
      await service.moves.request(request, "ben");
      await until(async () => cluster.runningOn("vm3").includes(target));
      await clock.sleep(10_000, never);

      await service.hosts.exitMaintenance(h1, "ann");
      const { away } = await service.hosts.maintenanceVms(h1);
      expect(away.map(({ name }) => name).toSorted()).toEqual(["vm1", "vm2"]);
      const batch = await service.hosts.returnVms(h1, "ann", never);
      expect(batch).toMatchObject({ state: "running", requestedBy: "ann" });
      expect((await service.hosts.returnVms(h1, "ann", never))?.id).toBe(batch?.id);
      await until(async () => (await service.hosts.maintenanceVms(h1)).returning?.state === "completed");
      expect(["vm1", "vm2", "vm3"].map((name) => cluster.runningOn(name))).toEqual([["h1"], ["h1"], [target]]);

      await clock.sleep(10_000, never);
      expect(await service.hosts.returnVms(h1, "ann", never)).toBeNull();

      // A VM that has returned is migrated to its host of the evacuation again, this time on purpose.
      for (const { name, host } of away.slice(0, 1)) {
        await service.moves.request({ ...request, vm: name, target: host }, "ben");
        await until(async () => cluster.runningOn(name).includes(host));
      }
      await clock.sleep(20_000, never);
      expect((await service.hosts.maintenanceVms(h1)).away).toEqual([]);
      expect(await service.hosts.returnVms(h1, "ann", never)).toBeNull();
      await service.hosts.enterMaintenance(h1, "ann");
      await until(async () => (await service.hosts.evacuation(h1))?.state === "done");
      await clock.sleep(20_000, never);
      await service.hosts.exitMaintenance(h1, "ann");
      expect((await service.hosts.maintenanceVms(h1)).away).toMatchObject([{ name: away[1]?.name }]);
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
});

test("a host that enters maintenance again gets no further VMs back", async () => {
  const clock = new VirtualClock();
  const vm = { memoryMiB: 4_096, dirtyRateBps: 50e6, workingSetMiB: 16, persistent: true };
  const cluster = new SimulatedCluster({
    hosts: plainHosts(names),
    ...oneSwitch(names, 1e9),
    vms: [{ ...vm, name: "vm1", host: "h1" }],
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const options = { world, store, observeIntervalMs: 10_000, maxMoves: 4, log: silentLog } as const;
  const service = new Service({ ...options, as: "service" });
  const isEmpty = async (): Promise<void> => {
    for (let waits = 0; waits < 60 && (await service.hosts.evacuation(h1))?.state !== "done"; waits += 1)
      await clock.sleep(5_000, never);
    expect(cluster.runningOn("vm1")).not.toContain("h1");
  };
  await clock.run(
    (async () => {
      await service.start();
      await service.hosts.enterMaintenance(h1, "ann");
      await isEmpty();
      await clock.sleep(10_000, never);
      await service.hosts.exitMaintenance(h1, "ann");
      const batch = await service.hosts.returnVms(h1, "ann", never);
      await service.hosts.enterMaintenance(h1, "ben");
      await isEmpty();
      expect(batch === null ? null : (await service.batches.find(batch.id)).calledOff).toMatchObject({
        kind: "cancel",
      });
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
});

test("a paused VM stays paused, and a VM that is off moves with its definition, to another host and back", async () => {
  const clock = new VirtualClock();
  const vm = { memoryMiB: 1_024, host: "h1", persistent: true };
  const cluster = new SimulatedCluster({
    hosts: plainHosts(names),
    ...oneSwitch(names, 1e9),
    vms: [
      { ...vm, name: "paused" },
      { ...vm, name: "off", isStopped: true },
    ],
    seed: 1,
    clock,
  });
  cluster.pauseVm("paused");
  const { world } = cluster.connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({ world, store, observeIntervalMs: 10_000, maxMoves: 4, log: silentLog, as: "service" });
  const until = async (isSo: () => Promise<boolean>): Promise<void> => {
    for (let waits = 0; waits < 60 && !(await isSo()); waits += 1) await clock.sleep(5_000, never);
    expect(await isSo()).toBe(true);
  };
  const definitionsOf = (name: string): readonly string[] =>
    cluster.hosts.filter((host) => host.definitions.has(cluster.vm(name).id)).map((host) => host.name);

  await clock.run(
    (async () => {
      await service.start();
      await service.hosts.enterMaintenance(h1, "ann", { movesStopped: true });
      await until(async () => (await service.hosts.evacuation(h1))?.state === "done");
      expect(cluster.copiesOf("paused")).toEqual([expect.stringMatching(/^h[23] paused\/user$/)]);
      expect(definitionsOf("off")).toEqual([expect.stringMatching(/^h[23]$/)]);
      await clock.sleep(10_000, never);
      await service.hosts.exitMaintenance(h1, "ann");
      await service.hosts.returnVms(h1, "ann", never);
      await until(async () => (await service.hosts.maintenanceVms(h1)).returning?.state === "completed");
      expect(cluster.copiesOf("paused")).toEqual(["h1 paused/user"]);
      expect(definitionsOf("off")).toEqual(["h1"]);
      await service.stop(AbortSignal.abort());
    })(),
  );
  expect(cluster.violations()).toEqual([]);
  await store.close();
});

test.each([100, 5_000])("a return %i ms after the start of an evacuation waits for its migration", async (afterMs) => {
  const clock = new VirtualClock();
  const vms = [{ name: "vm1", host: "h1", memoryMiB: 4_096, persistent: true }];
  const cluster = new SimulatedCluster({ hosts: plainHosts(names), ...oneSwitch(names, 1e9), vms, seed: 1, clock });
  const { world } = cluster.connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({ world, store, observeIntervalMs: 10_000, maxMoves: 4, log: silentLog, as: "service" });
  await clock.run(
    (async () => {
      await service.start();
      await service.hosts.enterMaintenance(h1, "ann");
      await clock.sleep(afterMs, never);
      await service.hosts.exitMaintenance(h1, "ann");
      await service.hosts.returnVms(h1, "ann", never);
      await clock.sleep(300_000, never);
      await service.stop(AbortSignal.abort());
    })(),
  );
  expect(cluster.runningOn("vm1")).toEqual(["h1"]);
  await store.close();
});
