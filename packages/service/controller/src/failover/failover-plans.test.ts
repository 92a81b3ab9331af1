/** The verdict is compared with the failover that follows it. */
import { expect, it } from "vitest";
import { assert, hostName, calendar } from "@trunkline/model";
import type { HostSpec } from "@trunkline/simulator";
import { markRestored } from "@trunkline/store";
import { NewerImageSearch } from "../definitions/newer-images.ts";
import type { Service } from "../index.ts";
import { withKnowledge } from "../knowledge/knowledge.ts";
import { never, phasesOf, web1 } from "./failover.fixture.ts";
import { LastSeenTracker } from "./last-seen-tracker.ts";
import { whyNotRestart } from "./start-elsewhere.ts";
import type { CurrentIntents } from "../state/current-intents.ts";

const h1 = hostName("h1");
const alarmsOf = async ({ alarms }: Service, kind: string) =>
  (await alarms.list(never)).filter((alarm) => alarm.kind === kind);
const added = (number: number, networks: readonly number[]): Partial<HostSpec> => ({
  migration: undefined,
  addresses: networks.map((network) => `10.${network}.0.${number}`),
});

it.each<[string, boolean, (number: number) => Partial<HostSpec>]>([
  ["IPMI and two networks", true, (number) => added(number, [1, 2])],
  ["a lease and two networks", true, (number) => ({ ...added(number, [1, 2]), power: [], lease: {} })],
  ["IPMI and one network", false, (number) => added(number, [1])],
])("for an isolated host with %s, both promise and restart are %s", async (_, isProtected, hostOf) => {
  await phasesOf(
    async ({ cluster, clock, service }) => {
      const { verdict } = await service.failover.checkedStatus();
      const bad = { state: "bad", summary: expect.stringContaining("migration.address") };
      expect(verdict).toMatchObject(isProtected ? { state: "good" } : bad);
      cluster.supply(h1).excuse = "isolated";
      cluster.host(h1).onResetRequest = () => () => cluster.turnOff(h1);
      cluster.cutManagement(h1, true);
      cluster.setLink(h1, "s1", false);
      await clock.sleep(600_000, never);
      expect(cluster.runningOn("web1").map((host) => host !== h1)).toEqual([isProtected]);
      expect(await alarmsOf(service, "host-silent")).toMatchObject([
        { severity: isProtected ? "warning" : "critical" },
      ]);
    },
    { hostOf },
  );
});

it.each([
  [["h1"], false],
  [["h1", "h3"], true],
])("with a rule for the hosts %j, both promise and restart are %s", async (allowed, isProtected) => {
  await phasesOf(async ({ cluster, clock, service }) => {
    const { warnings = [] } = await service.rules.add(
      { name: "licence", kind: "on", level: "must", vms: ["web1"], hosts: allowed.map(hostName) },
      "ann",
    );
    expect(service.failover.status().verdict?.state).toBe("not-checked");
    const { verdict, reserve } = await service.failover.checkedStatus();
    const plan = await service.hostPlans.failover(h1, never);
    for (const one of [verdict, plan.verdict]) expect(one?.state).toBe(isProtected ? "good" : "bad");
    expect(reserve?.verdict.state).toBe("good");
    for (const problems of [warnings, await alarmsOf(service, "vm-unprotected")])
      expect(problems).toHaveLength(Number(!isProtected));
    cluster.turnOff(h1);
    await clock.sleep(120_000, never);
    expect(cluster.runningOn("web1")).toEqual(allowed.slice(1));
  });
});

it.each([
  [100, false],
  [10_000, true],
])("%i ms after a change of a definition, both promise and restart are %s", async (afterMs, isProtected) => {
  await phasesOf(async ({ cluster, clock, service }) => {
    await service.failover.checkedStatus();
    cluster.host(h1).emit({ kind: "changed", vm: cluster.vm("web1").id });
    await clock.sleep(afterMs, never);
    expect(service.failover.status().verdict?.state).toBe(isProtected ? "good" : "not-checked");
    cluster.turnOff(h1);
    await clock.sleep(120_000, never);
    expect(cluster.runningOn("web1")).toHaveLength(Number(isProtected));
  });
});

it.each([
  [["h2", "h3"], []],
  [["h3"], ["h2"]],
])("if other VMs on %j have the VM's MAC address, both plan and restart choose %j", async (taken, targets) => {
  await phasesOf(
    async ({ cluster, clock, service }) => {
      for (const host of taken) {
        cluster.stopVm(`clone-${host}`);
        Object.assign(cluster.vm(`clone-${host}`), { nics: cluster.vm("web1").nics });
      }
      await clock.sleep(10_000, never);
      expect((await service.hostPlans.failover(h1, never)).restarts.map(({ target }) => target)).toEqual(targets);
      cluster.turnOff(h1);
      await clock.sleep(120_000, never);
      expect(cluster.runningOn("web1")).toEqual(targets);
    },
    { vms: [web1, ...taken.map((host) => ({ ...web1, name: `clone-${host}`, host }))] },
  );
});

it("VMs that stay together get no warning, and a stopped one breaks no rule from its failed host", async () => {
  await phasesOf(
    async ({ cluster, clock, service }) => {
      await service.rules.add(
        { name: "shop", kind: "together", level: "must", vms: ["web1", "cache"], hosts: [] },
        "ann",
      );
      expect((await service.hostPlans.failover(h1, never)).restarts).toMatchObject([
        { warnings: [] },
        { warnings: [] },
      ]);
      cluster.turnOff(h1);
      await clock.sleep(120_000, never);
      cluster.stopVm("cache");
      await clock.sleep(10_000, never);
      expect(await alarmsOf(service, "rule-broken")).toEqual([]);
    },
    { vms: [web1, { ...web1, name: "cache" }] },
  );
});

it("a full disk, and a controller that fails with its host, spoil the verdict", async () => {
  let why: string | undefined = "the disk is full";
  await phasesOf(
    async ({ service, world, cluster, clock, restartController }) => {
      expect(service.failover.status().verdict).toMatchObject({
        state: "bad",
        summary: expect.stringContaining("full"),
      });
      why = undefined;
      expect(service.failover.status().verdict?.state).toBe("good");
      const next = await restartController(() =>
        Object.assign(world, { ownMachine: { productUuid: cluster.vm("web1").id } }),
      );
      await clock.sleep(30_000, never);
      expect(await alarmsOf(next, "vm-unprotected")).toMatchObject([
        { why: expect.stringContaining("the controller runs in web1") },
      ]);
    },
    {
      storeProblem: () => (why === undefined ? undefined : { machine: "adm", why, since: "2026-01-01T00:00:00.000Z" }),
    },
  );
});

it.each([299_000, 300_000, 301_000])(
  "a power loss %i ms after the start does not end the trust in the power control",
  async (atMs) => {
    await phasesOf(async ({ cluster, clock }) => {
      await clock.sleep(atMs - clock.nowMs(), never);
      cluster.turnOff(h1);
      await clock.sleep(60_000, never);
      expect(cluster.runningOn("web1")).toHaveLength(1);
    });
  },
);

it.each([
  [0, false],
  [10_000, true],
])("%i ms after an external snapshot, the restart from its overlay is %s", async (afterMs, isRestarted) => {
  await phasesOf(async ({ cluster, clock, service }) => {
    cluster.snapshotDisk("web1", "/srv/san/web1.nightly");
    await clock.sleep(afterMs, never);
    cluster.turnOff(h1);
    await clock.sleep(120_000, never);
    expect(cluster.runningOn("web1")).toHaveLength(Number(isRestarted));
    const alarm = { why: expect.stringContaining("web1.nightly") };
    expect(await alarmsOf(service, "vm-not-restarted")).toMatchObject(isRestarted ? [] : [alarm]);
  });
});

it.each([true, false])(
  "after a power cut without a controller, an RBD disk with an overlay that its definition lacks (%s) holds the VM",
  async (hasOverlay) => {
    await phasesOf(
      async ({ cluster, clock, restartController }) => {
        const vm = cluster.vm("web1");
        const { disks } = vm;
        await restartController(async () => {
          if (hasOverlay) cluster.snapshotDisk("web1", "/srv/san/web1.nightly");
          cluster.turnOff(h1);
          cluster.host(h1).define(vm, disks);
          await clock.sleep(60_000, never);
          cluster.turnOn(h1);
        });
        await clock.sleep(300_000, never);
        expect(cluster.runningOn("web1")).toEqual(hasOverlay ? [] : ["h1"]);
      },
      { cephCluster: "a", vms: [{ ...web1, disks: [{ target: "vda", pool: "ceph" }] }] },
    );
  },
);

it.each([
  ["snapshotDisk", "ceph", "other", []],
  ["snapshotDisk", "san", "other", []],
  ["copyDisk", "san", "other", []],
  ["snapshotDisk", "san", "san", ["h1"]],
  ["copyDisk", "san", "san", ["h1"]],
] as const)(
  "after %s from %s to %s, a new image whose time is an hour behind leaves the VM running on %j",
  async (change, pool, newPool, hosts) => {
    await phasesOf(
      async ({ cluster, clock, restartController }) => {
        const vm = cluster.vm("web1");
        const { disks } = vm;
        const host = cluster.host(h1);
        const path = `/srv/${newPool}/new.qcow2`;
        if (change === "copyDisk") cluster.copyDisk("web1", path);
        await clock.sleep(10_000, never);
        await restartController(() => {
          if (change === "snapshotDisk") cluster.snapshotDisk("web1", path);
          cluster.turnOff(h1);
          host.define(vm, disks);
          const image = host.shared.storage.find(host.spec, path);
          assert(image !== undefined, "the new image exists");
          image.writtenMs = clock.nowMs() - 3_600_000;
          cluster.turnOn(h1);
        });
        await clock.sleep(300_000, never);
        expect(cluster.runningOn("web1")).toEqual(hosts);
      },
      {
        cephCluster: "a",
        hostOf: () => ({ pools: ["san", "other"] }),
        vms: [{ ...web1, disks: [{ target: "vda", pool }] }],
      },
    );
  },
);

it.each([[["the VM's saved memory is only on h1"]], [[]]])(
  "after the target of a broken migration is back, a VM that lacks %j starts only where it is complete",
  async (lacks) => {
    await phasesOf(async ({ cluster, store, world, service }) => {
      const { id: vm } = cluster.vm("web1");
      const kept = await store.definitions.find(vm);
      assert(kept !== undefined, "the definition is stored");
      await store.definitions.put([{ ...kept, lacks }]);
      const seen = new LastSeenTracker(store.definitions, calendar);
      await seen.load();
      const options = {
        world: withKnowledge(world),
        store,
        seen,
        guard: service.failover.guard,
        intents: { failures: new Map() } as unknown as CurrentIntents,
        snapshot: () => service.cluster.own(),
      };
      const whyNotOn = async (target: string): Promise<string | null> =>
        await whyNotRestart(
          options,
          { vm, from: hostName("h2"), target: hostName(target) },
          new NewerImageSearch(world),
          never,
        );
      expect([await whyNotOn("h1"), await whyNotOn("h3")]).toEqual([null, lacks[0] ?? null]);
    });
  },
);

it("a host that has lost the last change of a definition does not start the VM from the older image", async () => {
  await phasesOf(async ({ cluster, clock, restartController }) => {
    const vm = cluster.vm("web1");
    const { disks } = vm;
    cluster.copyDisk("web1", "/srv/san/copy.qcow2");
    await clock.sleep(10_000, never);
    const service = await restartController(() => {
      cluster.turnOff(h1);
      cluster.host(h1).define(vm, disks);
      cluster.turnOn(h1);
    });
    await clock.sleep(60_000, never);
    expect(await alarmsOf(service, "vm-not-restarted")).toMatchObject([
      { why: expect.stringContaining("last used /srv/san/copy.qcow2") },
    ]);
  });
});

it("a definition with another disk that appeared unobserved holds the restart, and is not replaced", async () => {
  await phasesOf(async ({ cluster, clock, restartController }) => {
    const service = await restartController(async () => {
      cluster.copyDisk("web1", "/srv/san/copy.qcow2");
      cluster.host("h3").define(cluster.vm("web1"));
      await clock.sleep(10_000, never);
      cluster.turnOff(h1);
    });
    await clock.sleep(120_000, never);
    expect(await alarmsOf(service, "vm-not-restarted")).toMatchObject([
      { why: expect.stringContaining("h3 has a definition") },
    ]);
    expect(await alarmsOf(service, "host-silent")).toMatchObject([{ severity: "critical" }]);
  });
});

it("after a restore, a VM that no longer runs waits for a person", async () => {
  await phasesOf(async ({ cluster, clock, store, restartController }) => {
    const service = await restartController(async () => {
      cluster.stopVm("web1");
      await markRestored(store, clock.timestamp());
    });
    await clock.sleep(60_000, never);
    expect([cluster.runningOn("web1"), await alarmsOf(service, "vm-not-restarted")]).toMatchObject([[], [{}]]);
    await service.failover.retry(["web1"], {}, "ann");
    await clock.sleep(30_000, never);
    expect(cluster.runningOn("web1")).toEqual([h1]);
  });
});

it("a mount that the other hosts lose and regain changes the promise within five minutes", async () => {
  await phasesOf(async ({ cluster, clock, service }) => {
    const stateWith = async (pools: readonly string[]) => {
      for (const host of ["h2", "h3"]) Object.assign(cluster.host(host).spec, { pools });
      await clock.sleep(300_000, never);
      return service.failover.status().verdict?.state;
    };
    expect([await stateWith(["san"]), await stateWith([]), await stateWith(["san"]), await stateWith([])]).toEqual([
      "good",
      "bad",
      "good",
      "bad",
    ]);
    cluster.turnOff(h1);
    await clock.sleep(120_000, never);
    expect(cluster.runningOn("web1")).toEqual([]);
  });
});
