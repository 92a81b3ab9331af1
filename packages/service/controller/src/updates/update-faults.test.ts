/** Faults during host updates, with the real service and simulated hosts. */
import { describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { UpdatePhase } from "@trunkline/model";
import type { SimulatedCluster } from "@trunkline/simulator";
import { UpdateScenario, clusterOf, never, options, plainVm, powered } from "./update-scenario.fixture.ts";
import type { StageOptions } from "./update-scenario.fixture.ts";

const phases: readonly UpdatePhase[] = ["preparing", "emptying", "installing", "rebooting", "checking", "returning"];
const home = ["h1a", "h1b"];
const h1 = hostName("h1");

/** State of the run at its end, the installations and boots of h1, and its VMs. */
const endOf = async (stage: UpdateScenario) => [(await stage.rest()).state, stage.countsOf("h1"), stage.vmsOn("h1")];
const updatedOnce = ["completed", [1, 1], home];

/** Checks that h1 has failed after one installation and is empty, and that h2 is untouched. @returns the reason. */
async function failureOf(stage: UpdateScenario): Promise<string | null> {
  const { state, hosts, why } = await stage.rest();
  expect([state, ...hosts.map(({ phase }) => phase)]).toEqual(["stopped", "failed", "waiting"]);
  expect([stage.vmsOn("h1"), stage.countsOf("h1")[0], stage.countsOf("h2")]).toEqual([[], 1, [0, 0]]);
  return why;
}

describe("a VM on the host", () => {
  const spec = clusterOf(3);
  const withSpare = { ...spec, vms: [...spec.vms, { ...plainVm, name: "spare", host: "h1", isStopped: true }] };

  it.each(phases)("that somebody starts in phase %s is never stopped by the reboot", async (phase) => {
    await UpdateScenario.play(withSpare, async (stage) => {
      await stage.begin(["h1"]);
      await stage.reaches(phase);
      stage.cluster.startVm("spare", "h1");
      const { state } = await stage.rest();
      const isPaused = phase === "installing" || phase === "rebooting";
      expect([state, stage.countsOf("h1")]).toEqual(
        isPaused ? ["paused", [Number(phase === "rebooting"), 0]] : ["completed", [1, 1]],
      );
      if (state === "paused") await stage.proceed();
      expect(await stage.rest()).toMatchObject({ state: "completed" });
      expect([stage.countsOf("h1"), stage.vmsOn("h1")]).toEqual([
        [1, 1],
        [...home, "spare"],
      ]);
    });
  });

  it("that somebody starts after the others have left pauses the run with nothing installed", async () => {
    await UpdateScenario.play(withSpare, async (stage) => {
      await stage.begin(["h1"]);
      await stage.until(async () => (await stage.service.hosts.evacuation(h1))?.state === "done", 10);
      stage.cluster.startVm("spare", "h1");
      expect(await stage.rest()).toMatchObject({ state: "paused", why: expect.stringContaining("spare") });
      expect(stage.countsOf("h1")).toEqual([0, 0]);
    });
  });

  it.each(["emptying", "installing", "checking"] as const)(
    "cannot arrive by a migration in phase %s",
    async (phase) => {
      // With slow links, the host is still being emptied at the request.
      await UpdateScenario.play(clusterOf(3, {}, 1e9), async (stage) => {
        await stage.begin(["h1"]);
        await stage.reaches(phase);
        await stage.clock.sleep(2_000, never);
        const how = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
        await expect(stage.service.moves.request({ vm: "h2a", target: h1, ...how }, "ben")).rejects.toMatchObject({
          code: "host.in-maintenance",
        });
        expect(await endOf(stage)).toEqual(updatedOnce);
      });
    },
  );

  it("keeps an installed host closed if an operator stops the run before the reboot", async () => {
    await UpdateScenario.play(withSpare, async (stage) => {
      const { id } = await stage.begin(["h1"]);
      await stage.until(() => stage.cluster.packages("h1").isInstalling);
      stage.cluster.startVm("spare", "h1");
      await stage.rest();
      await stage.service.updates.stop(id, "ben");
      expect(await stage.rest()).toMatchObject({ state: "stopped", why: expect.stringContaining("its reboot") });
      expect(stage.vmsOn("h1")).toEqual(["spare"]);
    });
  });
});

describe("a host fails and stays empty", () => {
  const jumbo = {
    name: "br0",
    mtu: 9_000,
    uplinks: [{ name: "up0", vlans: { kind: "trunk", trunks: "all" } }],
  } as const;
  const bridgeOf = ({ shared }: ReturnType<SimulatedCluster["host"]>, device: string): object =>
    shared.network.devices.get(device)?.bridges[0] ?? {};
  const losses: readonly (readonly [string, (host: ReturnType<SimulatedCluster["host"]>) => void])[] = [
    [
      "VLANs missing: 10, 20",
      (host) =>
        Object.assign(bridgeOf(host, "h1"), { ports: [{ name: "up0", vlans: { kind: "trunk", trunks: [99] } }] }),
    ],
    ["an MTU of 1500 instead of 9000", (host) => Object.assign(bridgeOf(host, "h1"), { mtu: 1_500 })],
    ["4096 MiB of memory instead of 8192", ({ spec }) => Object.assign(spec, { memoryMiB: 4_096 })],
    ["storage pools missing", ({ spec }) => Object.assign(spec, { pools: [] })],
  ];

  it.each(losses)("if it returns with this loss: %s", async (why, lose) => {
    await UpdateScenario.play(clusterOf(3, { bridges: [jumbo] }), async (stage) => {
      stage.cluster.supply("h1").onRestart = () => lose(stage.cluster.host("h1"));
      await stage.begin(["h1", "h2"]);
      expect(await failureOf(stage)).toContain(why);
    });
  });

  it.each([
    ["fails", "no space left"],
    ["hangs", "still running"],
    ["old-kernel", "kernel 6.1.0-41 runs"],
  ] as const)("with the fault %s", async (fault, why) => {
    const act = async (stage: UpdateScenario): Promise<void> => {
      stage.cluster.packages("h1").faults.add(fault);
      await stage.begin(["h1", "h2"]);
      expect(await failureOf(stage)).toContain(why);
    };
    await UpdateScenario.play(clusterOf(3), act, { updates: { installMs: 60_000 } });
  });

  it("if the reboot does nothing, and cannot be taken back while it may still reboot", async () => {
    const act = async (stage: UpdateScenario): Promise<void> => {
      stage.cluster.supply("h1").restart = () => undefined;
      await stage.begin(["h1", "h2"]);
      expect(await failureOf(stage)).toContain("has not rebooted");
      await expect(stage.service.hosts.exitMaintenance(h1, "ann")).rejects.toThrow("may still do so");
    };
    await UpdateScenario.play(clusterOf(3), act, { updates: { bootMs: 200_000 } });
  });

  it("if it loses power during the installation, and is not installed again", async () => {
    await UpdateScenario.play(clusterOf(3), async (stage) => {
      await stage.begin(["h1", "h2"]);
      await stage.until(() => stage.cluster.packages("h1").isInstalling);
      stage.cluster.turnOff("h1");
      await stage.clock.sleep(30_000, never);
      stage.cluster.turnOn("h1");
      expect(await failureOf(stage)).toContain("restarted during the installation");
      expect([(await stage.proceed()).state, stage.countsOf("h1")[0]]).toEqual(["completed", 1]);
    });
  });
});

describe("a host that does not boot", () => {
  const updates = { bootMs: 100_000 };

  it("is turned off and on once, and then updated", async () => {
    const act = async (stage: UpdateScenario): Promise<void> => {
      stage.cluster.supply("h1").wakeFaults.push("no-start");
      await stage.begin(["h1"]);
      expect(await stage.rest()).toMatchObject({ state: "completed" });
      expect([stage.cluster.supply("h1").switched.off, stage.vmsOn("h1")]).toEqual([1, home]);
    };
    await UpdateScenario.play(clusterOf(3, powered), act, { updates });
  });

  it.each([
    ["fails after the second attempt", 1, async () => undefined],
    [
      "keeps its power in maintenance",
      0,
      async ({ service }: UpdateScenario) => await service.hosts.enterMaintenance(h1, "ben"),
    ],
    [
      "keeps its power if no other host answers",
      0,
      async ({ cluster }: UpdateScenario) => {
        for (const name of ["h2", "h3"]) cluster.cutManagement(name, true);
      },
    ],
  ])("%s", async (_, cuts, meanwhile) => {
    const act = async (stage: UpdateScenario): Promise<void> => {
      stage.cluster.supply("h1").wakeFaults.push("no-start", "no-start");
      await stage.begin(["h1", "h2"]);
      await stage.until(() => stage.cluster.host("h1").power === "off");
      await meanwhile(stage);
      expect(await failureOf(stage)).toContain("has not answered since it was ordered to reboot");
      expect(stage.cluster.supply("h1").switched.off).toBe(cuts);
    };
    await UpdateScenario.play(clusterOf(3, powered), act, { updates });
  });
});

it.each([3, 6])("the VMs of another of %i hosts restart if that host is isolated during the reboot", async (count) => {
  const failover = { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] } as const;
  const act = async (stage: UpdateScenario): Promise<void> => {
    const { cluster, clock } = stage;
    // Failover first verifies the power controls and stores the definitions.
    await clock.sleep(120_000, never);
    await stage.begin(["h1"]);
    await stage.until(() => cluster.host("h1").power === "off");
    const lost = stage.vmsOn("h2");
    cluster.supply("h2").excuse = "it is isolated";
    // The power control still reports the host as on, so the host must be fenced.
    cluster.cutManagement("h2", true);
    cluster.setLink("h2", "s1", false);
    await stage.until(() => lost.every((vm) => cluster.runningOn(vm).some((host) => host !== "h2")));
    expect([cluster.host("h1").power, cluster.supply("h1").switched.off]).toEqual(["off", 0]);
    expect(cluster.supply("h2").switched.off).toBe(1);
    expect([(await stage.rest()).state, stage.countsOf("h1")]).toEqual(["completed", [1, 1]]);
  };
  await UpdateScenario.play(clusterOf(count, { ...powered, bootMs: 300_000 }), act, { failover });
});

describe("a host is installed and rebooted once", () => {
  const troubles: Readonly<Record<string, (stage: UpdateScenario) => Promise<void>>> = {
    "is killed": async (stage) => {
      stage.kill();
      await stage.clock.sleep(30_000, never);
      await stage.takeOver();
    },
    "loses its lead, but continues": async (stage) => await stage.takeOver(),
    "loses its link": async ({ cluster, clock }) => {
      for (const { name } of cluster.hosts) cluster.cutManagement(name, true);
      await clock.sleep(120_000, never);
      for (const { name } of cluster.hosts) cluster.cutManagement(name, false);
    },
  };

  describe.each(Object.entries(troubles))("if the controller %s", (_, trouble) => {
    it.each(phases)("in phase %s", async (phase) => {
      await UpdateScenario.play(clusterOf(3, powered), async (stage) => {
        await stage.begin(["h1"]);
        await stage.reaches(phase);
        await trouble(stage);
        expect(await endOf(stage)).toEqual(updatedOnce);
      });
    });
  });
});

describe("the controller's own host", () => {
  const onFirstHost = (isEnabled: boolean): StageOptions => ({
    world: (_, cluster) => ({
      ownMachine: { bootId: cluster.host("h1").bootId, namespace: "" },
      localMachine: { isServiceEnabled: async () => isEnabled, runHook: async () => ({ kind: "passed" }) },
    }),
  });

  it("comes last, and the run continues after its reboot", async () => {
    const act = async (stage: UpdateScenario): Promise<void> => {
      expect((await stage.begin([])).hosts.map(({ host }) => host)).toEqual(["h2", "h3", "h1"]);
      stage.cluster.supply("h1").onRestart = () => stage.kill();
      await stage.until(() => stage.countsOf("h1")[1] === 1 && stage.cluster.host("h1").answers);
      await stage.takeOver();
      expect(await endOf(stage)).toEqual(updatedOnce);
    };
    await UpdateScenario.play(clusterOf(3), act, onFirstHost(true));
  });

  it("is not touched if its service would not start again, and the dry run says so", async () => {
    const act = async (stage: UpdateScenario): Promise<void> => {
      const { hosts } = await stage.service.updates.preview({ hosts: [h1], options }, never);
      expect(hosts[0]?.problems).toEqual([expect.stringContaining("systemctl enable trunkline")]);
      await stage.begin(["h1"]);
      expect(await stage.rest()).toMatchObject({ state: "stopped", why: expect.stringContaining("systemctl enable") });
      expect([stage.countsOf("h1"), stage.vmsOn("h1")]).toEqual([[0, 0], home]);
    };
    await UpdateScenario.play(clusterOf(3), act, onFirstHost(false));
  });
});
