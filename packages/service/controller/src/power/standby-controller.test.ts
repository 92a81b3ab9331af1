import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;
const names = ["h1", "h2", "h3", "h4"];
const h1 = hostName("h1");

it("a host that is woken while it is being emptied stays on, and keeps its remaining VMs", async () => {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({
    hosts: plainHosts(names).map((host) => ({
      ...host,
      power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }],
    })),
    ...oneSwitch(names, 1e9),
    vms: [1, 2, 3, 4, 5, 6].map((number) => ({ name: `vm${number}`, host: "h1", memoryMiB: 1024, persistent: true })),
    seed: 1,
    clock,
  });
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("controller");
  const service = new Service({ world, store, as: "service", observeIntervalMs: 2_000, maxMoves: 2, log: silentLog });
  await clock.run(
    (async () => {
      await service.start();
      await service.hosts.changePower(h1, "standby", "ann");
      await clock.sleep(5_000, never);
      await service.hosts.changePower(h1, "wake", "bob");
      await clock.sleep(600_000, never);
      expect(await service.hosts.standby(h1)).toMatchObject({ phase: "awake", slept: [], why: "cancelled by bob" });
      await service.stop(AbortSignal.abort());
    })(),
  );
  expect(cluster.runningOn("vm6")).toEqual(["h1"]);
  expect(cluster.violations()).toEqual([]);
  await store.close();
});
