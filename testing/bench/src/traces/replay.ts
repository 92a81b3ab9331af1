/** Replays the last days of a trace with one policy and the default settings. The two weeks before fill the histories. */
import { readConfig } from "@trunkline/config";
import { controllerLimits } from "@trunkline/controller";
import { DemandHistory, LoadHistory, wattsOf } from "@trunkline/scheduler";
import { snapshotOf } from "../cluster-snapshot.ts";
import { joulesPerKwh, leastKwh } from "../dpm-week/optimum.ts";
import { PowerManager } from "../dpm-week/power-manager.ts";
import { GreedyPolicy } from "../drs-day/greedy.ts";
import { policyInput } from "../drs-day/our-policy.ts";
import { DayWorld, firstMs } from "../drs-day/world.ts";
import { stepMinutes, stepsPerDay } from "./trace.ts";
import type { TracedVm } from "./trace.ts";

export type PolicyName = "none" | "greedy" | "balancing" | "standby";

export interface Replayed {
  readonly unmetPercent: number;
  readonly movesPerDay: number;
  readonly kwh: number;
  readonly leastKwh: number;
  readonly wakes: readonly number[];
}

export const hostSize = { threads: 32, memoryMiB: 384 * 1_024 } as const;
const firstStep = 21 * stepsPerDay;
const { balance, power } = readConfig();
const sum = (values: ArrayLike<number>): number => Array.from(values).reduce((total, value) => total + value, 0);

export function replay(policy: PolicyName, vms: readonly TracedVm[], hostCount: number, days: number): Replayed {
  const hosts = Array.from({ length: hostCount }, () => hostSize);
  const places = firstPlaces(vms, hostCount);
  const world = new DayWorld(hosts, vms, places);
  const manager = new PowerManager(world, {
    settings: policy === "standby" ? power : undefined,
    demand: new DemandHistory({ stepMs: stepMinutes * 60_000, keepMs: 28 * 86_400_000 }),
    hosts: hosts.map(() => ({ figures: power })),
    emptiedAtOnce: controllerLimits.emptiedAtOnce,
  });
  const isOurs = policy === "balancing" || policy === "standby";
  const idleHosts = hosts.map((host) => ({ ...host, ownThreads: 0 }));
  for (let step = isOurs ? firstStep - 14 * stepsPerDay : firstStep; step < firstStep; step += 1) {
    const then = vms.map(({ vcpus, memoryMiB, load }, vm) => ({
      vcpus,
      memoryMiB,
      threads: load[step] ?? 0,
      host: places[vm] ?? 0,
    }));
    manager.observe(snapshotOf(idleHosts, then, firstMs + (step - firstStep) * stepMinutes * 60_000));
  }
  const [greedy, greedyLoads] = [new GreedyPolicy(stepMinutes, balance.maxMoves), new LoadHistory(balance.watchMs)];
  const asked: number[] = [];
  let idleJ = 0;
  for (let minute = 0; minute < days * 1_440; minute += 1) {
    const demand = demandAt(vms, firstStep + minute / stepMinutes);
    asked.push(sum(demand));
    world.pass(demand);
    for (const host of hosts.keys()) {
      const phase = manager.phaseOf(host);
      idleJ += 60 * (phase === "asleep" ? power.asleepWatts : wattsOf(power, Number(phase === "waking")));
    }
    const isDue = minute % stepMinutes === 0;
    if (policy === "greedy") {
      const seen = world.observed(greedy.reads);
      greedyLoads.add(seen);
      if (isDue && !world.isMoving) world.request(greedy.plan(policyInput(seen, greedyLoads, world)));
    } else if (isOurs) {
      const seen = world.observed();
      manager.manage(seen);
      // The controller plans every minute. To save time, a quiet cluster is planned only when the trace has a new reading.
      if (isDue || seen.hosts.some(({ figures }) => (figures?.cpuUsedRatio ?? 0) > 0.8)) manager.balance(seen);
    }
  }
  const { askedThreadS, unmetThreadS, moveThreadS, moves } = world.totals;
  const busyJ = ((askedThreadS - unmetThreadS + moveThreadS) / hostSize.threads) * (power.peakWatts - power.idleWatts);
  const usedMiB = sum(vms.map(({ memoryMiB }) => memoryMiB));
  return {
    unmetPercent: (100 * unmetThreadS) / askedThreadS,
    movesPerDay: moves / days,
    kwh: (idleJ + busyJ) / joulesPerKwh,
    leastKwh: leastKwh(asked, {
      hosts: hostCount,
      ...hostSize,
      usedMiB,
      failoverHosts: power.failoverHosts,
      figures: power,
    }),
    wakes: manager.wakes,
  };
}

/** Interpolates between the readings. */
function demandAt(vms: readonly TracedVm[], time: number): Float64Array {
  const step = Math.floor(time);
  return new Float64Array(
    vms.map(({ load }) => {
      const before = load[step] ?? 0;
      return before + ((load[step + 1] ?? before) - before) * (time - step);
    }),
  );
}

/** Each VM in turn goes to the host with the most free memory. */
function firstPlaces(vms: readonly TracedVm[], hostCount: number): readonly number[] {
  const usedMiB = Array.from({ length: hostCount }, () => 0);
  return vms.map(({ memoryMiB }) => {
    const host = usedMiB.indexOf(Math.min(...usedMiB));
    usedMiB[host] = (usedMiB[host] ?? 0) + memoryMiB;
    return host;
  });
}
