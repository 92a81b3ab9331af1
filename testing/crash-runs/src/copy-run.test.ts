import { oneSwitch } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import { describe, expect, it } from "vitest";
import { crashRuns } from "./crash-runs.ts";
import { diskRun } from "./disk-run.ts";
import type { DiskRunChanges } from "./disk-run.ts";
import type { DiskFault } from "./disk-scenario.ts";

const hosts = ["h1", "h2"];
const disks = ["vda", "vdb"].map((target) => ({ target, pool: "own", capacityMiB: 2_048, heldMiB: 1_024 }));
const spec: ClusterSpec = {
  hosts: hosts.map((name, at) => ({
    name,
    memoryMiB: 8_192,
    cpuThreads: 8,
    localPools: ["own"],
    migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
  })),
  ...oneSwitch(hosts, 1e9),
  vms: [{ name: "vm1", host: "h1", memoryMiB: 512, persistent: true, isStopped: true, disks }],
};
const away = { vm: "vm1", target: "h2", afterMs: 100, copyStorage: "full", allowOffline: true } as const;
const quiet: DiskRunChanges = {
  spec,
  moves: [],
  migrations: [away],
  faults: [],
  autostarted: [],
  removesLeftovers: true,
  killPoints: [],
  startsAfterMs: 60_000,
  startHangsMs: undefined,
};

describe("a stopped VM with two local disks", () => {
  it("moves, and its old images can be deleted", async () => {
    const { violations, outcomes } = await diskRun(1, quiet);
    expect([violations, outcomes]).toEqual([[], { "copy completed of a stopped VM": 1, "leftover removed": 2 }]);
  });

  it("leaves no unlisted copy if the controller is killed while it cleans up after a failed move", async () => {
    const killPoints = [
      { kind: "time", afterMs: 2_000 },
      { kind: "call", name: "remove-volume", when: "before", number: 1 },
    ] as const;
    const { violations, hits, outcomes } = await diskRun(1, { ...quiet, killPoints });
    expect([violations, outcomes]).toEqual([[], { "copy failed of a stopped VM": 1 }]);
    expect(hits).toContain("before remove-volume");
  });

  it.each(["visited", "written"] as const)(
    "keeps its data if it is %s at any time of its move",
    async (kind) => {
      const seen: string[] = [];
      for (let ms = 0; ms <= 21_000; ms += 3_000) {
        const fault: DiskFault = { kind, vm: "vm1", forMs: 500, at: { ms }, lagMs: 0 };
        const { violations, outcomes } = await diskRun(1, { ...quiet, faults: [fault] });
        expect([ms, violations]).toEqual([ms, []]);
        seen.push(...Object.keys(outcomes));
      }
      expect(seen).toEqual(expect.arrayContaining([`${kind} done`, `${kind} refused`]));
    },
    120_000,
  );
});

describe.each([
  ["stopped", true, " of a stopped VM"],
  ["running", false, ""],
])("a %s VM", (_, isStopped, kind) => {
  const cluster = { ...spec, vms: spec.vms.map((vm) => ({ ...vm, isStopped })) };
  const back = { ...away, target: "h1", afterMs: 40_000 };

  it("returns into the place of its own unchanged files, wherever the controller is killed", async () => {
    const trip = { ...quiet, spec: cluster, migrations: [away, back], removesLeftovers: false, startsAfterMs: 90_000 };
    const { violations, outcomes } = await diskRun(1, trip);
    expect([violations, outcomes]).toEqual([[], { [`copy completed${kind}`]: 2 }]);
    for (const when of ["before", "after"] as const) {
      const killPoints = [{ kind: "call", name: "remove-volume", when, number: 1 }] as const;
      const run = await diskRun(1, { ...trip, killPoints });
      expect([run.hits, run.violations]).toEqual([[`${when} remove-volume`], []]);
    }
  }, 120_000);

  it("stays if a backup fills the pool of the target during the copy", async () => {
    const slow = { ...away, maxRateBps: 100e6 };
    const at = { call: "create-volume", when: "after" } as const;
    const backup: DiskFault = { kind: "filled", vm: "vm1", forMs: 30_000, at, lagMs: 1_000 };
    const { violations, outcomes } = await diskRun(1, {
      ...quiet,
      spec: cluster,
      migrations: [slow],
      faults: [backup],
    });
    expect([violations, outcomes]).toEqual([[], { [`copy cancelled${kind}`]: 1 }]);
  });
});

it("runs in which an outsider acts during copies violate no invariant", async () => {
  const { violations, metrics } = await crashRuns(1, 12, "copy-anywhere");
  expect(violations).toEqual([]);
  for (const outcome of ["copy completed", "copy completed of a stopped VM", "written done"])
    expect(Object.keys(metrics.outcomes)).toContain(outcome);
}, 120_000);
