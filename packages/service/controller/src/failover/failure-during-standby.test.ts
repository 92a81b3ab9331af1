/** Power management and failover act on the same hosts. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;
const names = ["h1", "h2", "h3", "h4", "h5", "h6"];

it("VMs restart elsewhere if their host fails while it is emptied to sleep, also while other hosts sleep", async () => {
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
  const failover = { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] } as const;
  const options = { world, store, failover, observeIntervalMs: 2_000, maxMoves: 2, log: silentLog };
  await clock.run(
    (async () => {
      const service = new Service({ ...options, as: "service" });
      await service.start();
      for (const name of ["h5", "h6"]) await service.hosts.changePower(hostName(name), "standby", "ann");
      await clock.sleep(120_000, never);
      expect((await service.hosts.standby(hostName("h6"))).phase).toBe("asleep");
      await service.hosts.changePower(hostName("h1"), "standby", "ann");
      await clock.sleep(5_000, never);
      expect(cluster.runningOn("vm6")).toEqual(["h1"]);
      cluster.turnOff("h1");
      await clock.sleep(240_000, never);
      cluster.turnOn("h1");
      await clock.sleep(240_000, never);
      expect((await service.hosts.standby(hostName("h1"))).phase).toBe("asleep");
      await service.stop(AbortSignal.abort());
    })(),
  );
  const running = [1, 2, 3, 4, 5, 6].map((number) => cluster.runningOn(`vm${number}`));
  expect(running).toEqual(running.map(() => [expect.stringMatching(/^h[234]$/)]));
  expect(cluster.violations()).toEqual([]);
  await store.close();
});
