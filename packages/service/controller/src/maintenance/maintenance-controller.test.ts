/** A simulated host enters maintenance, is emptied, refuses VMs, and accepts them again after maintenance ends. */
import { expect, test } from "vitest";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const names = ["h1", "h2", "h3"];
const [h1, h2] = [hostName("h1"), hostName("h2")];
const never = new AbortController().signal;

test("maintenance empties a host, which accepts VMs again only after its operator ends it", async () => {
  const clock = new VirtualClock();
  const vm = { memoryMiB: 1_024, dirtyRateBps: 50e6, workingSetMiB: 16, persistent: true };
  const cluster = new SimulatedCluster({
    hosts: plainHosts(names),
    ...oneSwitch(names, 1e9),
    vms: [
      { ...vm, name: "vm1", host: "h1" },
      { ...vm, name: "vm2", host: "h2" },
    ],
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({
    world,
    store,
    as: "service",
    observeIntervalMs: 10_000,
    maxMoves: 4,
    log: silentLog,
  });
  const stateOfEvacuation = async (): Promise<string | undefined> => (await service.hosts.evacuation(h1))?.state;
  const toH1 = {
    vm: "vm2",
    target: h1,
    driver: "client",
    mode: "auto",
    handover: false,
    priority: 0,
  } as const;

  await clock.run(
    (async () => {
      await service.start();
      await service.hosts.enterMaintenance(h1, "ann");
      for (let waits = 0; waits < 60 && (await stateOfEvacuation()) === "running"; waits += 1)
        await clock.sleep(10_000, never);
      expect(await stateOfEvacuation()).toBe("done");
      expect(cluster.runningOn("vm1")).not.toContain("h1");
      await expect(service.moves.request(toH1, "ben")).rejects.toMatchObject({ code: "host.in-maintenance" });

      // Ending a quarantine leaves the maintenance as it is.
      await service.hosts.changeQuarantine(h1, "its fan is loud", "ben");
      await service.hosts.changeQuarantine(h1, null, "ben");
      expect(service.cluster.snapshot().hosts.find(({ name }) => name === h1)?.maintenance).toBe("in");

      await service.hosts.exitMaintenance(h1, "ann");
      expect(await stateOfEvacuation()).toBeUndefined();
      const { request } = await service.moves.request(toH1, "ben");
      expect(request).toMatchObject({ source: h2, target: h1 });
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
});

test("a VM whose migration an operator cancels stays until the operator retries", async () => {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({
    hosts: plainHosts(names),
    ...oneSwitch(names, 1e9),
    vms: ["vm1", "vm2"].map((name) => ({ name, host: "h1", memoryMiB: 2_048 })),
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({ world, store, as: "service", observeIntervalMs: 10_000, maxMoves: 4, log: silentLog });
  await clock.run(
    (async () => {
      await service.start();
      await service.hosts.enterMaintenance(h1, "ann");
      await clock.sleep(8_000, never);
      const moves = await service.moves.page({ isOver: false, limit: 10 });
      for (const { request } of moves) if (request.vmName === "vm1") await service.moves.cancel(request.id, "bob");
      await clock.sleep(300_000, never);
      expect(await service.hosts.evacuation(h1)).toMatchObject({
        state: "stuck",
        vms: [{ name: "vm1", state: "stuck", why: "bob cancelled its migration" }, { state: "moved" }],
      });
      await service.hosts.enterMaintenance(h1, "ann");
      await clock.sleep(300_000, never);
      expect(await service.hosts.evacuation(h1)).toMatchObject({ state: "done" });
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
});

test("entering maintenance again migrates a VM that another tool has started since the evacuation", async () => {
  const clock = new VirtualClock();
  const vms = [{ name: "spare", host: "h1", memoryMiB: 1_024, persistent: true, isStopped: true }];
  const cluster = new SimulatedCluster({ hosts: plainHosts(names), ...oneSwitch(names, 1e9), vms, seed: 1, clock });
  const { world } = cluster.connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({ world, store, as: "service", observeIntervalMs: 10_000, maxMoves: 4, log: silentLog });
  const enter = async (): Promise<void> => {
    await service.hosts.enterMaintenance(h1, "ann");
    await clock.sleep(300_000, never);
    expect(await service.hosts.evacuation(h1)).toMatchObject({ state: "done" });
  };
  await clock.run(
    (async () => {
      await service.start();
      await enter();
      expect(cluster.runningOn("spare")).toEqual([]);
      cluster.startVm("spare", "h1");
      await clock.sleep(30_000, never);
      expect(cluster.runningOn("spare")).toEqual(["h1"]);
      await enter();
      expect(cluster.runningOn("spare")).toEqual([expect.stringMatching(/h[23]/)]);
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
});
