/** The messages, reasons and events in these tests were seen on libvirt 9.0. */
import { isStorageLocked } from "@trunkline/model";
import type { HypervisorEvent } from "@trunkline/ports";
import { expect, it } from "vitest";
import { h1, h2, moveAll, never, open, stageOf, twoHosts } from "./cluster.fixture.ts";
import type { ClusterSpec, VmSpec } from "./spec.ts";

function siteOf(vm: Partial<VmSpec> = {}, more: Partial<ClusterSpec> = {}) {
  const spec = twoHosts(vm);
  const hosts = spec.hosts.map((host) => ({ ...host, cephCluster: "one" }));
  const { cluster, clock } = stageOf({ ...spec, hosts, ...more });
  const { world } = cluster.connect("c1");
  return {
    cluster,
    clock,
    world,
    outsider: cluster.outsider,
    id: cluster.vm("vm1").id,
    pass: async (ms: number) => await clock.run(clock.sleep(ms, never)),
    laws: () => cluster.violations().map(({ law }) => law),
  };
}

it("a VM that the outsider starts twice is no violation, even if a copy is paused or ended", async () => {
  const { cluster, clock, world, outsider, id, pass, laws } = siteOf();
  expect(outsider.startOldDefinition("vm1", "h2")).toBeUndefined();
  expect(cluster.runningOn("vm1")).toEqual(["h1", "h2"]);
  await clock.run(Promise.resolve(world.hypervisor(h1).suspend?.(id, never)));
  await pass(1_000);
  await clock.run(world.hypervisor(h1).resume(id, never));
  await clock.run(world.hypervisor(h2).destroy(id, never));
  expect(laws()).toEqual([]);
  await clock.run(world.hypervisor(h2).start(id, never));
  expect(laws()).toEqual(["runs-twice"]);
});

it("a second writer is a violation only if the outsider did not start it", async () => {
  const { clock, world, outsider, laws } = siteOf();
  const { id } = outsider.defineCopy("vm1", "h2");
  expect(outsider.start(id, "h2")).toBeUndefined();
  outsider.destroy(id, "h2");
  expect(laws()).toEqual([]);
  await clock.run(world.hypervisor(h2).start(id, never));
  expect(laws()).toEqual(["two-writers"]);
});

it.each([
  ["a file", {}, true],
  ["an RBD image", { pool: "ceph" }, false],
  ["a shareable file", { isShareable: true }, false],
])("with locks, a second writer on %s", (_disk, disk, isRefused) => {
  const { cluster, outsider } = siteOf({ disks: [{ target: "vda", ...disk }] }, { locksFiles: true });
  const { id } = outsider.defineCopy("vm1", "h2", "copy");
  expect(isStorageLocked(outsider.start("copy", "h2") ?? "")).toBe(isRefused);
  expect(cluster.host("h2").domainState(id)).toMatchObject({ reason: isRefused ? "failed" : "booted" });
});

it("a locked file does not prevent a migration", async () => {
  const { cluster, clock, world } = siteOf({}, { locksFiles: true });
  await clock.run(open(world, cluster).then(moveAll));
  expect(cluster.runningOn("vm1")).toEqual(["h2"]);
});

it("VMs with a common base image report it, and both start", async () => {
  const vm = { host: "h1", memoryMiB: 64, disks: [{ target: "vda", base: "debian" }] };
  const vms = [
    { ...vm, name: "vm1" },
    { ...vm, name: "vm2", isStopped: true },
  ];
  const { cluster, clock, world, id, laws } = siteOf({}, { vms, locksFiles: true });
  await clock.run(world.hypervisor(h1).start(cluster.vm("vm2").id, never));
  const described = await clock.run(world.hypervisor(h1).describeVm(id, never));
  expect(described?.disks[0]?.backingChain).toEqual([{ kind: "file", path: "/srv/san/debian.qcow2" }]);
  expect(laws()).toEqual([]);
});

it.each([
  ["SIGKILL", "crashed"],
  ["SIGTERM", "shutdown"],
] as const)("after %s, the event says crashed, and the state %s until the daemon restarts", async (signal, reason) => {
  const { cluster, clock, world, outsider, id, pass } = siteOf();
  const events: HypervisorEvent[] = [];
  await clock.run(world.hypervisor(h1).watch((event) => events.push(event), never));
  outsider.killQemu("vm1", "h1", signal);
  await pass(1_000);
  expect(events).toMatchObject([{ kind: "stopped", reason: "crashed" }]);
  expect(cluster.host("h1").domainState(id)).toMatchObject({ reason });
  cluster.killDaemon("h1");
  cluster.startDaemon("h1");
  expect(cluster.host("h1").domainState(id)).toMatchObject({ reason: "other" });
});

it("saved memory prevents the removal of the definition, and is outdated after the VM has run elsewhere", async () => {
  const { clock, world, outsider, id, pass, laws } = siteOf();
  const hypervisor = world.hypervisor(h1);
  outsider.save("vm1", "h1");
  expect(await clock.run(hypervisor.storedDefinition(id, never))).toMatchObject({ hasSavedMemory: true });
  await expect(clock.run(hypervisor.undefine(id, never))).rejects.toThrow("managed save image");
  outsider.startOldDefinition("vm1", "h2");
  await pass(1_000);
  outsider.destroy("vm1", "h2");
  await clock.run(hypervisor.start(id, never));
  expect(laws()).toEqual(["stale-memory"]);
  expect(await clock.run(hypervisor.storedDefinition(id, never))).not.toHaveProperty("hasSavedMemory");
});

it.each([
  ["shutdown", "shutdown", true],
  ["save", "saved", true],
  ["save", "saved", false],
] as const)("a host stops its guests by %s (%s) before it turns off; resumes: %s", async (guests, reason, resumes) => {
  const { cluster, outsider, id, pass, laws } = siteOf();
  const host = cluster.host("h1");
  host.resumesGuests = resumes;
  outsider.shutDownHost("h1", { guests });
  await pass(5_000);
  expect([host.power, host.domainState(id)]).toMatchObject(["on", { reason }]);
  await pass(10_000);
  expect(host.power).toBe("off");
  cluster.turnOn("h1");
  expect(cluster.runningOn("vm1")).toEqual(resumes ? ["h1"] : []);
  expect(laws()).toEqual([]);
});

it("a reinstalled host boots without VMs", async () => {
  const { clock, world, outsider, pass } = siteOf();
  outsider.reinstall("h1");
  await pass(100_000);
  expect(await clock.run(world.hypervisor(h1).listVms(never))).toEqual([]);
});

it("a host that has a VM under its old name refuses the migration of the renamed VM", async () => {
  const { cluster, clock, world, outsider } = siteOf();
  cluster.host("h2").define(cluster.vm("vm1"));
  expect(outsider.rename("vm1", "h1", "new")).toContain("active");
  outsider.destroy("vm1", "h1");
  expect(outsider.rename("vm1", "h1", "new")).toBeUndefined();
  outsider.start("new", "h1");
  await expect(clock.run(open(world, cluster).then(moveAll))).rejects.toThrow("'vm1' is already defined");
});

it("a host accepts no migration at its old address", async () => {
  const { cluster, clock, world, outsider } = siteOf();
  outsider.changeAddress("h2", "10.0.0.99");
  const moving = open(world, cluster, { targetAddress: "10.0.0.2" }).then(moveAll);
  await expect(clock.run(moving)).rejects.toThrow("No route to host");
});
