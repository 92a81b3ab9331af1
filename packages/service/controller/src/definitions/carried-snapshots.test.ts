/** libvirt sends no event when a migration restores the list of a VM's snapshots, which a failover needs. */
import { hostName, moveId, vmId } from "@trunkline/model";
import type { CarriedDescriptions, Renames, VmSnapshot } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { CallFault } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, it } from "vitest";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";
import { renamedSnapshot, withCarried } from "./carried-snapshots.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];

it.each<readonly [string, CallFault | undefined]>([
  ["at once", undefined],
  ["slowly", { delayMs: 8_000 }],
  ["after the migration has ended", "lose"],
])("the stored definition of a migrated VM always has the snapshots that are restored %s", async (_, fault) => {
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
  const counts = new Set<number | undefined>();
  const play = async (): Promise<void> => {
    const { world } = cluster.connect("controller");
    const service = new Service({ world, store, as: "service", observeIntervalMs: 2_000, maxMoves: 1, log: silentLog });
    await service.start();
    await clock.sleep(30_000, never);
    const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
    await service.moves.request({ vm: "vm1", target: hostName("h2"), ...options }, "ann");
    for (let step = 0; step < 1_800; step += 1) {
      counts.add((await store.definitions.find(cluster.vm("vm1").id))?.snapshots?.length);
      await clock.sleep(100, never);
    }
    await service.stop(AbortSignal.abort());
  };
  await clock.run(play());
  const stored = await store.definitions.find(cluster.vm("vm1").id);
  await store.close();
  expect([cluster.lostDescriptions("vm1"), faults]).toEqual([[], []]);
  expect([stored?.host, [...counts]]).toEqual(["h2", [1]]);
});

const snapshotOf = (name: string, isCurrent = false): VmSnapshot => ({
  name,
  isCurrent,
  isExternal: false,
  disks: ["vda"],
  files: [],
  uses: { nics: [], images: [{ kind: "file", path: "/old/a" }] },
  xml: name,
});
const renames: Renames = {
  networks: [],
  images: [{ from: { kind: "file", path: "/old/a" }, to: { kind: "file", path: "/new/a" }, path: "/new/a" }],
};
const carried: CarriedDescriptions = {
  move: moveId("m1"),
  vm: vmId("00000000-0000-4000-8000-000000000001"),
  vmName: "vm1",
  source: hostName("h1"),
  readAt: "2027-01-01T00:00:00.000Z",
  snapshots: [snapshotOf("first"), snapshotOf("local"), snapshotOf("last", true)],
  onSourceOnly: ["local"],
  checkpoints: [],
  renames,
};

it("the source gets all carried snapshots back unchanged", () => {
  expect(withCarried(hostName("h1"), [], [carried, carried])).toEqual(carried.snapshots);
});

it("the target keeps what it lists, and gets the other snapshots whose data it has, with its own names", () => {
  const listed = [snapshotOf("first"), snapshotOf("new", true)];
  const uses = { nics: [], images: [{ kind: "file", path: "/new/a" }] };
  const last = { ...snapshotOf("last"), uses, renames: [renames] };
  expect(withCarried(hostName("h2"), listed, [carried])).toEqual([...listed, last]);
});

it("a failover adds its own renames to those of the migration", () => {
  const back: Renames = {
    networks: [],
    images: renames.images.map(({ from, to }) => ({ from: to, to: from, path: "/old/a" })),
  };
  const twice = renamedSnapshot(renamedSnapshot(snapshotOf("first"), renames), back);
  expect(twice).toEqual({ ...snapshotOf("first"), renames: [renames, back] });
});
