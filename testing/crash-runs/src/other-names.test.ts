/** Automation uses the names that hosts remember. h2 calls the bridge br-lan, and nobody has added the switch. */
import { readConfig } from "@trunkline/config";
import { Service } from "@trunkline/controller";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch, withoutSwitches } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test } from "vitest";
import { danglingNames, withRenamedBridge } from "./other-names.ts";
import { paths } from "./power-scenario.ts";

const defaults = readConfig();
const never = new AbortController().signal;

const h2 = hostName("h2");

/** @returns the completed migrations, and the bridges of the stored definitions. */
async function play(
  { names = ["h1", "h2"], home = "h1", isBusy = true, hasGap = false, hasNoCapture = false },
  ...steps: readonly ((service: Service) => Promise<unknown>)[]
) {
  const clock = new VirtualClock();
  const spec = withRenamedBridge(
    {
      hosts: names.map((name, at) => ({
        name,
        memoryMiB: 16_384,
        cpuThreads: 8,
        power: [paths.ipmi],
        hasNoCapture,
        migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
      })),
      ...oneSwitch(names, 1e10),
      switches: [
        {
          name: "s1",
          ports: names.map((name) => ({
            name: `to-${name}`,
            vlans: { kind: "trunk", trunks: hasGap && name !== home ? [20] : [20, 30] },
          })),
        },
      ],
      vms: ["vm1", "vm2"].map((name) => ({
        name,
        host: home,
        persistent: true,
        memoryMiB: 1_024,
        vcpus: 6,
        cpuDemand: isBusy ? 5 : 0.1,
        trafficBps: 5e6,
        nics: [{ vlans: [30] }],
      })),
    },
    h2,
  );
  const cluster = new SimulatedCluster({ ...spec, seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({
    world: withoutSwitches(cluster.connect("controller").world),
    store,
    as: "service",
    observeIntervalMs: 5_000,
    maxMoves: 2,
    log: silentLog,
    network: defaults.network,
    balance: { ...defaults.balance, ...(isBusy && { automation: "full" }), intervalMs: 20_000, watchMs: 20_000 },
  });
  const run = async (): Promise<void> => {
    for (const step of [async () => await service.start(), ...steps]) {
      await step(service);
      await clock.sleep(180_000, never);
    }
    await service.stop(AbortSignal.abort());
  };
  await clock.run(run());
  const moves = (await store.journal.listMoves(20)).filter(({ state }) => state.phase === "completed");
  await store.close();
  expect([...cluster.violations(), ...danglingNames(cluster)]).toEqual([]);
  return {
    moves: moves
      .map(({ request }) => `${request.asked.undoes === undefined ? "to" : "back to"} ${request.target}`)
      .toSorted(),
    bridges: cluster.hosts.flatMap(({ definitions }) => [...definitions.values()].map(({ vm }) => vm.nics[0]?.bridge)),
  };
}

const directions = [
  { home: "h1", other: "h2", bridge: "br0" },
  { home: "h2", other: "h1", bridge: "br-lan" },
];

test.each(directions)("balancing changes the bridge on the way to $other", async ({ home, other }) => {
  expect(await play({ home })).toEqual({ moves: [`to ${other}`], bridges: ["br0", "br-lan"] });
});

test("balancing does not use a name that packets disprove", async () => {
  expect(await play({ hasGap: true })).toEqual({ moves: [], bridges: ["br0", "br0"] });
});

test.each(directions)("a VM that is cut off on $other moves back to $bridge", async ({ home, other, bridge }) => {
  expect(await play({ home, hasGap: true, hasNoCapture: true })).toEqual({
    moves: [`back to ${home}`, `to ${other}`],
    bridges: [bridge, bridge],
  });
});

test("standby empties a host with another bridge", async () => {
  const played = await play(
    { names: ["h1", "h2", "h3"], home: h2, isBusy: false },
    async ({ hosts }) => await hosts.changePower(h2, "standby", "ann"),
    async ({ hosts }) => expect(await hosts.standby(h2)).toMatchObject({ phase: "asleep" }),
  );
  expect(played.bridges).toEqual(["br0", "br0"]);
});

test("VMs get their bridge back when they return after maintenance", async () => {
  const played = await play(
    { home: h2, isBusy: false },
    async ({ hosts }) => await hosts.enterMaintenance(h2, "ann"),
    async ({ hosts }) => {
      await hosts.exitMaintenance(h2, "ann");
      await hosts.returnVms(h2, "ann", never);
    },
  );
  expect(played).toEqual({ moves: ["to h1", "to h1", "to h2", "to h2"], bridges: ["br-lan", "br-lan"] });
});
