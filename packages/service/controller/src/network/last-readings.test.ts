import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test } from "vitest";
import { Service } from "../index.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { StoredReadings } from "../knowledge/stored-readings.ts";
import { replaced } from "../metrics/measured-ports.ts";
import { fabricOf, worldOf } from "./linux-hosts.fixture.ts";

const hosts = ["h1", "h2"];
const port = (name: string, ...trunks: readonly number[]) => ({ name, vlans: { kind: "trunk", trunks } }) as const;

const withSilentSwitch = (world: World): World =>
  replaced(world, {
    virtualSwitches: () =>
      world
        .virtualSwitches()
        .map((device) =>
          device.name === "s1"
            ? replaced(device, { readBridges: async () => await Promise.reject(new Error("no answer")) })
            : device,
        ),
  });

test.each([
  ["refused", [20]],
  ["completed", [10, 20]],
])("after a restart, a migration is %s if a silent switch last carried %j", async (outcome, vlans) => {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const cluster = new SimulatedCluster({
    ...oneSwitch(hosts, 1e9),
    switches: [{ name: "s1", ports: [port("to-h1", 10, 20), port("to-h2", ...vlans)] }],
    hosts: hosts.map((name, at) => ({
      name,
      memoryMiB: 4096,
      cpuThreads: 8,
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
    })),
    vms: [{ name: "vm1", host: "h1", memoryMiB: 256, dirtyRateBps: 1e6, workingSetMiB: 16, nics: [{ vlans: [10] }] }],
    seed: 1,
    clock,
  });
  const options = { store, as: "service", observeIntervalMs: 60_000, maxMoves: 1, log: silentLog } as const;
  const first = new Service({ ...options, world: cluster.connect("first").world });
  await clock.run(first.start());
  await clock.run(first.stop(AbortSignal.abort()));

  const second = new Service({ ...options, world: withSilentSwitch(cluster.connect("second").world) });
  await clock.run(second.start());
  const move = {
    vm: "vm1",
    target: hostName("h2"),
    driver: "client",
    mode: "auto",
    handover: false,
    priority: 0,
  } as const;
  const { request } = await clock.run(second.moves.request(move, "ann"));
  await clock.run(clock.sleep(60_000, new AbortController().signal));
  expect((await store.journal.findMove(request.id))?.report?.outcome).toBe(outcome);
  await clock.run(second.stop(AbortSignal.abort()));
  await store.close();
});

test("the cables of a switch survive a restart while it is silent, until the switch is removed", async () => {
  const store = await openStore({ path: ":memory:", clock: new VirtualClock() });
  const linksIn = async (world: InformedWorld) => {
    const readings = new StoredReadings(world, store);
    await readings.load();
    const { links } = await fabricOf({}, world);
    await readings.prune();
    await readings.save();
    return links;
  };
  const links = await linksIn(worldOf({}));
  expect(links).not.toEqual([]);
  const silent = { name: "sw", status: async () => ({ name: "sw", state: "silent", answer: null }) };
  expect(await linksIn({ ...worldOf({}), physicalSwitches: () => [silent] } as unknown as InformedWorld)).toEqual(
    links,
  );
  await linksIn(worldOf({ hasSwitch: false }));
  expect((await store.intents.deviceReadings()).map(({ device }) => device)).toEqual(["kvm1", "kvm2"]);
  await store.close();
});
