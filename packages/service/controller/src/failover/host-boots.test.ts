/** Which VMs start after a boot of their host, and who owns autostart. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { SimulatedCluster } from "@trunkline/simulator";
import { hosts, never, phasesOf, web1 } from "./failover.fixture.ts";
import type { Played } from "./failover.fixture.ts";

const h1 = hostName("h1");
const vms = [web1, { ...web1, name: "auto" }, { ...web1, name: "spare" }, { ...web1, name: "db", host: "h2" }];
const site = {
  vms,
  prepare: (cluster: SimulatedCluster) => void cluster.host("h1").autostarted.add(cluster.vm("auto").id),
};

const running = (cluster: SimulatedCluster): readonly string[] =>
  cluster.vms.flatMap(({ name }) => cluster.runningOn(name).map(() => name));
const hasAutostart = (cluster: SimulatedCluster): boolean => cluster.host("h1").autostarted.has(cluster.vm("auto").id);

async function reboot({ cluster, clock }: Played, names = hosts): Promise<void> {
  for (const host of names) cluster.turnOff(host);
  await clock.sleep(10_000, never);
  for (const host of names) cluster.turnOn(host);
}

async function shutDown({ cluster, clock }: Played, ...names: readonly string[]): Promise<void> {
  for (const vm of names) cluster.stopVm(vm);
  await clock.sleep(3_000, never);
}

it.each(["boot IDs", "hosts without a shell", "a store without boots"])(
  "a cold start with %s brings back what ran or has autostart",
  async (kind) => {
    await phasesOf(
      async (played) => {
        const { cluster, clock, store, restartController } = played;
        await shutDown(played, "auto", "spare");
        expect(hasAutostart(cluster)).toBe(false);
        await restartController(async () => {
          if (kind === "a store without boots")
            for (const { boot: _, ...record } of await store.intents.hostRecords())
              await store.intents.putHostRecord(record);
          await reboot(played);
        });
        await clock.sleep(30_000, never);
        expect(running(cluster)).toEqual(["web1", "auto", "db"]);
        // Neither a new controller nor a new libvirtd is a boot.
        await restartController(() => cluster.stopVm("auto"));
        cluster.killDaemon("h1");
        await clock.sleep(20_000, never);
        cluster.startDaemon("h1");
        await clock.sleep(60_000, never);
        expect(running(cluster)).toEqual(["web1", "db"]);
      },
      { ...site, hostOf: () => ({ hasNoShell: kind === "hosts without a shell" }) },
    );
  },
);

it("VMs start in the configured order, also if the host of the first one boots last", async () => {
  await phasesOf(
    async (played) => {
      const { cluster, clock, configure, restartController } = played;
      configure({ firstVms: ["spare"], startAfter: ["web1 after db"] });
      await restartController(async () => {
        cluster.turnOff("h2");
        await reboot(played, ["h1", "h3"]);
        cluster.supply("h2").turnOn();
      });
      await clock.sleep(120_000, never);
      const copies = cluster.hosts.flatMap((host) => [...host.copies.values()]);
      expect(copies.toSorted((one, other) => one.startedMs - other.startedMs).map(({ vm }) => vm.name)).toEqual([
        "spare",
        "auto",
        "db",
        "web1",
      ]);
    },
    { ...site, hostOf: () => ({ bootMs: 45_000 }) },
  );
});

it("a VM does not start while it may run on a living host that the controller has not read", async () => {
  await phasesOf(async (played) => {
    const { cluster, clock, restartController } = played;
    await restartController(async () => {
      await reboot(played, ["h1"]);
      cluster.startVm("web1", "h3");
      cluster.cutManagement("h3", true);
    });
    await clock.sleep(120_000, never);
    cluster.cutManagement("h3", false);
    await clock.sleep(60_000, never);
    expect(cluster.host("h1").definitions.has(cluster.vm("web1").id)).toBe(true);
    expect([running(cluster), cluster.runningOn("web1")]).toEqual([["web1", "auto", "spare", "db"], ["h3"]]);
  }, site);
});

it("autostart waits for the end of a maintenance", async () => {
  await phasesOf(async (played) => {
    const { cluster, clock, service } = played;
    await shutDown(played, "web1", "auto", "spare");
    await service.hosts.enterMaintenance(h1, "ann", { movesStopped: false });
    await reboot(played, ["h1"]);
    await clock.sleep(60_000, never);
    expect(running(cluster)).toEqual(["db"]);
    await service.hosts.exitMaintenance(h1, "ann");
    await clock.sleep(20_000, never);
    expect(running(cluster)).toEqual(["auto", "db"]);
  }, site);
});

it("a start that keeps failing after a boot raises an alarm, and succeeds when its cause has ended", async () => {
  await phasesOf(async (played) => {
    const { cluster, clock, restartController } = played;
    cluster.hooks.onCall = ({ name, when }) =>
      name === "start-vm" && when === "before" ? { refuse: "no storage" } : undefined;
    const { alarms } = await restartController(async () => await reboot(played));
    await clock.sleep(330_000, never);
    expect(await alarms.list(never)).toContainEqual(
      expect.objectContaining({ title: "web1 has not restarted since h1 booted" }),
    );
    cluster.hooks.onCall = undefined;
    await clock.sleep(300_000, never);
    expect(running(cluster)).toEqual(["web1"]);
  });
});

it.each([
  [[], true],
  [["auto"], false],
])("with keepAutostart %j, the plan says whether a hold for autostart will end", async (keepAutostart, willEnd) => {
  await phasesOf(async ({ configure, clock, service }) => {
    configure({ automation: "manual" });
    await clock.sleep(21_000, never);
    configure({ automation: "automatic", keepAutostart });
    const { restarts } = await service.hostPlans.failover(h1, never);
    const held = restarts.find(({ name }) => name === "auto")?.held;
    expect(held?.includes("wait a minute")).toBe(willEnd);
  }, site);
});

const runsIn = ({ world, cluster }: Played, vm: string): void =>
  void Object.assign(world, { ownMachine: { bootId: "own", namespace: "own", productUuid: cluster.vm(vm).id } });

it.each<[string, (played: Played) => unknown]>([
  ["failover becomes manual", ({ configure }) => configure({ automation: "manual" })],
  ["failover is turned off", ({ configure }) => configure({ automation: "off" })],
  ["a setting names the VM", ({ configure }) => configure({ keepAutostart: ["au*"] })],
  ["the controller runs in the VM", async (played) => await played.restartController(() => runsIn(played, "auto"))],
  [
    "the controller's VM starts after the VM",
    async (played) => {
      played.configure({ startAfter: ["db after auto"] });
      await played.restartController(() => runsIn(played, "db"));
    },
  ],
  [
    "its host is removed",
    async ({ world, store, service }) => {
      for (const host of world.inventory.hosts) if (host.name === h1) await store.intents.putHost(host);
      Object.assign(world, { declared: new Set(["h2", "h3"]) });
      await service.hosts.remove(h1, "ann");
    },
  ],
])("a VM gets libvirt's autostart back if %s", async (_, change) => {
  await phasesOf(async (played) => {
    expect(hasAutostart(played.cluster)).toBe(false);
    await change(played);
    await played.clock.sleep(20_000, never);
    expect([...played.cluster.host("h1").autostarted]).toEqual([played.cluster.vm("auto").id]);
  }, site);
});

it("an alarm names a VM whose host has left the inventory file without its autostart", async () => {
  await phasesOf(async ({ world, clock, restartController }) => {
    const { alarms, failover } = await restartController(async () => await world.detach(h1));
    await clock.sleep(10_000, never);
    const lost = async () => (await alarms.list(never)).filter(({ kind }) => kind === "autostart-lost");
    expect(await lost()).toMatchObject([{ why: expect.stringContaining("virsh autostart auto") }]);
    await failover.cancel("auto", "ann");
    expect(await lost()).toEqual([]);
  }, site);
});
