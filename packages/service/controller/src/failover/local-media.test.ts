/** Failover of a VM with a CD image on local storage, in the real service on simulated hosts. */
import { expect, it } from "vitest";
import { known } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { HostName, ImagePlace, VmDescription } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import type { HostFiles, Hypervisor, World } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";

const never = new AbortController().signal;
const names = ["h1", "h2"];
const h1 = hostName("h1");
const iso = "/iso/debian.iso";

const file = { kind: "file", device: "9", inode: "7", bytes: 1, modifiedS: 0 } as const;
const local: ImagePlace = { ...file, mount: { type: "ext4", source: "/dev/vda1" } };
const shared: ImagePlace = { ...file, mount: { type: "nfs4", source: "nas:/iso", share: "NFS nas:/iso" } };
const absent: ImagePlace = { kind: "absent", by: "no such file or directory" };

const overriding = <T extends object>(inner: T, own: Partial<T>): T =>
  new Proxy(inner, {
    get: (target, name) => {
      const found: unknown = Reflect.get(name in own ? own : target, name);
      return typeof found === "function" ? (found.bind(target) as unknown) : found;
    },
  });

const withDrive = (vm: VmDescription): VmDescription => ({
  ...vm,
  disks: [
    ...vm.disks,
    { target: "sda", device: "cdrom", format: "raw", isReadOnly: true, backing: { kind: "file", path: iso } },
  ],
});

/** Gives each VM a CD drive, because the simulator has none. */
function withMedium(world: World, placeOn: (host: HostName) => ImagePlace): World {
  const hypervisor = (inner: Hypervisor): Hypervisor =>
    overriding<Hypervisor>(inner, {
      describeVm: async (...question) => {
        const vm = await inner.describeVm(...question);
        return vm && withDrive(vm);
      },
      storedDefinition: async (...question) => {
        const stored = await inner.storedDefinition(...question);
        return stored && { ...stored, description: withDrive(stored.description) };
      },
    });
  const files = (host: HostName, inner: HostFiles): HostFiles => ({
    ...inner,
    identify: async (paths, signal) =>
      (await inner.identify(paths, signal)).map((one, at) =>
        paths[at] === iso ? { ...one, place: placeOn(host) } : one,
      ),
    checksum: async (path, ...rest) => (path === iso ? "equal" : await inner.checksum(path, ...rest)),
    tryOpen: async (path, ...rest) => (path === iso ? known(null) : await inner.tryOpen(path, ...rest)),
  });
  return overriding<World>(world, {
    hypervisor: (host) => hypervisor(world.hypervisor(host)),
    files: (host) => {
      const inner = world.files(host);
      return inner && files(host, inner);
    },
  });
}

it.each([
  { where: "on shared storage", source: shared, target: shared, hosts: ["h2"] },
  { where: "only on the failed host", source: local, target: absent, hosts: [] },
  { where: "a local copy on each host", source: local, target: local, hosts: [] },
])("the plan predicts the restart of a VM whose CD image is $where", async ({ source, target, hosts }) => {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({
    hosts: names.map((name) => ({ name, memoryMiB: 8_192, cpuThreads: 8 })),
    ...oneSwitch(names, 1e9),
    vms: [{ name: "web1", host: "h1", memoryMiB: 1_024, persistent: true }],
    seed: 1,
    clock,
  });
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({
    world: withMedium(cluster.connect("controller").world, (host) => (host === h1 ? source : target)),
    store,
    failover: { automation: "manual", firstVms: [], startAfter: [], monitoredVms: [] },
    observeIntervalMs: 2_000,
    maxMoves: 2,
    log: silentLog,
    as: "service",
  });
  const planned: string[] = [];
  await clock.run(
    (async () => {
      await service.start();
      await clock.sleep(120_000, never);
      const { restarts } = await service.hostPlans.failover(h1, never);
      planned.push(...restarts.map((restart) => restart.target));
      cluster.turnOff("h1");
      await clock.sleep(60_000, never);
      await service.failover.confirmOff(h1, "ann", false, never);
      await clock.sleep(60_000, never);
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
  expect({ planned, running: cluster.runningOn("web1") }).toEqual({ planned: hosts, running: hosts });
});
