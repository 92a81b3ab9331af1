import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { Version } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { manualBalance } from "../default-settings.ts";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";
import { defaultMoveOptions } from "./planned-verdict.ts";

const never = new AbortController().signal;
const versions: readonly Version[] = [8, 7, 8].map((major) => ({ major, minor: 0, patch: 0 }));

async function withService(
  hostCount: 2 | 3,
  olderQemu: boolean,
  act: (service: Service, clock: VirtualClock) => Promise<void>,
): Promise<SimulatedCluster> {
  const clock = new VirtualClock();
  const names = ["h1", "h2", "h3"].slice(0, hostCount);
  const cluster = new SimulatedCluster({
    hosts: plainHosts(names).map((host, at) => ({ ...host, hypervisorVersion: versions[at] })),
    ...oneSwitch(names, 1e9),
    vms: [{ name: "web", host: "h1", memoryMiB: 512 }],
    seed: 1,
    clock,
  });
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("controller");
  const balance = { ...manualBalance, olderQemu };
  const options = { world, store, balance, observeIntervalMs: 2_000, maxMoves: 2, log: silentLog };
  await clock.run(
    (async () => {
      const service = new Service({ ...options, as: "service" });
      await service.start();
      await act(service, clock);
      await clock.sleep(60_000, never);
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
  return cluster;
}

const evacuate = async (service: Service): Promise<void> => {
  await service.hosts.enterMaintenance(hostName("h1"), "ann");
};

it("an evacuation moves no VM to an older QEMU, unless the configuration allows it", async () => {
  expect((await withService(3, false, evacuate)).runningOn("web")).toEqual(["h3"]);
  expect((await withService(2, false, evacuate)).runningOn("web")).toEqual(["h1"]);
  expect((await withService(2, true, evacuate)).runningOn("web")).toEqual(["h2"]);
});

it("a person can migrate a VM to an older QEMU", async () => {
  const cluster = await withService(2, false, async (service) => {
    await service.moves.request({ ...defaultMoveOptions, vm: "web", target: hostName("h2") }, "ann");
  });
  expect(cluster.runningOn("web")).toEqual(["h2"]);
});
