/** The libvirt daemon of a simulated host stops and starts again. */
import { expect, test } from "vitest";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const names = ["h1", "h2", "h3"];
const never = new AbortController().signal;

test.each([
  { outagesS: [60, 60, 60], reason: "the host stopped answering 3 times within 60 minutes" },
  { outagesS: [60, 60], reason: undefined },
  { outagesS: [10, 10, 10, 60, 10], reason: undefined },
])("only three long outages cause a quarantine: $outagesS", async ({ outagesS, reason }) => {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({ hosts: plainHosts(names), ...oneSwitch(names, 1e9), vms: [], seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("controller");
  const service = new Service({ world, store, observeIntervalMs: 2_000, maxMoves: 4, log: silentLog, as: "service" });
  const h1 = () => service.cluster.snapshot().hosts.find(({ name }) => name === "h1");

  const live = async (): Promise<void> => {
    await service.start();
    for (const outageS of outagesS) {
      cluster.killDaemon("h1");
      await clock.sleep(outageS * 1_000, never);
      expect(h1()?.reach.kind).toBe("unreachable");
      cluster.startDaemon("h1");
      await clock.sleep(120_000, never);
    }
    expect(h1()?.quarantine?.reason).toBe(reason);
    await service.stop(AbortSignal.abort());
  };
  await clock.run(live());
  await store.close();
});
