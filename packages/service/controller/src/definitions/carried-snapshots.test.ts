/** libvirt sends no event when a migration restores the list of a VM's snapshots, which a failover needs. */
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { CallFault } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, it } from "vitest";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];

it.each<readonly [string, CallFault | undefined]>([
  ["at once", undefined],
  ["slowly", { delayMs: 8_000 }],
  ["after the migration has ended", "lose"],
])("the stored definition of a migrated VM has the snapshots that were restored %s", async (_, fault) => {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({
    hosts: plainHosts(hosts),
    ...oneSwitch(hosts, 1e9),
    vms: [{ name: "vm1", host: "h1", memoryMiB: 512, workingSetMiB: 1, persistent: true, snapshots: 1 }],
    seed: 1,
    clock,
  });
  const store = await openStore({ path: ":memory:", clock });
  const faults = [fault];
  cluster.hooks.onCall = ({ name, when }) =>
    name === "restore-snapshot" && when === "before" ? faults.shift() : undefined;
  const play = async (): Promise<void> => {
    const { world } = cluster.connect("controller");
    const service = new Service({ world, store, as: "service", observeIntervalMs: 2_000, maxMoves: 1, log: silentLog });
    await service.start();
    const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
    await service.moves.request({ vm: "vm1", target: hostName("h2"), ...options }, "ann");
    await clock.sleep(180_000, never);
    await service.stop(AbortSignal.abort());
  };
  await clock.run(play());
  const stored = await store.definitions.find(cluster.vm("vm1").id);
  await store.close();
  expect([cluster.lostDescriptions("vm1"), faults]).toEqual([[], []]);
  expect([stored?.host, stored?.snapshots?.length]).toEqual(["h2", 1]);
});
