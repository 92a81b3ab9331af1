/** Requests on several things, cancellations, and work that only waits, in virtual time through the real service. */
import { describe, expect, it, assert } from "vitest";
import { hostName, taskId } from "@trunkline/model";
import type { HostName, TaskRecord } from "@trunkline/model";
import type { Hypervisor } from "@trunkline/ports";
import type { ClusterSpec } from "@trunkline/simulator";
import { manualUpdates } from "./default-settings.ts";
import type { Service } from "./service.ts";
import { UpdateScenario, clusterOf, never, options, powered } from "./updates/update-scenario.fixture.ts";
import type { StageOptions } from "./updates/update-scenario.fixture.ts";

const [h1, h2, h3] = [hostName("h1"), hostName("h2"), hostName("h3")];
const moveOptions = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
const play = UpdateScenario.play.bind(UpdateScenario);

const idle = async (scenario: UpdateScenario): Promise<void> =>
  await scenario.until(async () => (await scenario.service.tasks.open(1)).length === 0);

const stateOf = ({ activities }: Service, name: HostName) => {
  const view = activities.now();
  return view.snapshot.hosts.flatMap((host) => (host.name === name ? [view.ofHost(host)] : []))[0];
};

async function ended(scenario: UpdateScenario, id: string): Promise<TaskRecord> {
  await idle(scenario);
  return await scenario.service.tasks.find(id);
}

/** Six VMs on h1 and a slow link, so that most migrations wait in the queue. */
function crowded(): ClusterSpec {
  const spec = clusterOf(3, {}, 1e9);
  return { ...spec, vms: spec.vms.map((vm) => ({ ...vm, host: "h1" })) };
}

describe("maintenance of several hosts", () => {
  it("moves each VM once, as planned, and never between these hosts", async () => {
    await play(clusterOf(4), async (scenario) => {
      const { hosts, moves } = scenario.service;
      const plan = await hosts.previewEvacuations([h1, h2], never, {});
      await hosts.enterMaintenanceOf([h1, h2], "ann", never, { allowsBlocked: false });
      await idle(scenario);
      const planned = plan.waves.flat().map(({ name, source, target }) => `${name} ${source} ${target}`);
      const made = (await moves.page({ limit: 99 })).map(({ request: r }) => `${r.vmName} ${r.source} ${r.target}`);
      expect(made.toSorted()).toEqual(planned.toSorted());
      expect(planned.filter((move) => /h[34]$/.test(move))).toHaveLength(4);
      expect([h1, h2].map((host) => stateOf(scenario.service, host)?.activity.powerOff.isSafe)).toEqual([true, true]);
    });
  });

  it("changes nothing if the VMs do not fit on the other hosts together", async () => {
    await play(clusterOf(3, { memoryMiB: 5_500 }), async ({ service }) => {
      for (const host of [h1, h2]) expect((await service.hosts.previewEvacuation(host, never)).blocked).toEqual([]);
      const request = service.hosts.enterMaintenanceOf([h1, h2], "ann", never, { allowsBlocked: false });
      await expect(request).rejects.toMatchObject({ code: "maintenance.blocked" });
      expect(service.cluster.snapshot().hosts.map(({ maintenance }) => maintenance)).toEqual(["no", "no", "no"]);
      expect(await service.hosts.enterMaintenanceOf([h1, h2], "ann", never, { allowsBlocked: true })).toHaveLength(2);
    });
  });

  it("says in its plan that automation is paused", async () => {
    await play(clusterOf(2), async ({ service }) => {
      await service.automation.pause("audit", "ann");
      expect((await service.hosts.previewEvacuation(h1, never)).waitsFor).toBe("automation is paused by ann: audit");
    });
  });
});

describe("a VM that cannot leave its host", () => {
  it("keeps its violated rule violated during the evacuation", async () => {
    await play(clusterOf(2), async (scenario) => {
      const { rules, hosts, automation } = scenario.service;
      await automation.pause("test", "ann");
      await rules.add({ name: "apart", kind: "apart", level: "must", vms: ["h1a", "h1b"], hosts: [] }, "ann");
      await hosts.enterMaintenance(h1, "ann");
      await scenario.clock.sleep(5_000, never);
      expect(await rules.list(never)).toMatchObject([{ state: "broken" }]);
    });
  });

  it("refuses the standby of its host, also in the preview", async () => {
    await play(clusterOf(4, powered), async ({ service }) => {
      await service.rules.add({ name: "pinned", kind: "on", level: "must", vms: ["h1a"], hosts: [h1] }, "ann");
      expect((await service.hostPlans.standby(h1, "standby", never)).refusal).toContain("h1a cannot leave");
      await expect(service.hosts.changePower(h1, "standby", "ann")).rejects.toMatchObject({ code: "power.needed" });
    });
  });
});

it("hosts that are being evacuated count as on in the figures of standby", async () => {
  await play(clusterOf(3), async ({ service }) => {
    const before = (await service.hosts.planPower(never)).plan.before;
    await service.automation.pause("test", "ann");
    for (const host of [h1, h2, h3]) await service.hosts.enterMaintenance(host, "ann");
    const { plan } = await service.hosts.planPower(never);
    expect(plan.before).toMatchObject({ awakeHosts: 3, memoryRatio: before.memoryRatio });
    expect(plan.before.watts).toBeCloseTo(before.watts, -2);
  });
});

describe("a cancelled migration of a group", () => {
  const vms = crowded().vms.map(({ name }) => name);

  async function skipOne(scenario: UpdateScenario): Promise<string> {
    const { moves } = scenario.service;
    await scenario.until(() => moves.unfinished.waiting.size > 1, 100);
    const [first] = moves.unfinished.waiting;
    assert.isDefined(first);
    const [id, { request }] = first;
    await moves.cancel(id, "vera");
    return request.vmName;
  }

  it("skips one VM of a batch that stops at failures", async () => {
    await play(crowded(), async (scenario) => {
      const spec = {
        moves: vms.map((vm) => ({ vm, target: h2, after: [] })),
        onFailure: "stop",
        options: moveOptions,
      } as const;
      const { id } = await scenario.service.batches.request(spec, "ann", never);
      const skipped = await skipOne(scenario);
      expect(await ended(scenario, taskId("batch", id))).toMatchObject({
        state: "cancelled",
        isProblem: false,
        cancelledBy: "vera",
        result: `5 of 6 VMs migrated. ${skipped}: skipped by vera`,
      });
    });
  });

  it("is no failure of an action on many VMs", async () => {
    await play(crowded(), async (scenario) => {
      const spec = { action: "migrate", vms, target: h2, options: moveOptions, mayVanish: false } as const;
      const { id } = await scenario.service.bulk.request(spec, "ann");
      await skipOne(scenario);
      const result = "5 of 6 VMs done, 1 cancelled";
      expect(await ended(scenario, taskId("bulk", id))).toMatchObject({
        state: "cancelled",
        cancelledBy: "vera",
        result,
      });
    });
  });

  it("is no failure of an evacuation", async () => {
    await play(crowded(), async (scenario) => {
      const { requestedAt } = await scenario.service.hosts.enterMaintenance(h1, "ann");
      await skipOne(scenario);
      const task = await ended(scenario, taskId("evacuation", h1, requestedAt));
      expect(task).toMatchObject({ state: "cancelled", result: expect.stringContaining("vera cancelled") });
    });
  });
});

describe("a shutdown of many VMs", () => {
  /** The guests ignore the request, so that the test decides when they stop. */
  const deaf: StageOptions = {
    world: (world) => ({
      hypervisor: (host): Hypervisor => {
        const real = world.hypervisor(host);
        real.shutDown = async () => undefined;
        return real;
      },
    }),
  };
  const spec = { action: "shutdown", vms: ["h1a", "h1b"], options: moveOptions, mayVanish: false } as const;

  it("ends when the guests are off or late, also after a restart of the controller", async () => {
    const act = async (scenario: UpdateScenario): Promise<void> => {
      const { id } = await scenario.service.bulk.request(spec, "ann");
      await scenario.clock.sleep(30_000, never);
      expect(await scenario.service.bulk.find(id)).toMatchObject({ state: "running", done: 0 });
      scenario.kill();
      await scenario.takeOver();
      scenario.cluster.stopVm("h1a");
      await idle(scenario);
      expect(await scenario.service.bulk.find(id)).toMatchObject({
        state: "failed",
        done: 1,
        failures: [{ name: "h1b", why: "the guest has not shut down within 5 min" }],
      });
    };
    await play(clusterOf(2), act, deaf);
  });

  it("names its VMs in the dry run", async () => {
    await play(clusterOf(2), async ({ service }) => {
      expect((await service.bulk.preview(spec)).names).toEqual(["h1a", "h1b"]);
    });
  });
});

describe("an update that waits for its window", () => {
  async function whileWaiting(act: (scenario: UpdateScenario, id: string) => Promise<void>): Promise<void> {
    const updates = { ...manualUpdates, hours: [] as string[] };
    const wait = async (scenario: UpdateScenario): Promise<void> => {
      const hour = (new Date(scenario.clock.timestamp()).getUTCHours() + 12) % 24;
      updates.hours = [`${String(hour).padStart(2, "0")}:00-${String(hour).padStart(2, "0")}:59`];
      const { id } = await scenario.begin(["h1", "h2"]);
      await scenario.clock.sleep(10_000, never);
      await act(scenario, id);
    };
    await play(clusterOf(4, powered), wait, { updates });
  }
  const reboot = { hosts: [h3], options: { ...options, install: false, reboot: "always" } } as const;
  const urgent = { ...reboot, options: { ...reboot.options, now: true } };

  it("says so, and holds back neither balancing nor standby", async () => {
    await whileWaiting(async ({ service }, id) => {
      expect((await service.tasks.find(taskId("update", id))).result).toContain("Waiting: hosts are updated only at");
      expect(service.updates.isUnderWay()).toBe(false);
      expect(await service.hosts.changePower(h3, "standby", "ann")).toMatchObject({ phase: "emptying" });
    });
  });

  it("lets an urgent reboot go first, and continues afterwards, also after a restart of the controller", async () => {
    await whileWaiting(async (scenario, id) => {
      await expect(scenario.service.updates.begin(reboot, "ann")).rejects.toMatchObject({
        code: "update.running",
        hint: expect.stringContaining("--now"),
      });
      const first = await scenario.service.updates.begin(urgent, "ann");
      await scenario.reaches("rebooting", "h3");
      scenario.kill();
      await scenario.takeOver();
      const { updates } = scenario.service;
      await scenario.until(async () => (await updates.find(first.id)).state === "completed");
      expect(scenario.countsOf("h3")).toEqual([0, 1]);
      expect(await updates.list(1)).toMatchObject([{ id, state: "running" }]);
      await updates.stop(id, "vera");
      expect(await scenario.rest()).toMatchObject({ state: "stopped", stoppedBy: "vera" });
    });
  });

  it("can be stopped while the urgent reboot runs", async () => {
    await whileWaiting(async (scenario, id) => {
      const { updates } = scenario.service;
      const first = await updates.begin(urgent, "ann");
      await updates.stop(id, "vera");
      expect(await ended(scenario, taskId("update", first.id))).toMatchObject({ state: "completed" });
      expect(await scenario.service.tasks.find(taskId("update", id))).toMatchObject({ state: "cancelled" });
    });
  });
});

it("the stop of an update is visible at once, and its progress does not jump", async () => {
  await play(clusterOf(3, {}, 1e9), async (scenario) => {
    const { id } = await scenario.begin(["h1"]);
    await scenario.reaches("emptying");
    await scenario.service.updates.stop(id, "vera");
    expect(await scenario.service.tasks.find(taskId("update", id))).toMatchObject({
      result: expect.stringContaining("Stopped by vera; the run ends after h1"),
      progress: 0,
    });
  });
});

it("a stopped VM starts on the host to which a user has moved it, although another has more room", async () => {
  const spec = clusterOf(2);
  const busy = { memoryMiB: 2_048, cpuDemand: 2, vcpus: 2 };
  const vms = spec.vms.map((vm) => ({ ...vm, ...(vm.name === "h1a" ? { isStopped: true } : { ...busy, host: "h2" }) }));
  await play({ ...spec, vms }, async (scenario) => {
    const { service, cluster } = scenario;
    const { id } = cluster.vm("h1a");
    await service.moves.request({ ...moveOptions, vm: id, target: h2, allowOffline: true }, "ann");
    await idle(scenario);
    await service.cluster.observe(never);
    expect(await service.vms.planStart(id, undefined, never)).toMatchObject({ host: h2 });
  });
});
