/** Restarts of VMs after a host failure, with unusual timing. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { Hypervisor, World } from "@trunkline/ports";
import type { VirtualClock } from "@trunkline/simulator";
import { never, phasesOf, web1 } from "./failover.fixture.ts";

const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;

/** A hypervisor that returns the state of a VM only after a running start of the VM has ended. */
function withLateAnswers(port: Hypervisor, clock: VirtualClock): Hypervisor {
  let start: Promise<void> | undefined;
  const late: Partial<Hypervisor> = {
    start: async (vm, signal) => {
      start = port.start(vm, signal);
      await start;
    },
    domainState: async (vm, signal) => {
      const state = await port.domainState(vm, signal);
      await start;
      await clock.sleep(1, never);
      return state;
    },
  };
  return new Proxy(port, {
    get: (_, name) => {
      const found: unknown = Reflect.get(name in late ? late : port, name);
      return typeof found === "function" ? (found.bind(port) as unknown) : found;
    },
  });
}

it("a restart does not count as failed if it succeeds while the controller reads the state of its target", async () => {
  const slowly = (world: World, clock: VirtualClock): World => {
    const ports = new Map(["h2", "h3"].map((name) => [name, withLateAnswers(world.hypervisor(hostName(name)), clock)]));
    return new Proxy<World>(world, {
      get: (_, name) => {
        if (name === "hypervisor") return (host: string) => ports.get(host) ?? world.hypervisor(hostName(host));
        const found: unknown = Reflect.get(world, name);
        return typeof found === "function" ? (found.bind(world) as unknown) : found;
      },
    });
  };
  const phases = await phasesOf(
    async ({ cluster, clock }) => {
      cluster.hooks.onCall = ({ name, when }) =>
        name === "start-vm" && when === "before" ? { delayMs: 3_000 } : undefined;
      cluster.turnOff("h1");
      await clock.sleep(120_000, never);
      expect(cluster.runningOn("web1")).toHaveLength(1);
    },
    { worldOf: slowly },
  );
  expect(phases).toEqual(["lost", "starting", "running"]);
});

it("a VM is restarted if the target fails right after the migration, before the VM was observed there", async () => {
  const phases = await phasesOf(async ({ cluster, clock, service }) => {
    cluster.hooks.onEvent = ({ host }) => (host === "h2" ? "lose" : undefined);
    cluster.hooks.onCall = ({ name, host, when }) => {
      if (name === "confirm" && host === "h1" && when === "after") cluster.turnOff("h2");
      return undefined;
    };
    await service.moves.request({ vm: "web1", target: hostName("h2"), ...options }, "ann");
    await clock.sleep(300_000, never);
    expect(cluster.runningOn("web1")).toHaveLength(1);
  });
  expect(phases).toEqual(["lost", "starting", "running"]);
});

const build7 = { ...web1, name: "build7", memoryMiB: 7_900 };
const withBuild7 = [build7, { ...web1, host: "h2" }, { ...web1, name: "web2", host: "h3" }];

it("VMs are restarted although another VM waits whose failed host was removed from the inventory", async () => {
  await phasesOf(
    async ({ cluster, clock, world, restartController }) => {
      cluster.turnOff("h1");
      await clock.sleep(120_000, never);
      await world.detach(hostName("h1"));
      const { failover } = await restartController();
      await clock.sleep(60_000, never);
      cluster.turnOff("h2");
      await clock.sleep(180_000, never);
      expect(cluster.runningOn("web1")).toHaveLength(1);
      const left = failover.status().vms.find(({ name }) => name === "build7");
      expect(left).toMatchObject({ phase: "lost", why: expect.stringContaining("h1 is not in the inventory") });
    },
    { vms: withBuild7 },
  );
});

it("a failed host can be removed only after none of its VMs waits for a restart", async () => {
  await phasesOf(
    async ({ cluster, clock, service, store, world }) => {
      const h1 = hostName("h1");
      for (const host of world.inventory.hosts) if (host.name === h1) await store.intents.putHost(host);
      // An operator added h1 by command, so the inventory file does not contain h1.
      Object.assign(world, { declared: new Set(["h2", "h3"]) });
      cluster.turnOff("h1");
      await clock.sleep(120_000, never);
      expect(service.failover.status()).toMatchObject({ hosts: [{ host: "h1" }], vms: [{}, {}] });
      const refusal = { code: "host.busy", message: "waiting for a restart on another host: build7" };
      await expect(service.hosts.remove(h1, "ann")).rejects.toMatchObject(refusal);
      await service.failover.cancel("build7", "ann");
      await service.hosts.remove(h1, "ann");
      await clock.sleep(60_000, never);
      expect(service.failover.status()).toMatchObject({ hosts: [], vms: [] });
      expect(cluster.runningOn("web3")).toHaveLength(1);
    },
    { vms: [...withBuild7, { ...web1, name: "web3", memoryMiB: 256 }] },
  );
});

it("a VM whose restart was cancelled stays off, even if its host returns", async () => {
  await phasesOf(
    async ({ cluster, clock, service: { failover } }) => {
      cluster.turnOff("h1");
      await clock.sleep(120_000, never);
      await expect(failover.cancel("web1", "ann")).rejects.toMatchObject({ code: "vm.unknown" });
      expect((await failover.cancel("build7", "ann")).vms).toEqual([]);
      cluster.turnOn("h1");
      await clock.sleep(300_000, never);
      expect(failover.status()).toMatchObject({ hosts: [], vms: [] });
      expect(cluster.runningOn("build7")).toEqual([]);
    },
    { vms: withBuild7 },
  );
});

it("a restart that was given up is tried again at once on request", async () => {
  const phases = await phasesOf(async ({ cluster, clock, service: { failover } }) => {
    let isBroken = true;
    cluster.hooks.onCall = ({ name, when }) =>
      isBroken && name === "start-vm" && when === "before" ? { refuse: "no such network" } : undefined;
    cluster.turnOff("h1");
    await clock.sleep(600_000, never);
    expect(failover.status().vms).toMatchObject([{ phase: "given-up" }]);
    isBroken = false;
    await clock.sleep(60_000, never);
    expect(cluster.runningOn("web1")).toEqual([]);
    expect((await failover.retry(["web*"], {}, "ann")).vms).toMatchObject([{ phase: "lost", tries: [] }]);
    await clock.sleep(10_000, never);
    expect(cluster.runningOn("web1")).toHaveLength(1);
    await expect(failover.cancel("web1", "ann")).rejects.toMatchObject({ code: "vm.running" });
  });
  expect(phases.slice(-4)).toEqual(["given-up", "lost", "starting", "running"]);
});

it("a VM that its failed host would start at boot is restarted only after a person has allowed it", async () => {
  const phases = await phasesOf(
    async ({ cluster, clock, service: { failover } }) => {
      const [host, h1] = [cluster.host("h1"), hostName("h1")];
      cluster.turnOff(h1);
      await clock.sleep(60_000, never);
      await failover.confirmOff(h1, "ann", false, never);
      await clock.sleep(30_000, never);
      const [held] = (await failover.retry(["web1"], {}, "ann")).vms;
      expect(held).toMatchObject({
        phase: "held",
        why: expect.stringContaining("failover retry web1 --despite-autostart"),
      });
      await expect(failover.retry(["web1", "web9"], { despiteAutostart: true }, "ann")).rejects.toMatchObject({
        code: "vm.unknown",
      });
      await clock.sleep(30_000, never);
      expect(cluster.runningOn("web1")).toEqual([]);
      host.autostarted.clear();
      await failover.retry(["web1"], { despiteAutostart: true }, "ann");
      await clock.sleep(30_000, never);
      expect(cluster.runningOn("web1")).toHaveLength(1);
      cluster.turnOn("h1");
      await clock.sleep(300_000, never);
      expect(failover.status()).toMatchObject({ hosts: [], vms: [] });
    },
    {
      automation: "manual",
      prepare: (cluster) => cluster.host("h1").autostarted.add(cluster.vm("web1").id),
    },
  );
  expect(phases).toEqual(["lost", "held", "lost", "starting", "running"]);
});

it("VMs of another management system are not restarted, and no power is cut for them", async () => {
  const stacked = { ...web1, name: "stacked", manager: "OpenStack" };
  await phasesOf(
    async ({ cluster, clock, service }) => {
      cluster.host("h1").cutManagement(true);
      cluster.turnOff("h2");
      await clock.sleep(300_000, never);
      expect(cluster.supply("h1").switched.off).toBe(0);
      expect(cluster.runningOn("stacked")).toEqual(["h1"]);
      expect(cluster.runningOn("web2")).toEqual(["h3"]);
      expect(service.failover.status().vms.map(({ name }) => name)).not.toContain("stacked");
      // The controller takes over the autostart of all other VMs.
      expect(cluster.host("h1").autostarted).toContain(cluster.vm("stacked").id);
    },
    {
      vms: [stacked, { ...web1, name: "web2", host: "h2" }],
      prepare: (cluster) => cluster.host("h1").autostarted.add(cluster.vm("stacked").id),
    },
  );
});

it.each([
  ["fails by itself", 90_000],
  ["has to be ended", 3_600_000],
])("a VM whose start hangs and %s does not count as running, and starts on the next host", async (_, hangsMs) => {
  const phases = await phasesOf(async ({ cluster, clock, service: { failover } }) => {
    let broken: string | undefined;
    for (const host of cluster.hosts)
      host.startHangsMs = () => ((broken ??= host.name) === host.name ? hangsMs : undefined);
    cluster.turnOff("h1");
    await clock.sleep(85_000, never);
    expect(failover.status().vms).toMatchObject([{ phase: "starting", target: broken }]);
    await clock.sleep(215_000, never);
    expect(cluster.runningOn("web1")).toEqual([broken === "h2" ? "h3" : "h2"]);
  });
  expect(phases).toEqual(["lost", "starting", "lost", "starting", "running"]);
});

it("a restart is given up if its start hangs on two hosts", async () => {
  await phasesOf(async ({ cluster, clock, service: { failover } }) => {
    for (const host of cluster.hosts) host.startHangsMs = () => 3_600_000;
    cluster.turnOff("h1");
    await clock.sleep(600_000, never);
    expect(failover.status().vms).toMatchObject([
      { phase: "given-up", why: expect.stringContaining("did not finish") },
    ]);
    for (const { copies } of cluster.hosts) expect(copies.size).toBe(0);
  });
});

it.each([
  ["stopped", false],
  ["deleted", true],
])("a failed host leaves its quarantine if its restarted VM was %s meanwhile", async (_, isDeleted) => {
  await phasesOf(async ({ cluster, clock, world, service: { failover } }) => {
    const { id } = cluster.vm("web1");
    cluster.turnOff("h1");
    await clock.sleep(120_000, never);
    const place = world.hypervisor(hostName(cluster.runningOn("web1")[0] ?? ""));
    await place.powerOff(id, never);
    if (isDeleted) await place.undefine(id, never);
    await clock.sleep(30_000, never);
    cluster.turnOn("h1");
    await clock.sleep(300_000, never);
    expect(failover.status()).toMatchObject({ hosts: [], vms: [] });
    expect(cluster.runningOn("web1")).toEqual([]);
    // The last definition of a VM is never removed.
    expect(cluster.host("h1").definitions.has(id)).toBe(isDeleted);
  });
});

it("a failed host leaves its quarantine if its restarted VM was paused meanwhile", async () => {
  await phasesOf(async ({ cluster, clock, service: { failover } }) => {
    cluster.turnOff("h1");
    await clock.sleep(120_000, never);
    cluster.pauseVm("web1");
    cluster.turnOn("h1");
    await clock.sleep(300_000, never);
    expect(failover.status()).toMatchObject({ hosts: [], vms: [] });
    expect(cluster.host("h1").definitions.size).toBe(0);
  });
});

it("a restarted VM has its snapshots, and the returning host drops its old definition", async () => {
  await phasesOf(
    async ({ cluster, clock }) => {
      cluster.turnOff("h1");
      await clock.sleep(120_000, never);
      expect(cluster.runningOn("web1")).toHaveLength(1);
      expect(cluster.lostDescriptions("web1")).toEqual([]);
      cluster.turnOn("h1");
      await clock.sleep(300_000, never);
      expect(cluster.host("h1").definitions.size).toBe(0);
    },
    { vms: [{ ...web1, snapshots: 2 }] },
  );
});

it("a VM that was stopped when its host failed can be started once this host is proven off", async () => {
  await phasesOf(
    async ({ cluster, clock, service }) => {
      const start = async () =>
        await service.vms.power(cluster.vm("spare").id, { action: "start", host: hostName("h3") }, "ann", never);
      cluster.killDaemon("h1");
      await clock.sleep(30_000, never);
      await expect(start()).rejects.toMatchObject({ code: "vm.in-doubt" });
      cluster.turnOff("h1");
      await clock.sleep(180_000, never);
      await start();
      cluster.turnOn("h1");
      await clock.sleep(300_000, never);
      expect(cluster.runningOn("spare")).toEqual(["h3"]);
      expect(cluster.host("h1").definitions.size).toBe(0);
    },
    { vms: [web1, { ...web1, name: "spare", isStopped: true }] },
  );
});

it("the start of a VM whose host is off is refused if a running VM uses the same RBD image", async () => {
  const disks = [{ target: "vda", pool: "ceph", format: "raw", sharedWith: "spare" }];
  await phasesOf(
    async ({ cluster, clock, service }) => {
      cluster.turnOff("h1");
      await clock.sleep(180_000, never);
      const plan = service.vms.planStart(cluster.vm("spare").id, hostName("h3"), never);
      await expect(plan).rejects.toThrow("its disk rbd:ceph/spare is in use by twin on h2");
    },
    {
      vms: [web1, { ...web1, name: "spare", isStopped: true, disks }, { ...web1, name: "twin", host: "h2", disks }],
      cephCluster: "one",
    },
  );
});
