/** The real service puts hosts to sleep and wakes them in virtual time. */
import { describe, expect, it } from "vitest";
import { readConfig } from "@trunkline/config";
import { Service } from "@trunkline/controller";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import type { HostName, HostStandby } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import { crashRuns } from "./crash-runs.ts";
import { powerRun } from "./power-run.ts";
import type { KillPoint } from "./kill-points.ts";
import { busyThreads, quietThreads, paths } from "./power-scenario.ts";

/** A seed in which hosts sleep and wake again. */
const nightAndMorning = 3;
/** A seed in which other machines depend on a host. */
const servingSeed = 2;
/** Timeout on a busy machine. Hours of virtual time need seconds of CPU time. */
const timeoutMs = 600_000;
const never = new AbortController().signal;
const names = ["h1", "h2", "h3", "h4"];

const spec: ClusterSpec = {
  hosts: names.map((name, at) => ({
    name,
    memoryMiB: 16_384,
    cpuThreads: 8,
    migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
    power: [paths.ipmi, paths.lan],
  })),
  ...oneSwitch(names, 1e9),
  vms: [1, 2, 3, 4, 5, 6, 7, 8].map((number) => ({
    name: `vm${number}`,
    host: names[number % 4] ?? "h1",
    memoryMiB: 1024,
    vcpus: 4,
    cpuDemand: quietThreads,
    dirtyRateBps: 10e6,
    workingSetMiB: 16,
    persistent: true,
  })),
};

interface Stage {
  readonly clock: VirtualClock;
  readonly cluster: SimulatedCluster;
  readonly service: Service;
  readonly world: World;
  readonly untilRest: (host: HostName) => Promise<HostStandby>;
}

async function withService(play: (scenario: Stage) => Promise<void>, hosts = spec.hosts): Promise<void> {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const cluster = new SimulatedCluster({ ...spec, hosts, seed: 1, clock });
  const { power } = readConfig();
  const { world } = cluster.connect("controller");
  const service = new Service({
    world,
    store,
    as: "service",
    observeIntervalMs: 20_000,
    maxMoves: 16,
    power: { ...power, automation: "automatic", sleepWindowMs: 600_000 },
    log: silentLog,
  });
  const untilRest = async (host: HostName): Promise<HostStandby> => {
    for (;;) {
      await clock.sleep(5_000, never);
      const standby = await service.hosts.standby(host);
      if (["awake", "lost"].includes(standby.phase) || (standby.phase === "asleep" && !standby.wakesNext))
        return standby;
    }
  };
  await clock.run(
    (async () => {
      await service.start();
      // Loads are calculated from two readings.
      await clock.sleep(60_000, never);
      await play({ clock, cluster, service, world, untilRest });
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
  expect(cluster.violations()).toEqual([]);
}

describe("hosts that sleep", () => {
  it(
    "sleep during low demand after a successful wake test, and wake when demand rises",
    async () => {
      await withService(async ({ clock, cluster, service, untilRest }) => {
        const phases = async (): Promise<readonly string[]> =>
          await Promise.all(names.map(async (name) => (await service.hosts.standby(hostName(name))).phase));
        await clock.sleep(900_000, never);
        expect(await phases()).toEqual(["awake", "awake", "awake", "awake"]);
        for (const name of names) {
          await service.hosts.changePower(hostName(name), "test-wake", "ann");
          expect(await untilRest(hostName(name))).toMatchObject({ phase: "awake", lastExit: { outcome: "succeeded" } });
        }
        await clock.sleep(1_800_000, never);
        expect((await phases()).toSorted()).toEqual(["asleep", "asleep", "awake", "awake"]);
        const { energy, plan } = await service.hosts.planPower(never);
        expect(energy.savedWh).toBeGreaterThan(20);
        for (const parts of [energy.savedByDay, energy.savedByHost])
          expect(parts?.reduce((sum, { savedWh }) => sum + savedWh, 0)).toBeCloseTo(energy.savedWh);
        const standbys = await Promise.all(names.map(async (name) => await service.hosts.standby(hostName(name))));
        expect(standbys.find(({ phase }) => phase === "asleep")?.asked?.reason).toMatch(/\w/);
        expect(plan.held.map(({ reason }) => reason.kind)).toEqual(["reserve", "reserve", "not-needed", "not-needed"]);
        for (const { name } of cluster.vms) cluster.setCpuDemand(name, busyThreads);
        await clock.sleep(900_000, never);
        expect(await phases()).toEqual(["awake", "awake", "awake", "awake"]);
      });
    },
    timeoutMs,
  );

  it(
    "are not put to sleep if the others have too little capacity",
    async () => {
      await withService(async ({ clock, cluster, service }) => {
        for (const { name } of cluster.vms) cluster.setCpuDemand(name, busyThreads);
        await clock.sleep(300_000, never);
        await expect(service.hosts.changePower(hostName("h1"), "standby", "ann")).rejects.toMatchObject({
          code: "power.needed",
          hint: expect.stringContaining("trunkline standby explain h1"),
        });
      });
    },
    timeoutMs,
  );

  it(
    "stay on while other machines are connected to an unknown service",
    async () => {
      const hosts = spec.hosts.map((host) => ({ ...host, usedPorts: [9_100, 7_000] }));
      await withService(async ({ service }) => {
        await expect(service.hosts.changePower(hostName("h1"), "standby", "ann")).rejects.toThrow(
          "depend on it for the service on TCP port 7000 (used by 192.0.2.9); add ports",
        );
      }, hosts);
    },
    timeoutMs,
  );

  it(
    "stay on if they serve others, unless an administrator forces it",
    async () => {
      const [first, ...others] = spec.hosts;
      const storing = first === undefined ? [] : [{ ...first, processes: ["ceph-osd"] }, ...others];
      await withService(async ({ service, untilRest }) => {
        const host = hostName("h1");
        await expect(service.hosts.changePower(host, "standby", "ann")).rejects.toMatchObject({
          code: "power.needed",
          message: expect.stringContaining("Ceph (ceph-osd)"),
        });
        const { plan } = await service.hosts.planPower(never);
        expect(plan.held.find((held) => held.host === host)?.reason.message).toContain("Ceph (ceph-osd)");
        await service.hosts.changePower(host, "standby", "ann", true);
        expect(await untilRest(host)).toMatchObject({ phase: "asleep", isForced: true });
      }, storing);
    },
    timeoutMs,
  );

  it(
    "are not used after both power controls failed to wake them, until they answer again",
    async () => {
      await withService(async ({ clock, cluster, service, world, untilRest }) => {
        const host = hostName("h1");
        cluster.supply("h1").wakeFaults.push("no-start");
        await service.hosts.changePower(host, "test-wake", "ann");
        expect(await untilRest(host)).toMatchObject({
          phase: "lost",
          lastExit: { outcome: "failed", method: "wake-on-lan" },
        });
        await expect(service.hosts.exitMaintenance(host, "ann")).rejects.toMatchObject({ code: "host.not-awake" });
        await expect(
          service.moves.request(
            { vm: "vm1", target: host, driver: "client", mode: "auto", handover: false, priority: 0 },
            "ann",
          ),
        ).rejects.toMatchObject({ code: "host.in-maintenance" });
        cluster.turnOn("h1");
        await clock.sleep(60_000, never);
        const { phase, lastExit } = await service.hosts.standby(host);
        expect([phase, lastExit?.outcome]).toEqual(["awake", "succeeded"]);
        const listed = async (): Promise<readonly string[]> =>
          (await service.hosts.planPower(never)).hosts.map((standby) => standby.host);
        expect(await listed()).toContain("h1");
        await world.detach(host);
        expect(await listed()).not.toContain("h1");
      });
    },
    timeoutMs,
  );
});

describe("runs in which controllers crash while hosts fall asleep and wake", () => {
  it(
    "violate no invariant",
    async () => {
      const { violations, metrics } = await crashRuns(1, 20, "sleep-anywhere");
      expect(violations).toEqual([]);
      for (const phase of ["asleep", "waking", "checking", "lost"]) expect(metrics.outcomes[phase]).toBeGreaterThan(0);
    },
    timeoutMs,
  );

  it.each([
    { hosts: "healthy hosts", hasHealthyHosts: true, lastPhases: ["checking", "awake"] },
    { hosts: "a host that does not wake", hasHealthyHosts: false, lastPhases: ["lost"] },
  ])(
    "violate no invariant if the controller crashes at any record, or before or after any power order, with $hosts",
    async ({ hasHealthyHosts, lastPhases }) => {
      const records = Array.from({ length: 12 }, (_, at): KillPoint => ({ kind: "record", number: at + 1 }));
      const calls = (["power-off", "power-on"] as const).flatMap((name) =>
        (["before", "after"] as const).map((when): KillPoint => ({ kind: "call", name, when, number: 1 })),
      );
      const hits = new Set<string>();
      for (const killPoint of [...records, ...calls]) {
        const run = await powerRun(nightAndMorning, { killPoint, hasHealthyHosts, failsToWake: !hasHealthyHosts });
        expect(run.violations).toEqual([]);
        for (const hit of run.hits) hits.add(hit);
      }
      for (const phase of ["emptying", "turning-off", "asleep", "waking", ...lastPhases])
        expect(hits).toContain(`record ${phase}`);
      for (const order of ["power-off", "power-on"])
        for (const when of ["before", "after"]) expect(hits).toContain(`${when} ${order}`);
    },
    timeoutMs,
  );

  it(
    "detect hosts that another person turns off",
    async () => {
      const { violations } = await powerRun(servingSeed, { isReckless: true });
      expect(new Set(violations.map(({ law }) => law))).toEqual(new Set(["vm-on-sleeper", "serves", "lost"]));
    },
    timeoutMs,
  );
});
