import { hostName, vmId } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test } from "vitest";
import { withKnowledge } from "./knowledge.ts";
import { StoredReadings } from "./stored-readings.ts";

test("the missing networks and blocks of schema 26 stay in force in every later process", async () => {
  const [clock, names, host] = [new VirtualClock(), ["h1", "h2"], hostName("h2")];
  const hosts = names.map((name) => ({ name, memoryMiB: 1_024, cpuThreads: 2 }));
  const { world } = new SimulatedCluster({ hosts, ...oneSwitch(names, 1e9), vms: [], seed: 1, clock }).connect("c1");
  const store = await openStore({ path: ":memory:", clock });
  const [vm, at] = [vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef"), clock.timestamp()];
  const block: CheckResult = { rule: "bridge-present", severity: "block", subject: "h2/br1", message: "no bridge" };
  await store.intents.putDeviceReading({
    device: host,
    missingNetworks: { "device br0": { state: "missing", message: "lost", testedAt: at, group: host } },
    blocks: { [vm]: { at, checks: [block] } },
  });
  for (const process of [withKnowledge(world), withKnowledge(world)]) {
    const readings = new StoredReadings(process, store);
    await readings.load();
    const { networks } = process.knowledge;
    expect(networks.reach("device br0", host, { from: hostName("h1") })).toMatchObject({ message: "lost" });
    expect(networks.blocksOf({ host, vm, purpose: "migration", networks: ["device br1"] }).checks).toEqual([block]);
    await readings.save();
  }
  expect(await store.intents.deviceReadings()).toEqual([{ device: host, observations: expect.any(Array) as unknown }]);
  await store.close();
});
