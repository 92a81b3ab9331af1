/**
 * Measures the cost of observing a large cluster: one collector and 1,000 simulated libvirt daemons with 20 VMs each,
 * with real sockets and the real protocol. The hosts run in other processes. Times and memory are those of the
 * collector process.
 */
import { realWorld } from "@trunkline/adapters";
import { Collector } from "@trunkline/controller";
import { assert } from "@trunkline/model";
import { openHost } from "@trunkline/scheduler";
import type { Inventory, Snapshot } from "@trunkline/model";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { spreadOf } from "../paired.ts";
import type { Spread } from "../paired.ts";
import { tableOf } from "../table.ts";
import { withFleet } from "./fleet-process.ts";

export const description = "observing 1,000 hosts with 20 VMs each: duration, CPU time and memory per cycle";

export async function run({ quick, log, signal }: BenchOptions): Promise<BenchResult> {
  log(`${hosts} simulated hosts with ${vmsPerHost} VMs each`);
  return await withFleet({ hosts, vmsPerHost }, signal, async (inventory) => {
    const figures = await observe(inventory, quick ? 6 : 30, log, signal);
    return {
      figures: { hosts, vmsPerHost, ...figures },
      bars: [
        atMost("hosts that were not up in the end", figures.hostsNotUp, "", 0),
        atMost("one cycle, median", figures.cycleS.median, "s", 2),
        atMost("growth of the resident memory", figures.residentMiB - figures.residentBeforeMiB, "MiB", growthMiB),
      ],
      table: pageOf(figures),
    };
  });
}

interface Figures {
  readonly cycles: number;
  readonly openingS: number;
  readonly openingCpuS: number;
  readonly cycleS: Spread;
  readonly cycleCpuS: Spread;
  readonly snapshotMs: Spread;
  readonly residentBeforeMiB: number;
  readonly residentMiB: number;
  readonly hostsNotUp: number;
}

async function observe(
  inventory: Inventory,
  cycles: number,
  log: (line: string) => void,
  signal: AbortSignal,
): Promise<Figures> {
  const residentBeforeMiB = residentMiB();
  const world = realWorld(inventory);
  const collector = new Collector({
    world,
    intervalMs: never,
    onEvents: () => undefined,
    intents: {
      stateOf: () => openHost,
      automation: () => automation,
      rules: { all: () => rules },
      pools: { all: () => rules },
    },
  });
  try {
    const opening = await measured(async () => await collector.refresh(signal));
    log(`connected and read all VMs in ${opening.wallS.toFixed(2)} s`);
    const walls: number[] = [];
    const processors: number[] = [];
    const snapshots: number[] = [];
    for (let cycle = 0; cycle < cycles; cycle += 1) {
      const { wallS, cpuS } = await measured(async () => await collector.refresh(signal));
      walls.push(wallS);
      processors.push(cpuS);
      snapshots.push((await measured(async () => void collector.current())).wallS * 1_000);
    }
    const hostsNotUp = await verifySnapshot(collector, signal);
    return {
      cycles,
      openingS: opening.wallS,
      openingCpuS: opening.cpuS,
      cycleS: spreadOf(walls),
      cycleCpuS: spreadOf(processors),
      snapshotMs: spreadOf(snapshots),
      residentBeforeMiB,
      residentMiB: residentMiB(),
      hostsNotUp,
    };
  } finally {
    await collector.stop();
    await world.close();
  }
}

async function verifySnapshot(collector: Collector, signal: AbortSignal): Promise<number> {
  // Rates need a minimum time between two readings.
  await new Promise((resolve) => {
    setTimeout(resolve, rateMs);
  });
  await collector.refresh(signal);
  const snapshot: Snapshot = collector.current();
  assert(snapshot.vms.length === hosts * vmsPerHost, "every VM is in the snapshot");
  assert(
    snapshot.vms.every((vm) => vm.cpuUsedRatio !== null && vm.cpuUsedRatio > 0 && vm.rxBps !== null && vm.rxBps > 0),
    "every VM's figures move",
  );
  assert(new Set(snapshot.vms.flatMap((vm) => vm.macs)).size === snapshot.vms.length, "every VM has its own address");
  return snapshot.hosts.filter(({ reach }) => reach.kind !== "up").length;
}

async function measured(work: () => Promise<void>): Promise<{ readonly wallS: number; readonly cpuS: number }> {
  const [startedMs, cpu] = [performance.now(), process.cpuUsage()];
  await work();
  const { user, system } = process.cpuUsage(cpu);
  return { wallS: (performance.now() - startedMs) / 1_000, cpuS: (user + system) / 1_000_000 };
}

function pageOf(figures: Figures): string {
  const { cycleS, cycleCpuS, snapshotMs } = figures;
  const row = (title: string, { min, median, max }: Spread): readonly string[] => [
    title,
    ...[min, median, max].map((value) => value.toFixed(2)),
  ];
  return [
    tableOf([
      [`${figures.cycles} cycles through ${hosts} hosts, ${hosts * vmsPerHost} VMs`, "min", "median", "max"],
      row("one cycle, s", cycleS),
      row("our processor time for it, s", cycleCpuS),
      row("the snapshot made of it, ms", snapshotMs),
    ]),
    "",
    tableOf([
      ["opening all connections and describing all VMs", ""],
      ["s", figures.openingS.toFixed(2)],
      ["our processor time, s", figures.openingCpuS.toFixed(2)],
      ["resident memory before, MiB", figures.residentBeforeMiB.toFixed(0)],
      ["resident memory in the end, MiB", figures.residentMiB.toFixed(0)],
    ]),
  ].join("\n");
}

const residentMiB = (): number => process.memoryUsage().rss / 2 ** 20;

/**
 * The target of 400 MiB, less the 70 MiB that this benchmark takes at its start when it is bundled like the program.
 * Run from source, it needs more memory, because Node also strips the types.
 */
const growthMiB = 330;
const hosts = 1_000;
const vmsPerHost = 20;
const automation = { paused: false } as const;
const rules: readonly [] = [];
/** Eleven days. Node.js timers support at most 24 days. */
const never = 1_000_000_000;
const rateMs = 700;
