/** The real service works with a simulated cluster of Proxmox VE in virtual time. */
import { describe, expect, it } from "vitest";
import { Service } from "@trunkline/controller";
import type { Fabric } from "@trunkline/fabric";
import { hostName, moveId } from "@trunkline/model";
import type { Alarm, ManagedActions, MoveReport } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, SimulatedManager, VirtualClock, oneSwitch } from "@trunkline/simulator";
import type { ClusterSpec, ManagerSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import type { OpenStore } from "@trunkline/store";
import { crashRuns } from "./crash-runs.ts";
import { managerRun } from "./manager-run.ts";
import { fullSpec, managerFabric, managerSpec, newManager, worldWith } from "./manager-scenario.ts";

const timeoutMs = 600_000;
const never = new AbortController().signal;
const options = { driver: "client", mode: "auto", handover: true, priority: 0 } as const;
const [pve1, pve2, pve3] = [hostName("pve1"), hostName("pve2"), hostName("pve3")];

interface Scene {
  readonly clock: VirtualClock;
  readonly manager: SimulatedManager;
  readonly service: Service;
  readonly store: OpenStore;
  /** Titles of the alarms that were sent. */
  readonly sent: readonly string[];
  readonly alarms: () => Promise<readonly Alarm[]>;
  readonly ended: (id: string) => Promise<MoveReport>;
  readonly migrate: (vm: string, target: string, maxRateBps?: number) => Promise<MoveReport>;
}

interface Setup {
  readonly spec?: ManagerSpec;
  readonly allows?: ManagedActions;
  readonly fabric?: Fabric;
  readonly libvirt?: ClusterSpec;
  readonly sendsAlarms?: boolean;
}

async function withManager(setup: Setup, play: (scene: Scene) => Promise<void>): Promise<void> {
  const { allows = ["migrate"], fabric = managerFabric, libvirt = { hosts: [], vms: [] } } = setup;
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const manager = new SimulatedManager(setup.spec ?? managerSpec, clock);
  const world = worldWith(manager, new SimulatedCluster({ ...libvirt, fabric, seed: 1, clock }).connect("controller"));
  const sent: string[] = [];
  const send = async ({ raised }: { readonly raised: readonly Alarm[] }): Promise<void> =>
    void sent.push(...raised.map(({ title }) => title));
  const thresholds = { hostCpuRatio: 1, hostMemoryRatio: 1, storageRatio: 1 };
  const sending = { senders: [{ name: "mail", wants: "changes", send } as const], intervalMs: 60_000, holdMs: 60_000 };
  const fixed = { as: "service", observeIntervalMs: 20_000, maxMoves: 16, log: silentLog } as const;
  const service = new Service({
    ...fixed,
    world,
    store,
    alarms: setup.sendsAlarms === true ? { ...thresholds, ...sending } : undefined,
  });
  const ended = async (id: string): Promise<MoveReport> => {
    for (;;) {
      await clock.sleep(1_000, never);
      const { report } = await service.moves.find(moveId(id));
      if (report !== null && report.outcome !== "unsettled") return report;
    }
  };
  const migrate: Scene["migrate"] = async (vm, target, maxRateBps) =>
    await ended(
      (await service.moves.request({ ...options, vm, target: hostName(target), maxRateBps }, "ann")).request.id,
    );
  const alarms = async (): Promise<readonly Alarm[]> => await service.alarms.list(never);
  await clock.run(
    (async () => {
      await service.start();
      await service.managers.add({ ...newManager, allows }, "ann", never);
      await play({ clock, manager, service, store, sent, alarms, ended, migrate });
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
}

const withLinks = (change: Partial<Fabric["links"][number]>): Fabric => ({
  ...managerFabric,
  links: managerFabric.links.map((link) => ({ ...link, ...change })),
});

describe("a manager that is read only", { timeout: timeoutMs }, () => {
  it("gives checks without unknown results, and refuses every change with a reason", async () => {
    await withManager({ allows: [] }, async ({ service, manager }) => {
      const good = await service.moves.preview({ ...options, vm: "db", target: pve2 }, never);
      expect(good.checks.filter(({ severity }) => severity !== "pass")).toEqual([]);
      const bad = await service.moves.preview({ ...options, vm: "db", target: pve3 }, never);
      expect(bad.checks.filter(({ severity }) => severity === "block")).toMatchObject([
        { rule: "vlan-trunked", subject: "sw1/pve3" },
      ]);
      expect((await service.moves.preview({ ...options, vm: "db" }, never)).target).toBe("pve2");
      const plan = await service.hosts.previewEvacuation(pve1, never);
      expect([plan.waves.flat().length, plan.network]).toEqual([3, []]);
      const { id } = manager.vm("db");
      const moves = [{ vm: "db", target: pve2, after: [] }];
      const codeOf = async (request: Promise<unknown>): Promise<unknown> =>
        await request.then(
          () => "accepted",
          (error: unknown) => (error instanceof Error && "code" in error ? error.code : error),
        );
      const migrations = [
        service.moves.request({ ...options, vm: "db", target: pve2 }, "ann"),
        service.batches.request({ moves, onFailure: "stop", options }, "ann", never),
        service.hosts.enterMaintenance(pve1, "ann"),
      ];
      expect(await Promise.all(migrations.map(codeOf))).toEqual(migrations.map(() => "manager.read-only"));
      const others = [
        service.vms.power(id, { action: "power-off" }, "ann", never),
        service.vms.openConsole(id, "vnc", never),
        service.hosts.changePower(pve3, "standby", "ann"),
        service.hosts.updates(pve3, never),
        service.hosts.remove(pve3, "ann"),
        service.failover.confirmOff(pve3, "ann", true, never),
        service.hostPlans.failover(pve1, never),
        service.failover.changeLease(pve1, { action: "undo", dryRun: false }, "ann", never),
        service.diskMoves.request({ vm: "db", disk: "scsi0", to: "fast", pause: false, priority: 0 }, "ann", never),
        service.moves.preview({ ...options, vm: "db", target: pve2, mode: "postcopy" }, never),
      ];
      expect(await Promise.all(others.map(codeOf))).toEqual(others.map(() => "host.managed"));
      expect(manager.tasks).toEqual([]);
    });
  });

  it("gives advice, but never moves a VM to libvirt hosts or to a host that lacks its VLAN", async () => {
    const libvirt = {
      hosts: [{ name: "kvm1", memoryMiB: 65_536, cpuThreads: 64 }],
      ...oneSwitch([], 1e9),
      switches: [],
      vms: [],
    };
    await withManager({ allows: [], libvirt }, async ({ service, manager, clock }) => {
      for (const name of ["web", "db", "mail"]) Object.assign(manager.vm(name), { vcpus: 4, cpuUsedRatio: 0.9 });
      await clock.sleep(600_000, never);
      const { moves } = await service.balance.plan({ threshold: 5, maxMoves: 5 }, never);
      expect(moves.length).toBeGreaterThan(0);
      expect(moves.filter(({ name, target }) => target === "kvm1" || (name === "db" && target === pve3))).toEqual([]);
      await expect(
        service.moves.preview({ ...options, vm: "db", target: hostName("kvm1") }, never),
      ).rejects.toMatchObject({
        code: "host.managed",
      });
      expect(manager.tasks).toEqual([]);
    });
  });

  it("warns before a foreign migration, and sends an alarm within a minute after it", async () => {
    await withManager({ allows: [], sendsAlarms: true }, async ({ clock, manager, sent, alarms }) => {
      expect(await alarms()).toMatchObject([{ kind: "vm-at-risk", title: "db would be cut off on pve3" }]);
      manager.migrate("db", "pve3");
      await clock.sleep(60_000, never);
      expect(sent).toContain("db is cut off from its network on pve3 since its migration from pve1");
      manager.migrate("db", "pve2");
      await clock.sleep(60_000, never);
      expect((await alarms()).map(({ kind }) => kind)).toEqual(["vm-at-risk"]);
    });
  });

  it("raises an alarm when a migration creates a trombone", async () => {
    const trunk = { kind: "trunk", trunks: "all" } as const;
    const siteOf = (host: string): string => (host === "pve3" ? "west" : "east");
    const fabric: Fabric = {
      ...managerFabric,
      sites: [{ name: "east" }, { name: "west" }],
      segments: [10, 20].map((vlan) => ({ name: `v${vlan}`, vlan, subnets: [`10.0.${vlan}.0/24`] })),
      devices: [
        ...managerSpec.hosts.map((name) => ({ name, kind: "host", site: siteOf(name), ports: [] }) as const),
        ...["east", "west"].map((site) => ({
          name: site,
          kind: "switch" as const,
          site,
          ports: [...managerSpec.hosts, "dci"].map((name) => ({ name, vlans: trunk })),
        })),
      ],
      links: [
        ...managerSpec.hosts.map((name) => ({
          a: { device: name, port: "eno1" },
          b: { device: siteOf(name), port: name },
        })),
        { a: { device: "east", port: "dci" }, b: { device: "west", port: "dci" }, kind: "dci", latencyUs: 4_000 },
      ],
      gateways: [{ name: "gw", segment: "v10", kind: "static", address: "10.0.10.1", members: [{ device: "east" }] }],
    };
    await withManager({ allows: [], fabric }, async ({ clock, manager, alarms }) => {
      const trombones = async (): Promise<readonly Alarm[]> =>
        (await alarms()).filter(({ kind }) => kind === "trombone");
      manager.migrate("web", "pve2");
      await clock.sleep(30_000, never);
      expect(await trombones()).toEqual([]);
      manager.migrate("web", "pve3");
      await clock.sleep(30_000, never);
      expect(await trombones()).toMatchObject([{ vm: manager.vm("web").id, host: "pve3" }]);
      manager.migrate("web", "pve1");
      await clock.sleep(30_000, never);
      expect(await trombones()).toEqual([]);
    });
  });

  it("does not look healthy while the switch ports are unknown", async () => {
    await withManager({ fabric: { ...managerFabric, links: [] } }, async ({ alarms }) => {
      expect(await alarms()).toMatchObject([{ title: "could not check the network of 4 VMs in the cluster pve" }]);
    });
  });

  it("keeps hosts and VMs as old data while it is silent", async () => {
    await withManager({}, async ({ clock, manager, service, alarms, migrate }) => {
      manager.isSilent = true;
      await clock.sleep(60_000, never);
      const { hosts, vms } = service.cluster.snapshot();
      expect(hosts.map(({ reach, manager: owner }) => [reach.kind, owner?.silentSince !== undefined])).toEqual(
        hosts.map(() => ["up", true]),
      );
      expect(vms.map(({ isLastSeen }) => isLastSeen)).toEqual([true, true, true, true]);
      expect((await alarms()).map(({ kind }) => kind)).toEqual(["manager-silent", "vm-at-risk"]);
      expect(await migrate("web", "pve2")).toMatchObject({ outcome: "refused", runsOn: null });
      await service.hosts.enterMaintenance(pve3, "ann");
      await clock.sleep(30_000, never);
      expect((await service.hosts.evacuation(pve3))?.state).toBe("running");
    });
  });
});

describe("migrations with Proxmox VE", { timeout: timeoutMs }, () => {
  it("end as the VM's location says, whatever the task says", async () => {
    await withManager({}, async ({ clock, manager, service, migrate, ended, alarms }) => {
      expect(await migrate("web", "pve2", 1e8)).toMatchObject({
        outcome: "completed",
        runsOn: "pve2",
        measured: { downtimeMs: 31 },
      });
      expect(manager.tasks.at(-1)?.rateBps).toBe(1e8);
      const { request } = await service.moves.request({ ...options, vm: "web", target: pve1 }, "ann");
      await clock.sleep(7_200, never);
      await service.moves.cancel(request.id, "ann");
      expect(await ended(request.id)).toMatchObject({ outcome: "completed", runsOn: "pve1" });
      expect(manager.tasks.at(-1)?.error).toBe("unexpected status");
      manager.faults.set("mail", "ha-idle");
      expect(await migrate("mail", "pve2")).toMatchObject({ outcome: "failed", runsOn: "pve1" });
      manager.faults.set("web", "killed");
      expect((await migrate("web", "pve2")).failure?.message).toContain("qm unlock 100");
      await clock.sleep(60_000, never);
      expect((await alarms()).map(({ kind }) => kind)).toContain("vm-locked");
      expect(manager.vm("web").lock).toBe("migrate");
    });
  });

  it("respect the manager's rules and maintenance mode", async () => {
    await withManager({}, async ({ manager, service, migrate }) => {
      const vms = [manager.vm("mail").id];
      manager.rules = [{ name: "home", kind: "on", level: "must", vms, hosts: [pve1], isEnabled: true }];
      manager.inMaintenance.add("pve3");
      const blocks = async (vm: string, target: string): Promise<readonly string[]> =>
        (await migrate(vm, target)).checks.filter(({ severity }) => severity === "block").map(({ rule }) => rule);
      expect(await blocks("mail", "pve2")).toEqual(["placement-rules"]);
      expect(await blocks("web", "pve3")).toEqual(["target-maintenance"]);
      expect((await service.rules.list(never)).map(({ rule }) => rule.name)).toEqual(["pve.home"]);
      await expect(service.rules.remove("pve.home", "ann")).rejects.toMatchObject({ code: "host.managed" });
    });
  });

  it.each([
    ["a foreign migration", "wiki", "web"],
    ["a migration of the HA manager", "web", "mail"],
  ])("share no limited link with %s", async (_, first, second) => {
    const fabric = withLinks({ moveBudget: { moves: 4, rateBps: 1e9 } });
    await withManager({ fabric }, async ({ clock, manager, service, ended }) => {
      await clock.sleep(20_000, never);
      if (first === "wiki") manager.migrate(first, "pve3");
      else await service.moves.request({ ...options, vm: first, target: pve3 }, "ann");
      await service.cluster.refresh(never);
      const { request, waitsFor } = await service.moves.request({ ...options, vm: second, target: pve3 }, "ann");
      expect(waitsFor.map(({ kind }) => kind)).toContain("link");
      expect((await ended(request.id)).outcome).toBe("completed");
    });
  });

  it("evacuate a node, and avoid the node that lacks a VLAN", async () => {
    await withManager({}, async ({ clock, manager, service }) => {
      await service.hosts.enterMaintenance(pve1, "ann");
      await clock.sleep(120_000, never);
      expect(service.cluster.snapshot().hosts.find(({ name }) => name === pve1)?.maintenance).toBe("in");
      expect(manager.vm("db").host).toBe("pve2");
      expect(await service.hosts.exitMaintenance(pve1, "ann")).toMatchObject({ maintenance: "no" });
      await service.managers.remove("pve", "ann");
      expect(service.cluster.snapshot().hosts).toEqual([]);
    });
  });
});

const recordsOf = async (service: Service): Promise<readonly string[]> =>
  (await service.moves.page({ limit: 50 }))
    .map(({ report }) => `${report?.vm} ${report?.source} ${report?.target} ${report?.outcome}`)
    .toSorted();

const blocksOf = ({ checks }: Pick<MoveReport, "checks">): readonly string[] =>
  checks.filter(({ severity }) => severity === "block").map(({ rule }) => rule);

describe("HA groups, local disks and foreign migrations", { timeout: timeoutMs }, () => {
  const spec = fullSpec;

  it.each(["migration", "batch", "evacuation"])(
    "%s: an HA pair moves with one request, and both are recorded",
    async (kind) => {
      await withManager({ spec }, async ({ clock, manager, service }) => {
        const moves = ["shop", "stock"].map((vm) => ({ vm, target: pve2, after: [] }));
        if (kind === "migration") await service.moves.request({ ...options, vm: "shop" }, "ann");
        else if (kind === "batch") await service.batches.request({ moves, onFailure: "stop", options }, "ann", never);
        else await service.hosts.enterMaintenance(pve1, "ann");
        await clock.sleep(180_000, never);
        expect((await recordsOf(service)).filter((line) => line.startsWith("s"))).toEqual([
          "shop pve1 pve2 completed",
          "stock pve1 pve2 completed",
        ]);
        expect(manager.ownTasks.filter(({ vm }) => manager.vm(vm).name.startsWith("s"))).toHaveLength(1);
      });
    },
  );

  it("names a partner that does not follow, and restarts no container", async () => {
    await withManager({ spec }, async ({ manager, migrate }) => {
      manager.faults.set("stock", "fails");
      const { outcome, evidence } = await migrate("shop", "pve2");
      expect([outcome, evidence.find(({ rule }) => rule === "manager-group")?.message]).toEqual([
        "completed",
        "stock has not followed, and is on pve1",
      ]);
      Object.assign(manager.vm("stock"), { isContainer: true, host: pve2 });
      expect(blocksOf(await migrate("shop", "pve1"))).toEqual(["manager-group"]);
    });
  });

  it("copies disks on request or to a replica, and counts the room of copies that start together", async () => {
    await withManager({ spec }, async ({ service, migrate, ended }) => {
      expect(blocksOf(await migrate("files", "pve3"))).toEqual(["disk-reachable"]);
      expect(await migrate("git", "pve1")).toMatchObject({ outcome: "completed", predicted: { bytes: 2 ** 29 } });
      const copy = async (vm: string): Promise<MoveReport> =>
        await ended(
          (await service.moves.request({ ...options, vm, target: pve3, copyStorage: "full" }, "ann")).request.id,
        );
      const [files, logs] = await Promise.all([copy("files"), copy("logs")]);
      expect(files).toMatchObject({ outcome: "completed", predicted: { bytes: 8.5 * 2 ** 30 } });
      expect(blocksOf(logs)).toEqual(["disk-room"]);
    });
  });

  it("evacuates a node with local disks", async () => {
    await withManager({ spec }, async ({ clock, manager, service }) => {
      const { waves } = await service.hosts.previewEvacuation(pve2, never);
      expect(waves.flat().find(({ name }) => name === "files")?.copiedDiskBytes).toBe(8 * 2 ** 30);
      await service.hosts.enterMaintenance(pve2, "ann");
      await clock.sleep(180_000, never);
      expect([(await service.hosts.evacuation(pve2))?.state, manager.vm("git").host]).toEqual(["done", "pve1"]);
    });
  });

  it("says where a VM runs after its deadline, and finds it by its VMID", async () => {
    await withManager({}, async ({ service, ended }) => {
      const { request } = await service.moves.request(
        { ...options, vm: "100", target: pve2, deadlineMs: 3_000 },
        "ann",
      );
      expect(await ended(request.id)).toMatchObject({
        vm: "web",
        outcome: "cancelled",
        runsOn: "pve1",
        failure: { code: "move.deadline" },
      });
    });
  });

  it("records a foreign migration but no restart, and raises one alarm for a VM that is cut off", async () => {
    await withManager({}, async ({ clock, manager, service, store, alarms }) => {
      manager.migrate("db", "pve3", "bob@pve");
      manager.vm("mail").host = pve2;
      await clock.sleep(60_000, never);
      expect(await recordsOf(service)).toEqual(["db pve1 pve3 completed"]);
      expect((await store.intents.findPlacements(manager.vm("db").id))?.places[0]).toMatchObject({
        cause: "migration",
        by: "bob@pve",
      });
      expect((await alarms()).filter(({ severity }) => severity === "critical").map(({ id }) => id)).toEqual([
        `vm-cut-off:${manager.vm("db").id}`,
      ]);
    });
  });

  it("raises an alarm for a NIC that a migration has disconnected, but not for a new VM", async () => {
    await withManager({}, async ({ clock, manager, alarms }) => {
      for (const vm of [manager.vm("web"), manager.vm("wiki")])
        Object.assign(vm, { host: pve2, nics: vm.nics.map((nic) => ({ ...nic, isConnected: false })) });
      Object.assign(manager.vm("db"), { host: pve3, power: "other" });
      await clock.sleep(60_000, never);
      expect((await alarms()).filter(({ severity }) => severity === "critical").map(({ title }) => title)).toEqual([
        "web is cut off from its network on pve2 since its migration from pve1",
      ]);
      manager.vm("db").wasRunning = true;
      await clock.sleep(20_000, never);
      expect((await alarms()).filter(({ kind }) => kind === "vm-cut-off")).toHaveLength(2);
    });
  });
});

describe("runs in which controllers crash while Proxmox VE migrates", { timeout: timeoutMs }, () => {
  it("violate no invariant", async () => {
    const { violations, metrics } = await crashRuns(1, 20, "manager-anywhere");
    expect(violations).toEqual([]);
    expect(Object.keys(metrics.outcomes).toSorted()).toEqual(["cancelled", "completed", "failed", "refused"]);
    expect(Object.keys(metrics.hits)).toEqual(expect.arrayContaining(["record preparing", "after manager-start"]));
  });

  it("detect a second start", async () => {
    const runs = await Promise.all([1, 2, 3].map(async (seed) => await managerRun(seed, { repeatsStarts: true })));
    expect(runs.flatMap(({ violations }) => violations.map(({ law }) => law))).toContain("started-twice");
  });
});
