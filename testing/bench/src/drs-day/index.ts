/**
 * Simulates one week of the same demand with different balancing policies. Compares unmet demand and the number of
 * moves. All policies use the same smoothing and the same limits for moves per plan and per host. A full host hides the
 * demand of its VMs from policies that read only the used CPU time.
 */
import { readConfig } from "@trunkline/config";
import { TrunklineError } from "@trunkline/model";
import type { LoadHistory as StoredLoads } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { SeededRandom, VirtualClock } from "@trunkline/simulator";
import { atMost } from "../bench-result.ts";
import type { Bar, BenchOptions, BenchResult } from "../bench-result.ts";
import { numberOf } from "../number-of.ts";
import { tableOf } from "../table.ts";
import { GreedyPolicy } from "./greedy.ts";
import { HbalPolicy } from "./hbal-policy.ts";
import { OurPolicy } from "./our-policy.ts";
import { PolicyRun } from "./policy-run.ts";
import { ProxLbPolicy } from "./proxlb-policy.ts";
import type { Policy } from "./policy.ts";
import { Workload, dayMinutes } from "./workload.ts";
import type { VmSize } from "./workload.ts";
import { DayWorld } from "./world.ts";
import type { HostSize } from "./world.ts";

export const description =
  "a simulated week with daily load and bursts: unmet demand and moves, compared with other policies";

const { maxMoves } = readConfig().balance;

export async function run({ quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  const size = quick ? quickSize : weekSize;
  const days = numberOf(args, "days") ?? size.days;
  const random = new SeededRandom(numberOf(args, "seed") ?? 1);
  const workload = new Workload(size.vms, random);
  const host = { ...usualHost, threads: numberOf(args, "threads") ?? usualHost.threads };
  const hosts = Array.from({ length: size.hosts }, () => host);
  const first = firstPlacement(hosts, workload.vms);
  const store = await openStore({ path: ":memory:", clock: new VirtualClock() });
  const runOf = (policy: Policy | undefined, loads?: StoredLoads): PolicyRun =>
    new PolicyRun(new DayWorld(hosts, workload.vms, first), policy, loads);
  const theirMinutes = numberOf(args, "interval") ?? peerMinutes;
  const peers = [GreedyPolicy, HbalPolicy, ProxLbPolicy].map((Peer) => runOf(new Peer(theirMinutes, maxMoves)));
  const runs = [runOf(undefined), ...peers, runOf(new OurPolicy("use")), runOf(new OurPolicy("demand"), store.loads)];
  try {
    await play(runs, workload, days, { log, signal });
  } finally {
    await store.close();
  }
  return resultOf(
    runs.map((each) => summaryOf(each, days)),
    { ...size, threads: host.threads },
    days,
  );
}

async function play(
  runs: readonly PolicyRun[],
  workload: Workload,
  days: number,
  { log, signal }: Pick<BenchOptions, "log" | "signal">,
): Promise<void> {
  for (let minute = 0; minute < days * dayMinutes; minute += 1) {
    workload.advance();
    for (const each of runs) await each.pass(workload.demand, minute);
    if (minute % abortCheckMinutes !== 0) continue;
    if (minute % dayMinutes === dayMinutes - abortCheckMinutes) log(`day ${Math.ceil(minute / dayMinutes)} of ${days}`);
    // The simulation is synchronous, so abort events are only processed here.
    await new Promise((resolve) => setImmediate(resolve));
    signal.throwIfAborted();
  }
}

/** The initial placement spreads vCPUs evenly, because the load of the VMs is still unknown. */
function firstPlacement(hosts: readonly HostSize[], vms: readonly VmSize[]): readonly number[] {
  const sides = hosts.map(({ memoryMiB }, host) => ({ host, vcpus: 0, freeMiB: memoryMiB }));
  return vms.map(({ vcpus, memoryMiB }) => {
    const open = sides.filter(({ freeMiB }) => freeMiB >= memoryMiB);
    const side = open.toSorted((one, other) => one.vcpus - other.vcpus)[0];
    if (side === undefined)
      throw new TrunklineError("usage.invalid", "the hosts do not have enough memory for the VMs");
    side.vcpus += vcpus;
    side.freeMiB -= memoryMiB;
    return side.host;
  });
}

interface Summary {
  readonly name: string;
  readonly unmetThreadHours: number;
  readonly unmetPercent: number;
  readonly movesPerDay: number;
  readonly gibPerDay: number;
  readonly flaps: number;
  readonly flapPercent: number;
  readonly restlessPercent: number;
  readonly moveThreadHours: number;
  readonly score: number;
  readonly dropped: number;
  readonly cpuMsPerPlan: number;
  readonly usedPercent: number;
  readonly excessThreadHours: number;
}

function summaryOf({ policy, world, plans, cpuMs }: PolicyRun, days: number): Summary {
  const { totals } = world;
  const threads = world.hosts.reduce((sum, host) => sum + host.threads, 0);
  const perMove = (count: number): number => (100 * count) / Math.max(1, totals.moves);
  return {
    name: policy?.name ?? "none",
    unmetThreadHours: totals.unmetThreadS / 3_600,
    unmetPercent: (100 * totals.unmetThreadS) / totals.askedThreadS,
    movesPerDay: totals.moves / days,
    gibPerDay: totals.movedMiB / 1_024 / days,
    flaps: totals.flaps,
    flapPercent: perMove(totals.flaps),
    restlessPercent: perMove(totals.restless),
    moveThreadHours: totals.moveThreadS / 3_600,
    score: totals.scores / totals.minutes,
    dropped: totals.dropped,
    cpuMsPerPlan: cpuMs / Math.max(1, plans),
    excessThreadHours: totals.excessThreadS / 3_600,
    usedPercent: (100 * totals.askedThreadS) / (threads * 60 * totals.minutes),
  };
}

function resultOf(
  summaries: readonly Summary[],
  { threads, ...size }: Size & { readonly threads: number },
  days: number,
): BenchResult {
  const [none, ...peers] = summaries.slice(0, -2);
  const [byUse, ours] = summaries.slice(-2);
  if (none === undefined || byUse === undefined || ours === undefined)
    throw new TrunklineError("internal.defect", "a policy is missing");
  const heads = ["policy", "unmet thread h", "% of demand", "moves/day", "GiB/day", "flaps", "% of moves"];
  const more = ["again in 1 h %", "moves' thread h", "mean score", "dropped", "CPU ms/plan"];
  const rows = summaries.map((each) => [
    each.name,
    each.unmetThreadHours.toFixed(1),
    each.unmetPercent.toFixed(3),
    each.movesPerDay.toFixed(1),
    each.gibPerDay.toFixed(0),
    String(each.flaps),
    each.flapPercent.toFixed(2),
    each.restlessPercent.toFixed(2),
    each.moveThreadHours.toFixed(1),
    each.score.toFixed(2),
    String(each.dropped),
    each.cpuMsPerPlan.toFixed(1),
  ]);
  const ratio = (one: number, other: number): number => one / other;
  return {
    figures: { size, threads, days, summaries },
    bars: [
      ...[none, ...peers].map((other) =>
        below(`unmet demand, ours/${other.name}`, ratio(ours.unmetThreadHours, other.unmetThreadHours)),
      ),
      // ProxLB's method moves little, and leaves far more demand unmet.
      ...peers
        .slice(0, 2)
        .map((other) => below(`moves, ours/${other.name}`, ratio(ours.movesPerDay, other.movesPerDay))),
      atMost(`unmet demand, ours/${byUse.name}`, ratio(ours.unmetThreadHours, byUse.unmetThreadHours), "", 0.5),
      atMost(`moves, ours/${byUse.name}`, ratio(ours.movesPerDay, byUse.movesPerDay), "", 1),
      atMost("flaps of ours", ours.flapPercent, "% of moves", 0.1),
    ],
    table: [
      `${size.hosts} hosts of ${threads} threads, ${size.vms} VMs, ${days} day(s); ${none.usedPercent.toFixed(1)} % of all threads are asked for in the mean; ${none.excessThreadHours.toFixed(1)} thread hours more than all hosts have`,
      "",
      tableOf([[...heads, ...more], ...rows]),
    ].join("\n"),
  };
}

const below = (what: string, value: number): Bar => ({ what, value, unit: "", limit: 1, holds: value < 1 });

interface Size {
  readonly hosts: number;
  readonly vms: number;
  readonly days: number;
}

const weekSize: Size = { hosts: 50, vms: 800, days: 7 };
const quickSize: Size = { hosts: 10, vms: 150, days: 1 };
const usualHost: HostSize = { threads: 40, memoryMiB: 393_216 };
/** The interval of DRS for most of its history. hbal has no schedule and rarely runs more often. */
const peerMinutes = 5;
const abortCheckMinutes = 60;
