/** VMs that are killed, or that stop with their host, beside VMs that somebody has stopped on purpose. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { SimulatedCluster } from "@trunkline/simulator";
import { hosts, never, phasesOf, web1 } from "../failover.fixture.ts";
import type { Played } from "../failover.fixture.ts";
import { alarmLines, verdictOf, vmAlarms, wait } from "./audit.fixture.ts";

const h1 = hostName("h1");
const db = { ...web1, name: "db" };
const quickBoot = { hostOf: () => ({ bootMs: 15_000 }) };

it.each([
  ["SIGKILL", true],
  ["SIGTERM", true],
] as const)("after %s, a VM (persistent: %s) restarts three times, then stays off", async (signal, persistent) => {
  await phasesOf(
    async (played) => {
      const { cluster, service } = played;
      for (let crash = 1; crash <= 4; crash += 1) {
        cluster.outsider.killQemu("web1", "h1", signal);
        await wait(played, 3);
        expect(await alarmLines(played)).toEqual(["critical vm-crashed web1"]);
        await wait(played, 30);
        expect(cluster.runningOn("web1")).toEqual(crash <= 3 ? ["h1"] : []);
        expect(await alarmLines(played)).toEqual([`${crash <= 3 ? "warning" : "critical"} vm-crashed web1`]);
      }
      expect((await vmAlarms(played))[0]?.why).toContain("4 times within an hour");
      expect(await verdictOf(played)).toBe("bad: web1 stopped without a plan and did not restart");
      await service.vms.power(cluster.vm("web1").id, { action: "start" }, "ann", never);
      await wait(played, 3);
      expect(await alarmLines(played)).toEqual(["warning vm-crashed web1"]);
    },
    { vms: [{ ...web1, persistent }] },
  );
});

it.each(["manual", "off"] as const)(
  "with failover %s, a killed VM stays off, and its alarm survives the controller until a user accepts it",
  async (automation) => {
    await phasesOf(
      async (played) => {
        const { cluster, restartController } = played;
        const service = await restartController(() => cluster.outsider.killQemu("web1", "h1"));
        await wait(played, 30);
        expect([cluster.runningOn("web1"), await alarmLines({ service })]).toEqual([[], ["critical vm-crashed web1"]]);
        await service.failover.cancel("web1", "ann");
        await wait(played, 10);
        expect(await alarmLines({ service })).toEqual([]);
      },
      { automation },
    );
  },
);

it("a VM that is killed a moment after its start has an alarm", async () => {
  await phasesOf(
    async (played) => {
      played.cluster.outsider.start("web1", "h1");
      await wait(played, 0.05);
      played.cluster.outsider.killQemu("web1", "h1");
      await wait(played, 10);
      expect(await alarmLines(played)).toEqual(["critical vm-crashed web1"]);
    },
    { automation: "manual", vms: [{ ...web1, isStopped: true }] },
  );
});

it("a stop whose reason libvirt has forgotten raises an alarm, but no start", async () => {
  await phasesOf(async (played) => {
    const { cluster, restartController } = played;
    const service = await restartController(() => {
      cluster.outsider.killQemu("web1", "h1");
      cluster.killDaemon("h1");
      cluster.startDaemon("h1");
    });
    await wait(played, 30);
    expect([cluster.runningOn("web1"), await alarmLines({ service })]).toEqual([[], ["critical vm-down web1"]]);
  });
});

it.each<[string, (cluster: SimulatedCluster) => void]>([
  ["shuts itself down", ({ outsider }) => outsider.shutDownGuest("web1", "h1")],
  ["is destroyed", ({ outsider }) => outsider.destroy("web1", "h1")],
  ["is saved", ({ outsider }) => outsider.save("web1", "h1")],
])("a VM that %s raises nothing, and stays off when its host fails later", async (_, stop) => {
  await phasesOf(async (played) => {
    stop(played.cluster);
    await wait(played, 5);
    expect(await alarmLines(played)).toEqual([]);
    await wait(played, 130);
    played.cluster.turnOff("h1");
    await wait(played, 240);
    expect([played.cluster.runningOn("web1"), await alarmLines(played)]).toEqual([[], ["warning host-silent"]]);
  });
});

it("a guest's shutdown right before a restart of libvirtd is still its own decision", async () => {
  await phasesOf(async (played) => {
    const { cluster } = played;
    cluster.outsider.shutDownGuest("web1", "h1");
    await wait(played, 3);
    cluster.killDaemon("h1");
    await wait(played, 30);
    cluster.startDaemon("h1");
    await wait(played, 200);
    expect([cluster.runningOn("web1"), await alarmLines(played)]).toEqual([[], []]);
  });
});

it.each([10_000, 1])(
  "the VMs of a host that is off %i ms after their shutdown have an alarm, and restart elsewhere after a wait",
  async (offAfterMs) => {
    await phasesOf(
      async (played) => {
        const { cluster } = played;
        cluster.outsider.shutDownHost("h1", { offAfterMs });
        await wait(played, 50);
        expect(await alarmLines(played)).toEqual(["critical host-silent db web1"]);
        expect(cluster.runningOn("web1")).toEqual([]);
        await wait(played, 180);
        expect([...cluster.runningOn("web1"), ...cluster.runningOn("db")]).toHaveLength(2);
      },
      { vms: [web1, db] },
    );
  },
);

it.each([
  [true, "wait for it"],
  [false, "are left to a user"],
])("VMs (persistent: %s) whose host goes off just after the controller has started %s", async (persistent) => {
  await phasesOf(
    async (played) => {
      const { cluster, restartController } = played;
      const service = await restartController(() => cluster.outsider.shutDownGuest("web1", "h1"));
      await wait(played, persistent ? 1 : 5);
      cluster.turnOff("h1");
      await wait(played, 100);
      expect(cluster.runningOn("web1")).toEqual([]);
      expect(await alarmLines({ service })).toContainEqual(expect.stringMatching(/^critical .* web1$/));
      await wait(played, 120);
      expect(cluster.runningOn("web1")).toHaveLength(persistent ? 1 : 0);
    },
    { vms: [{ ...web1, persistent }] },
  );
});

it("a VM that stopped shortly before its host has an alarm, also if an outsider starts the host's other VM elsewhere", async () => {
  await phasesOf(
    async (played) => {
      const { cluster } = played;
      cluster.outsider.shutDownGuest("web1", "h1");
      await wait(played, 5);
      cluster.turnOff("h1");
      await wait(played, 8);
      cluster.host("h2").define(cluster.vm("db"));
      cluster.outsider.start("db", "h2");
      await wait(played, 300);
      expect(cluster.runningOn("web1")).toEqual([]);
      expect(await alarmLines(played)).toContain("critical vm-down web1");
    },
    { vms: [web1, db] },
  );
});

it("a user can end the wait for a host that has shut down", async () => {
  await phasesOf(async (played) => {
    played.cluster.outsider.shutDownHost("h1");
    await wait(played, 70);
    await played.service.failover.retry(["web1"], {}, "ann");
    await wait(played, 20);
    expect(played.cluster.runningOn("web1")).toHaveLength(1);
  });
});

it("a host that reboots for four minutes keeps its power, and gets its VMs back", async () => {
  const phases = await phasesOf(
    async (played) => {
      const { cluster } = played;
      cluster.outsider.shutDownHost("h1", { offAfterMs: 2_000 });
      while (cluster.host("h1").power === "on") await wait(played, 1);
      cluster.supply("h1").turnOn();
      await wait(played, 300);
      expect([cluster.runningOn("web1"), await alarmLines(played)]).toEqual([["h1"], []]);
    },
    { hostOf: () => ({ bootMs: 240_000 }) },
  );
  expect(phases).toEqual(["lost", "starting", "running"]);
});

it("the shutdown of a site, one host after the other, starts no VM until its own host is back", async () => {
  const vms = hosts.map((host) => ({ ...web1, name: `on-${host}`, host }));
  const phases = await phasesOf(
    async (played) => {
      const { cluster } = played;
      for (const [host, pauseS] of [
        ["h1", 100],
        ["h2", 400],
        ["h3", 100],
      ] as const) {
        cluster.outsider.shutDownHost(host);
        await wait(played, pauseS);
      }
      for (const host of hosts) {
        cluster.supply(host).turnOn();
        await wait(played, 90);
      }
      expect(vms.map(({ name }) => cluster.runningOn(name))).toEqual([["h1"], ["h2"], ["h3"]]);
    },
    { vms, ...quickBoot },
  );
  expect(phases.filter((phase) => phase === "starting")).toHaveLength(3);
});

it.each<[string, (played: Played) => Promise<unknown>]>([
  ["in maintenance", async ({ service }) => await service.hosts.enterMaintenance(h1, "ann", { movesStopped: false })],
  ["while automation is paused", async ({ service }) => await service.automation.pause("shutdown", "ann")],
  [
    "after a user has stopped its VM with Trunkline",
    async ({ service, cluster }) =>
      await service.vms.power(cluster.vm("web1").id, { action: "shutdown" }, "ann", never),
  ],
])("a reboot of a host %s starts nothing and raises nothing", async (kind, plan) => {
  await phasesOf(async (played) => {
    const { cluster } = played;
    if (kind === "in maintenance") cluster.outsider.shutDownGuest("web1", "h1");
    await wait(played, 2);
    await plan(played);
    cluster.outsider.shutDownHost("h1");
    await wait(played, 40);
    cluster.supply("h1").turnOn();
    await wait(played, 60);
    expect([cluster.runningOn("web1"), await alarmLines(played)]).toEqual([[], []]);
  }, quickBoot);
});

it("maintenance for a host that has already shut down does not make the stops of its VMs planned", async () => {
  await phasesOf(
    async (played) => {
      played.cluster.outsider.shutDownHost("h1");
      await wait(played, 40);
      await played.service.hosts.enterMaintenance(h1, "ann", { movesStopped: false });
      await wait(played, 10);
      expect(await alarmLines(played)).toEqual(["critical host-silent web1"]);
    },
    { automation: "manual" },
  );
});

it("a guest that stopped shortly before its host failed, while another one ran on, is left to a user", async () => {
  await phasesOf(
    async (played) => {
      const { cluster } = played;
      cluster.outsider.shutDownGuest("web1", "h1");
      await wait(played, 300);
      cluster.turnOff("h1");
      await wait(played, 240);
      expect([cluster.runningOn("web1").length, cluster.runningOn("db").length]).toEqual([0, 1]);
      expect(await alarmLines(played)).toContain("critical vm-down web1");
    },
    { vms: [web1, db] },
  );
});

it.each(["manual", "off"] as const)("with failover %s, a VM that died in a reboot has an alarm", async (automation) => {
  await phasesOf(
    async (played) => {
      played.cluster.turnOff("h1");
      played.cluster.supply("h1").turnOn();
      await wait(played, 12);
      // The alarm of the VM follows that of its host without a gap.
      for (let step = 0; step < 300; step += 1) {
        await wait(played, 0.1);
        expect((await played.service.failover.audit(never)).down).toHaveLength(1);
      }
      expect(await alarmLines(played)).toEqual(["critical vm-down web1"]);
    },
    { automation, ...quickBoot },
  );
});

it.each(["manual", "automatic"] as const)(
  "with failover %s, the VMs of a reinstalled host stay known, and start from their stored definitions",
  async (automation) => {
    await phasesOf(
      async (played) => {
        const { cluster, restartController } = played;
        await restartController(async () => {
          cluster.outsider.reinstall("h1");
          await wait(played, 20);
        });
        await wait(played, 40);
        const service = await restartController();
        await wait(played, 40);
        expect(await alarmLines({ service })).toEqual([
          expect.stringMatching(/^critical vm-(?:down|not-restarted) web1$/),
          "warning vm-missing db",
        ]);
        for (const vm of ["web1", "db"]) await service.vms.power(cluster.vm(vm).id, { action: "start" }, "ann", never);
        await wait(played, 20);
        expect([cluster.runningOn("web1").length, cluster.runningOn("db").length]).toEqual([1, 1]);
        expect(await alarmLines({ service })).toEqual([]);
      },
      { automation, vms: [web1, { ...db, isStopped: true }], ...quickBoot },
    );
  },
);

it("a VM whose memory was saved at the shutdown of its host starts only there", async () => {
  await phasesOf(async (played) => {
    const { cluster, service } = played;
    cluster.outsider.shutDownHost("h1", { guests: "save", offAfterMs: 300 });
    await wait(played, 240);
    const start = service.vms.power(cluster.vm("web1").id, { action: "start" }, "ann", never);
    await expect(start).rejects.toMatchObject({ code: "vm.no-place" });
    const why = expect.stringContaining("saved memory is only on h1");
    expect(service.failover.status().vms).toMatchObject([{ phase: "held", why }]);
    cluster.supply("h1").turnOn();
    await wait(played, 60);
    expect(cluster.runningOn("web1")).toEqual(["h1"]);
  }, quickBoot);
});

it("libvirt-guests counts like autostart: in the verdict, and after a shutdown that no controller saw", async () => {
  await phasesOf(async (played) => {
    const { cluster, restartController } = played;
    expect(await verdictOf(played)).toMatch(/^good/);
    cluster.host("h1").resumesGuests = true;
    await wait(played, 70);
    expect(await verdictOf(played)).toMatch(/^bad: web1 would not restart, because .*libvirt-guests on h1/);
    await restartController(async () => {
      cluster.outsider.shutDownHost("h1", { guests: "save" });
      await wait(played, 30);
    });
    await wait(played, 240);
    expect(cluster.runningOn("web1")).toEqual([]);
    cluster.supply("h1").turnOn();
    await wait(played, 60);
    expect(cluster.runningOn("web1")).toEqual(["h1"]);
  }, quickBoot);
});
