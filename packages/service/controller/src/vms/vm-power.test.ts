/** Starts and stops VMs in virtual time through the real service. No VM may run twice. */
import { expect, it, vi } from "vitest";
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { hostName, TrunklineError } from "@trunkline/model";
import type { VmPowerResult } from "@trunkline/model";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { ClusterSpec, VmSpec } from "@trunkline/simulator";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];
const vm = (name: string, change: Partial<VmSpec> = {}): VmSpec => ({ name, host: "h1", memoryMiB: 1_024, ...change });

interface Stage {
  readonly cluster: SimulatedCluster;
  readonly service: Service;
  readonly clock: VirtualClock;
  readonly world: World;
  readonly act: (name: string, action: VmPowerResult["action"], host?: string) => Promise<VmPowerResult>;
}

const allOf = (action: VmPowerResult["action"]) => ({
  action,
  vms: ["vm1", "vm2"],
  options: { driver: "client", mode: "auto", handover: false, priority: 0 } as const,
  mayVanish: false,
});

async function play(vms: readonly VmSpec[], work: (stage: Stage) => Promise<void>): Promise<void> {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const migration = (at: number) => ({ address: `10.20.0.${at + 1}`, vlan: 20 });
  const spec: ClusterSpec = {
    hosts: hosts.map((name, at) => ({ name, memoryMiB: 8_192, cpuThreads: 8, migration: migration(at) })),
    ...oneSwitch(hosts, 1e9),
    vms,
  };
  const cluster = new SimulatedCluster({ ...spec, seed: 1, clock });
  const { world } = cluster.connect("controller");
  const service = new Service({ world, store, as: "service", observeIntervalMs: 1_000, maxMoves: 1, log: silentLog });
  const act: Stage["act"] = async (name, action, host) =>
    await service.vms.power(
      cluster.vm(name).id,
      { action, ...(host === undefined ? {} : { host: hostName(host) }) },
      "ann",
      never,
    );
  await clock.run(
    (async () => {
      await service.start();
      try {
        await work({ cluster, service, clock, world, act });
      } finally {
        await service.stop(AbortSignal.abort());
      }
    })(),
  );
  expect(cluster.violations()).toEqual([]);
  await store.close();
}

it("a stopped VM starts on the host with the most free capacity, and its definition is moved to this host", async () => {
  await play([vm("vm1", { isStopped: true }), vm("big", { memoryMiB: 6_144 })], async ({ cluster, service, act }) => {
    await service.vms.setAutostart(cluster.vm("vm1").id, true, "ann", never);
    const done = await act("vm1", "start");
    expect(done).toMatchObject({
      host: "h2",
      power: "running",
      why: expect.stringMatching(/^most free capacity of 2 hosts: /),
    });
    expect(cluster.runningOn("vm1")).toEqual(["h2"]);
    const h2 = service.vms.details(cluster.vm("vm1").id, never);
    await expect(h2).resolves.toMatchObject({ host: "h2", isAutostarted: true });
    expect(cluster.host("h1").definitions.has(cluster.vm("vm1").id)).toBe(false);
  });
});

it("a VM that stops right after a migration starts from the definition on its target", async () => {
  await play([vm("vm1")], async ({ cluster, service, clock, act }) => {
    const { id } = cluster.vm("vm1");
    await clock.sleep(10_000, never);
    const move = { ...allOf("start").options, vm: "vm1", target: hostName("h2") };
    const { request } = await service.moves.request(move, "ann");
    for (let polls = 0; polls < 10_000 && (await service.moves.find(request.id)).report === null; polls += 1)
      await clock.sleep(10, never);
    await act("vm1", "power-off");
    expect(await service.vms.definition(id)).toMatchObject({ host: "h1" });
    await act("vm1", "start", "h1");
    expect(hosts.filter((host) => cluster.host(host).definitions.has(id))).toEqual(["h1"]);
  });
});

it("the saved definition has a changed autostart at once, because the host may fail before the next read", async () => {
  await play([vm("vm1")], async ({ cluster, service, clock }) => {
    const { id } = cluster.vm("vm1");
    await clock.sleep(10_000, never);
    for (const isOn of [true, false]) {
      await service.vms.setAutostart(id, isOn, "ann", never);
      expect((await service.vms.definition(id)).isAutostarted).toBe(isOn);
    }
  });
});

it("a running VM is not started again, even if a person has just started it by hand", async () => {
  await play([vm("vm1", { isStopped: true }), vm("vm2")], async ({ cluster, act }) => {
    await expect(act("vm2", "start", "h2")).rejects.toMatchObject({ code: "vm.running" });
    cluster.startVm("vm1", "h1");
    await expect(act("vm1", "start", "h2")).rejects.toMatchObject({ code: "vm.running" });
    expect(cluster.runningOn("vm1")).toEqual(["h1"]);
  });
});

it("a VM whose last known host is silent is not started on another host", async () => {
  await play([vm("vm1")], async ({ cluster, clock, act }) => {
    // Both hosts have a definition of the VM.
    cluster.host("h2").define(cluster.vm("vm1"));
    await clock.sleep(5_000, never);
    cluster.killDaemon("h1");
    await clock.sleep(30_000, never);
    await expect(act("vm1", "start")).rejects.toMatchObject({ code: "vm.in-doubt" });
    expect(cluster.runningOn("vm1")).toEqual(["h1"]);
  });
});

it("a shutdown waits for the guest, a power-off does not, and a VM without a stored definition cannot be powered off", async () => {
  await play([vm("vm1"), vm("vm2"), vm("vm3", { persistent: false })], async ({ cluster, clock, act }) => {
    expect(await act("vm1", "shutdown")).toMatchObject({ power: "running" });
    await clock.sleep(10_000, never);
    expect(cluster.runningOn("vm1")).toEqual([]);
    expect(await act("vm2", "power-off")).toMatchObject({ power: "shutoff" });
    await expect(act("vm3", "power-off")).rejects.toMatchObject({ code: "vm.transient" });
    expect(cluster.runningOn("vm3")).toEqual(["h1"]);
    await expect(act("vm2", "reboot")).rejects.toMatchObject({ code: "vm.not-running" });
  });
});

it("a suspended VM continues, but not if it may run on another host", async () => {
  await play([vm("vm1"), vm("vm2")], async ({ cluster, clock, service, act }) => {
    expect(await act("vm1", "suspend")).toMatchObject({ host: "h1", power: "paused" });
    await expect(service.bulk.preview(allOf("resume"))).resolves.toMatchObject({ vms: 1 });
    expect(await act("vm1", "resume")).toMatchObject({ power: "running" });
    await expect(act("vm1", "resume")).rejects.toMatchObject({ code: "vm.running" });
    await act("vm2", "suspend");
    cluster.host("h2").define(cluster.vm("vm2"));
    await clock.sleep(5_000, never);
    cluster.killDaemon("h2");
    await clock.sleep(30_000, never);
    await expect(act("vm2", "resume")).rejects.toMatchObject({ code: "vm.in-doubt" });
    expect(cluster.runningOn("vm2")).toEqual([]);
  });
});

it("a copy that a migration paused is not resumed", async () => {
  await play([vm("vm1")], async ({ cluster, clock, act }) => {
    const copy = cluster.host("h1").copies.get(cluster.vm("vm1").id);
    if (copy === undefined) throw new TypeError("h1 does not run vm1");
    cluster.host("h1").pause(copy, "migration");
    await clock.sleep(3_000, never);
    await expect(act("vm1", "resume")).rejects.toMatchObject({ code: "vm.busy" });
    expect(cluster.runningOn("vm1")).toEqual([]);
  });
});

it("a VM cannot be powered off while its migration waits or runs", async () => {
  await play([vm("vm1")], async ({ service, act }) => {
    const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
    await service.moves.request({ vm: "vm1", target: hostName("h2"), ...options }, "ann");
    await expect(act("vm1", "power-off")).rejects.toMatchObject({ code: "vm.busy" });
  });
});

it("a stopped VM with snapshots starts on another host, which then has the snapshots", async () => {
  await play([vm("vm1", { isStopped: true, persistent: true, snapshots: 2 })], async ({ cluster, service, act }) => {
    const { id } = cluster.vm("vm1");
    await service.vms.setAutostart(id, true, "ann", never);
    expect(await act("vm1", "start", "h2")).toMatchObject({ host: "h2", power: "running" });
    expect(await service.vms.details(id, never)).toMatchObject({ host: "h2", snapshotCount: 2, isAutostarted: true });
    expect(cluster.host("h1").definitions.has(id)).toBe(false);
  });
});

it.each([
  [75_000, "fulfilled"],
  [600_000, "rejected"],
])("a start of %i ms has the time limit of its VM, not that of its request", async (startMs, status) => {
  await play([vm("vm1", { isStopped: true })], async ({ cluster, service, clock, world }) => {
    const hypervisor = world.hypervisor(hostName("h1"));
    const start = hypervisor.start.bind(hypervisor);
    vi.spyOn(hypervisor, "start").mockImplementation(async (id, signal) => {
      await clock.sleep(startMs, signal);
      await start(id, signal);
    });
    const request = { action: "start", host: hostName("h1") } as const;
    const started = service.vms.power(cluster.vm("vm1").id, request, "ann", clock.deadline(60_000));
    expect(await Promise.allSettled([started])).toMatchObject([{ status }]);
  });
});

it.each([
  [true, "fulfilled"],
  [false, "rejected"],
])("the state of the VM decides a start whose answer is lost (it runs: %s)", async (hasStarted, status) => {
  await play([vm("vm1", { isStopped: true })], async ({ world, act }) => {
    const hypervisor = world.hypervisor(hostName("h1"));
    const start = hypervisor.start.bind(hypervisor);
    vi.spyOn(hypervisor, "start").mockImplementation(async (id, signal) => {
      if (hasStarted) await start(id, signal);
      throw new TrunklineError("host.unreachable", "the connection broke");
    });
    expect(await Promise.allSettled([act("vm1", "start", "h1")])).toMatchObject([{ status }]);
  });
});

it("a start that outlasts its time limit does not call the host unreachable", async () => {
  await play([vm("vm1", { isStopped: true, startMs: 3_600_000 })], async ({ act }) => {
    await expect(act("vm1", "start", "h1")).rejects.toMatchObject({
      code: "vm.busy",
      message: expect.stringMatching(/^vm1 has not started within \d+ s$/),
    });
  });
});
