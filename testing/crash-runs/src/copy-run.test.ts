import { oneSwitch } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import { describe, expect, it } from "vitest";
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

  it.each(["visited", "written"] as const)(
    "keeps its data if it is %s at any time of its move",
    async (kind) => {
      for (let ms = 3_000; ms <= 21_000; ms += 3_000) {
        const fault: DiskFault = { kind, vm: "vm1", forMs: 500, at: { ms }, lagMs: 0 };
        expect([ms, (await diskRun(1, { ...quiet, faults: [fault] })).violations]).toEqual([ms, []]);
      }
    },
    120_000,
  );
});
