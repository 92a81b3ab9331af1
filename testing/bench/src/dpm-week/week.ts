/** Simulates one cluster for one week in a separate process. Started by `index.ts`. */
import { readConfig } from "@trunkline/config";
import { controllerLimits } from "@trunkline/controller";
import { DemandHistory, wattsOf } from "@trunkline/scheduler";
import { SeededRandom } from "@trunkline/simulator";
import { serveOneTask } from "../child-task.ts";
import { DayWorld } from "../drs-day/world.ts";
import { joulesPerKwh, leastKwh } from "./optimum.ts";
import { PowerManager } from "./power-manager.ts";
import { WeekWorkload, dayMinutes } from "./workload.ts";

export interface Order {
  readonly hosts: number;
  readonly days: number;
  readonly seed: number;
  readonly hasSpikes: boolean;
  readonly sleeps: boolean;
}

export interface WeekResult {
  readonly kwh: number;
  /** Theoretical minimum, with and without the reserve for a failed host. */
  readonly leastKwh: number;
  readonly leastWithoutReserveKwh: number;
  readonly unmetPercent: number;
  readonly awakeHosts: number;
  readonly wakesPerHost: number;
  readonly mostWakes: number;
  readonly movesPerDay: number;
  readonly planMs: number;
}

serveOneTask(simulateWeek);

function simulateWeek({ hosts, days, seed, hasSpikes, sleeps }: Order): WeekResult {
  const { power } = readConfig();
  const workload = new WeekWorkload(hosts * vmsPerHost, new SeededRandom(seed), hasSpikes);
  const machines = Array.from({ length: hosts }, () => host);
  const first = workload.vms.map((_, vm) => vm % hosts);
  const demand = new DemandHistory({ stepMs: 300_000, keepMs: 28 * dayMinutes * 60_000 });
  // The demand history starts with two weeks of data. The simulation starts on a Monday.
  for (let minute = -watchedDays * dayMinutes; minute < 0; minute += 1) {
    workload.advance();
    demand.add(firstMs + minute * 60_000, workload.sum);
  }
  const settings = sleeps ? power : undefined;
  const world = new DayWorld(machines, workload.vms, first);
  const { emptiedAtOnce } = controllerLimits;
  const manager = new PowerManager(world, {
    settings,
    hosts: machines.map(() => ({ figures: power })),
    demand,
    emptiedAtOnce,
  });
  const demandPerMinute: number[] = [];
  let [usedJ, awakeMinutes] = [0, 0];
  for (let minute = 0; minute < days * dayMinutes; minute += 1) {
    workload.advance();
    demandPerMinute.push(workload.sum);
    world.pass(workload.demand);
    const observed = world.observed();
    for (const [index, { figures }] of observed.hosts.entries()) {
      const phase = manager.phaseOf(index);
      const busyRatio = phase === "waking" ? 1 : (figures?.cpuUsedRatio ?? 0);
      usedJ += 60 * (phase === "asleep" ? power.asleepWatts : wattsOf(power, busyRatio));
      if (phase !== "asleep") awakeMinutes += 1;
    }
    manager.manage(observed);
    const isUrgent = observed.vms.some(({ cpuWaitRatio }) => (cpuWaitRatio ?? 0) > 0);
    if (isUrgent || minute % balanceMinutes === 0) manager.balance(observed);
  }
  const usedMiB = workload.vms.reduce((sum, { memoryMiB }) => sum + memoryMiB, 0);
  const fleet = { hosts, ...host, usedMiB, failoverHosts: power.failoverHosts, figures: power };
  const { totals } = world;
  return {
    kwh: usedJ / joulesPerKwh,
    leastKwh: leastKwh(demandPerMinute, fleet),
    leastWithoutReserveKwh: leastKwh(demandPerMinute, { ...fleet, failoverHosts: 0 }),
    unmetPercent: (100 * totals.unmetThreadS) / totals.askedThreadS,
    awakeHosts: awakeMinutes / demandPerMinute.length,
    wakesPerHost: manager.wakes.reduce((sum, count) => sum + count, 0) / hosts,
    mostWakes: Math.max(...manager.wakes),
    movesPerDay: totals.moves / days,
    planMs: manager.planMs / Math.max(1, manager.plans),
  };
}

const host = { threads: 48, memoryMiB: 589_824 } as const;
const vmsPerHost = 22;
const watchedDays = 14;
const firstMs = 1_800_000_000_000;
/** The controller plans once per minute. This is expensive, so the simulation does it only while VMs wait. */
const balanceMinutes = 5;
