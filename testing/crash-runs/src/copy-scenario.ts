/** Draws the run `copy-anywhere`: running and stopped VMs take their disks to other hosts and back, beside an outsider. */
import { SeededRandom, oneSwitch } from "@trunkline/simulator";
import type { DiskSpec, VmSpec } from "@trunkline/simulator";
import type { DiskRunChanges } from "./disk-run.ts";
import type { DiskFault, PlannedMigration } from "./disk-scenario.ts";
import type { KillPoint } from "./kill-points.ts";

const hosts = ["h1", "h2", "h3"] as const;
const callsOfCopies = ["create-volume", "begin", "move-definition"] as const;
/** The way back begins after this time, when most first copies have ended. */
const roundMs = 40_000;

export function drawCopyScenario(seed: number): DiskRunChanges {
  const random = new SeededRandom(seed);
  const oneOf = <T>(values: readonly T[]): T => values[random.below(values.length)] as T;
  const vms = Array.from({ length: 1 + random.below(2) }, (_, at) => drawVm(`vm${at + 1}`, random));
  const migrations = vms.flatMap(({ name: vm }): readonly PlannedMigration[] => {
    const options = { vm, copyStorage: "full", allowOffline: true } as const;
    const storage = random.next() < 0.3 ? { storage: [{ to: oneOf(["san", "own"]) }] } : {};
    const away = { ...options, ...storage, target: oneOf(hosts.slice(1)), afterMs: random.next() * 3_000 };
    return random.next() < 0.5 ? [away] : [away, { ...options, target: "h1", afterMs: roundMs }];
  });
  const faults = Array.from({ length: random.below(4) }, (): DiskFault => {
    const kind = oneOf(["visited", "visited", "written", "written", "started", "filled", "daemon-hangs"] as const);
    const call = { call: oneOf(callsOfCopies), when: oneOf(["before", "after"] as const) };
    return {
      kind,
      vm: oneOf(vms).name,
      forMs: kind === "visited" ? 200 + random.next() * 2_000 : 5_000 + random.next() * 30_000,
      at: random.next() < 0.4 ? call : { ms: oneOf([0, 0, roundMs]) + random.next() * 20_000 },
      lagMs: random.next() < 0.5 ? 0 : random.next() * 400,
    };
  });
  const killPoints = Array.from({ length: random.below(3) }, (): KillPoint =>
    random.next() < 0.5
      ? { kind: "time", afterMs: random.next() * 2 * roundMs }
      : { kind: "call", name: oneOf(callsOfCopies), when: oneOf(["before", "after"]), number: 1 + random.below(2) },
  );
  return {
    spec: {
      hosts: hosts.map((name, at) => ({
        name,
        memoryMiB: 8_192,
        cpuThreads: 8,
        pools: ["san"],
        localPools: ["own"],
        migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
      })),
      ...oneSwitch(hosts, 1e9),
      vms,
      poolBytes: { own: random.next() < 0.3 ? 6e9 : 1e11 },
    },
    moves: [],
    migrations,
    faults,
    killPoints,
    autostarted: [],
    removesLeftovers: random.next() < 0.5,
    startsAfterMs: 2 * roundMs,
    startHangsMs: undefined,
  };
}

function drawVm(name: string, random: SeededRandom): VmSpec {
  const disks = ["vda", "vdb"].slice(0, random.next() < 0.7 ? 2 : 1).map((target): DiskSpec => ({
    target,
    pool: random.next() < 0.85 ? "own" : "san",
    capacityMiB: 2_048,
    heldMiB: 256 + random.below(1_024),
  }));
  const memory = { memoryMiB: 512, workingSetMiB: 16, dirtyRateBps: 20e6 };
  return { name, host: "h1", ...memory, persistent: true, isStopped: random.next() < 0.7, disks };
}
