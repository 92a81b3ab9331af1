/** Hosts that were added by command. A host that is also in the inventory is used once. */
import { systemClock } from "@trunkline/adapters";
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import type { OpenStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import { SimulatedCluster } from "@trunkline/simulator";
import { afterEach, expect, it } from "vitest";

const size = { memoryMiB: 4096, cpuThreads: 4 };
const alias = "qemu+ssh://root@store/system";
const undo: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

async function controller(store: OpenStore) {
  const hosts = [
    { name: "kvm1", uri: "qemu+ssh://root@kvm1/system", ...size },
    { name: "kvm2", uri: "qemu+ssh://root@kvm2/system", aliases: [alias], ...size },
    { name: "kvm3", uri: "qemu+ssh://root@kvm3/system", isUnlisted: true, ...size },
  ];
  const cluster = new SimulatedCluster({ hosts, vms: [], seed: 1, clock: systemClock });
  const { world } = cluster.connect("a service");
  const warnings: string[] = [];
  const log = { ...silentLog, warn: (text: string) => void warnings.push(text) };
  const service = new Service({ world, store, log, as: "service", observeIntervalMs: 60_000, maxMoves: 1 });
  undo.push(async () => {
    await service.stop(AbortSignal.abort());
    await world.close();
  });
  await service.start();
  const names = (): readonly string[] => service.cluster.snapshot().hosts.map(({ name }) => name);
  return { service, names, warnings, world };
}

async function emptyStore(): Promise<OpenStore> {
  const store = await openStore({ path: ":memory:", clock: systemClock });
  undo.push(async () => await store.close());
  return store;
}

it("a host cannot be added again under another name or with another spelling", async () => {
  const { service, names } = await controller(await emptyStore());
  const known = { code: "host.exists", details: expect.objectContaining({ host: "kvm2" }) };
  await expect(service.hosts.add({ name: hostName("store"), uri: alias }, "ann")).rejects.toMatchObject(known);
  await expect(
    service.hosts.add({ name: hostName("KVM2"), uri: "qemu+ssh://KVM2/system" }, "ann"),
  ).rejects.toMatchObject(known);
  await service.hosts.add({ name: hostName("kvm3"), uri: "qemu+ssh://root@kvm3/system" }, "ann");
  expect(names()).toEqual(["kvm1", "kvm2", "kvm3"]);
});

it("a host that an earlier version added twice is ignored until it is removed", async () => {
  const store = await emptyStore();
  const twin = hostName("store");
  await store.intents.putHost({ name: twin, uri: alias });
  const { service, names, warnings } = await controller(store);
  expect(names()).toEqual(["kvm1", "kvm2"]);
  expect(warnings).toEqual([expect.stringContaining("store is ignored, because it is the same host as kvm2")]);
  await service.hosts.remove(twin, "ann");
  expect(await store.intents.hosts()).toEqual([]);
});

it("a host in the inventory takes precedence over a host of the same name that was added by command", async () => {
  const store = await emptyStore();
  await store.intents.putHost({ name: hostName("kvm1"), uri: "qemu+ssh://elsewhere/system", memoryMiB: 1 });
  const { service, world } = await controller(store);
  expect(world.inventory.hosts.map(({ uri }) => uri)).toContain("qemu+ssh://root@kvm1/system");
  expect(world.inventory.hosts).toHaveLength(2);
  await expect(service.hosts.remove(hostName("kvm1"), "ann")).rejects.toMatchObject({ code: "host.declared" });
});

it("a host that was removed in maintenance is not in maintenance when it is added again", async () => {
  const { service } = await controller(await emptyStore());
  const host = { name: hostName("kvm3"), uri: "qemu+ssh://root@kvm3/system" };
  await service.hosts.add(host, "ann");
  await service.hosts.enterMaintenance(host.name, "ann");
  await service.hosts.remove(host.name, "ann");
  expect(await service.hosts.add(host, "ann")).toMatchObject({ maintenance: "no" });
});
