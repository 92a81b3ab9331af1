import { oneSwitch } from "@trunkline/simulator";
import type { ClusterSpec, VmSpec } from "@trunkline/simulator";
import { describe, expect, it } from "vitest";
import { crashRuns } from "./crash-runs.ts";
import { diskRun } from "./disk-run.ts";
import type { DiskRunChanges } from "./disk-run.ts";
import { callsOfDisks } from "./disk-scenario.ts";
import type { DiskFault } from "./disk-scenario.ts";
import type { KillPoint } from "./kill-points.ts";

const timeoutMs = 120_000;
const vm1: VmSpec = { name: "vm1", host: "h1", memoryMiB: 512, persistent: true };
const clusterOf = (...vms: readonly VmSpec[]): ClusterSpec => ({
  hosts: ["h1", "h2"].map((name) => ({ name, memoryMiB: 8_192, cpuThreads: 8, pools: ["san", "fast"] })),
  ...oneSwitch(["h1", "h2"], 1e9),
  vms,
});
const move = { vm: "vm1", disk: "vda", to: "fast", afterMs: 100, pause: true } as const;
const quiet = {
  spec: clusterOf(vm1),
  moves: [move],
  migrations: [],
  faults: [],
  autostarted: [],
  removesLeftovers: false,
  killPoints: [],
  startHangsMs: undefined,
} as const;
const powerFails: DiskFault = {
  kind: "power",
  vm: "vm1",
  forMs: 20_000,
  at: { call: "switch-disk", when: "after" },
  lagMs: 0,
};
const lawsOf = async (changes: DiskRunChanges): Promise<readonly string[]> =>
  [...new Set((await diskRun(1, { ...quiet, ...changes })).violations.map(({ law }) => law))].toSorted();

describe("runs in which controllers and hosts fail while disks move", () => {
  it(
    "violate no invariant",
    async () => {
      const { violations, metrics } = await crashRuns(46, 15, "disk-anywhere");
      expect(violations).toEqual([]);
      for (const outcome of ["completed", "failed", "cancelled", "refused"])
        expect(metrics.outcomes[`disk ${outcome}`]).toBeGreaterThan(0);
      expect(metrics.outcomes["leftover removed"]).toBeGreaterThan(0);
    },
    timeoutMs,
  );

  it(
    "violate no invariant if the controller is killed at any record, or before or after any call",
    async () => {
      const records = Array.from({ length: 10 }, (_, at): KillPoint => ({ kind: "record", number: at + 1 }));
      const calls = callsOfDisks.flatMap((name) =>
        (["before", "after"] as const).map((when): KillPoint => ({ kind: "call", name, when, number: 1 })),
      );
      const hits = new Set<string>();
      for (const killPoint of [...records, ...calls]) {
        const run = await diskRun(1, { ...quiet, killPoints: [killPoint] });
        expect([killPoint, run.violations]).toEqual([killPoint, []]);
        // A copy that was not ordered yet does not begin again.
        const mayFail = run.hits.some((hit) => /preparing|create-volume|before start-disk-copy/.test(hit));
        const outcomes = mayFail ? ["disk completed", "disk failed"] : ["disk completed"];
        expect([killPoint, outcomes]).toEqual([killPoint, expect.arrayContaining(Object.keys(run.outcomes))]);
        for (const hit of run.hits) hits.add(hit);
      }
      for (const phase of ["queued", "preparing", "copying", "switching", "proving", "completed"])
        expect(hits).toContain(`record ${phase}`);
      for (const call of ["create-volume", "start-disk-copy", "suspend", "switch-disk", "resume"])
        for (const when of ["before", "after"]) expect(hits).toContain(`${when} ${call}`);
    },
    timeoutMs,
  );

  it(
    "start a stopped VM only from its newest image, wherever the controller is killed and the power fails",
    async () => {
      const spec = clusterOf({ ...vm1, isStopped: true });
      const at = { call: "store-disk", when: "after" } as const;
      const started: DiskFault = { kind: "started", vm: "vm1", forMs: 0, at, lagMs: 0 };
      const faults = [
        [started],
        [{ ...started, at: { ...at, when: "before" } }],
        [started, { ...powerFails, at, lagMs: 5 }],
      ] as const;
      for (let number = 2; number <= 7; number += 1)
        for (const [kind, some] of faults.entries()) {
          const killPoints = [{ kind: "record", number }] as const;
          expect([number, kind, await lawsOf({ spec, faults: some, killPoints, autostarted: ["vm1"] })]).toEqual([
            number,
            kind,
            [],
          ]);
        }
    },
    timeoutMs,
  );

  it("move disks into and out of an RBD pool, and delete the old images", async () => {
    const { hosts, ...rest } = quiet.spec;
    const spec = { ...rest, hosts: hosts.map((host) => ({ ...host, cephCluster: "a" })) };
    const moves = [
      { ...move, to: "ceph" },
      { ...move, afterMs: 30_000 },
    ];
    const { violations, outcomes } = await diskRun(1, { ...quiet, spec, moves, removesLeftovers: true });
    expect([violations, outcomes]).toMatchObject([
      [],
      { "disk completed with an RBD image": 2, "leftover removed": 2 },
    ]);
  });

  it("end although the guest writes as fast as its disk is copied, wherever the controller is killed", async () => {
    const spec = clusterOf({ ...vm1, disks: [{ target: "vda", isBusy: true }] });
    const run = await diskRun(1, { ...quiet, spec });
    expect([run.violations, run.outcomes]).toEqual([[], { "disk completed": 1 }]);
    for (let number = 5; number <= 8; number += 1)
      expect([number, await lawsOf({ spec, killPoints: [{ kind: "record", number }] })]).toEqual([number, []]);
  });

  it("keep the checkpoints of a VM that is started while another host has more room", async () => {
    const spec = clusterOf({ ...vm1, checkpoints: 1 }, { ...vm1, name: "vm2", memoryMiB: 6_000 });
    const dies: DiskFault = { kind: "emulator", vm: "vm1", forMs: 0, at: { ms: 1_000 }, lagMs: 0 };
    expect(await lawsOf({ spec, faults: [dies] })).toEqual([]);
  });

  it("list the old image if a person moves the disk again during the switch", async () => {
    const at = { call: "switch-disk", when: "after" } as const;
    const byHand: DiskFault = { kind: "switched", vm: "vm1", forMs: 0, at, lagMs: 0 };
    expect(await lawsOf({ faults: [byHand] })).toEqual([]);
  });

  it("store the new definition before the guest continues, also after a restart of the controller", async () => {
    const at = { call: "resume", when: "before" } as const;
    const killPoints: KillPoint[] = [{ kind: "call", name: "switch-disk", when: "after", number: 1 }];
    // The next controller starts after a random time, and only soon after the switch the definition is not stored yet.
    for (let seed = 1; seed <= 3; seed += 1) {
      const run = await diskRun(seed, { ...quiet, killPoints, faults: [{ ...powerFails, at }] });
      expect([seed, run.violations, run.outcomes]).toEqual([seed, [], { "disk completed": 1 }]);
    }
  });

  it("do not block other VMs if a person must choose an image", async () => {
    const spec = clusterOf(vm1, { ...vm1, name: "vm2" });
    const moves = [
      { ...move, pause: false },
      { ...move, vm: "vm2", afterMs: 300 },
    ];
    const run = await diskRun(1, { ...quiet, spec, moves, faults: [powerFails] });
    expect(run.violations).toEqual([]);
    expect(run.outcomes).toMatchObject({ "disk unsettled": 1 });
  });

  it("detect a VM that starts from its old image, which the pause of the guest prevents", async () => {
    const changes = { faults: [powerFails], autostarted: ["vm1"] };
    expect(await lawsOf(changes)).toEqual([]);
    expect(await lawsOf({ ...changes, moves: [{ ...move, pause: false }] })).toContain("stale-disk");
  });

  it("detect VMs that write to different images of a shared disk, which disk moves refuse to cause", async () => {
    const disk = { target: "vda", isShareable: true, sharedWith: "vm1" };
    const spec = clusterOf({ ...vm1, disks: [disk] }, { ...vm1, name: "vm2", disks: [disk] });
    expect(await lawsOf({ spec })).toEqual([]);
    const byHand: DiskFault = { kind: "switched", vm: "vm1", forMs: 0, at: { ms: 5_000 }, lagMs: 0 };
    expect(await lawsOf({ spec, faults: [byHand] })).toEqual(["split-disk"]);
  });

  it("detect images that are removed while a VM uses them, and images that nobody lists", async () => {
    const removed: DiskFault = { kind: "removed", vm: "vm1", forMs: 0, at: { ms: 20_000 }, lagMs: 0 };
    expect(await lawsOf({ faults: [removed] })).toContain("removed-in-use");
    expect(await lawsOf({ forgetsLeftovers: true })).toEqual(["left-over"]);
  });

  it.each([
    ["snapshots", { snapshots: 2 }],
    ["checkpoints", { checkpoints: 2 }],
  ])("detect %s that a disk move or a migration loses", async (kind, described) => {
    const spec = clusterOf({ ...vm1, ...described });
    const toRaw = { ...move, format: "raw" } as const;
    expect(await lawsOf({ spec, moves: [toRaw] })).toEqual([]);
    expect(await lawsOf({ spec, moves: [{ ...toRaw, accept: [`disk-${kind}`] }] })).toEqual(["lost-description"]);
    const migrated = { spec, moves: [], migrations: [{ vm: "vm1", target: "h2", afterMs: 100 }] };
    expect(await lawsOf(migrated)).toEqual([]);
    expect(await lawsOf({ ...migrated, forgetsDescriptions: true })).toEqual(["lost-description"]);
  });
});
