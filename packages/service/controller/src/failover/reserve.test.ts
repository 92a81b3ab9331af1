/** Room for a failover, and who gets it, in the real service on simulated hosts. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";

const never = new AbortController().signal;
const names = ["h1", "h2"];

it("warns before a start uses up the reserve, and gives scarce room to the first VMs and what they need", async () => {
  const clock = new VirtualClock();
  const vms = Object.entries({ app: 1_024, db: 2_048, build: 7_168 });
  const cluster = new SimulatedCluster({
    hosts: names.map((name) => ({ name, memoryMiB: name === "h1" ? 16_384 : 8_000, cpuThreads: 8 })),
    ...oneSwitch(names, 1e9),
    vms: vms.map(([name, memoryMiB]) => ({ name, host: "h1", memoryMiB, persistent: true })),
    seed: 1,
    clock,
  });
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("controller");
  const failover = { automation: "manual", firstVms: ["app"], startAfter: ["app after db"], monitoredVms: [] } as const;
  const service = new Service({
    world,
    store,
    failover,
    observeIntervalMs: 2_000,
    maxMoves: 2,
    log: silentLog,
    as: "service",
  });
  const [h1, build] = [hostName("h1"), cluster.vm("build").id];
  await clock.run(
    (async () => {
      await service.start();
      await service.vms.power(build, { action: "power-off" }, "ann", never);
      expect(service.failover.status().reserve).toMatchObject({ hosts: 1, warning: null });
      const warnings = [expect.stringContaining("if h1 fails, 1 of 3 VMs cannot restart")];
      expect(await service.vms.planStart(build, h1, never)).toMatchObject({ warnings });
      expect(await service.vms.power(build, { action: "start", host: h1 }, "ann", never)).toMatchObject({ warnings });
      await clock.sleep(120_000, never);
      expect((await service.hostPlans.failover(h1, never)).lost.map(({ name }) => name)).toEqual(["build"]);
      cluster.turnOff("h1");
      await clock.sleep(60_000, never);
      await service.failover.confirmOff(h1, "ann", false, never);
      await clock.sleep(60_000, never);
      await service.stop(AbortSignal.abort());
    })(),
  );
  expect(vms.map(([name]) => cluster.runningOn(name))).toEqual([["h2"], ["h2"], []]);
  await store.close();
});
