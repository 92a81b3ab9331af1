/**
 * Calculates the minimum energy for the same demand, for a planner that knows the future: VMs are distributed
 * perfectly, migrations cost nothing, and hosts wake up just in time. The reserve for failed hosts and the energy for
 * waking up are the same.
 */
import { wattsOf } from "@trunkline/scheduler";
import type { PowerFigures } from "@trunkline/scheduler";

export interface Fleet {
  readonly hosts: number;
  readonly threads: number;
  readonly memoryMiB: number;
  readonly usedMiB: number;
  readonly failoverHosts: number;
  readonly figures: PowerFigures;
}

/**
 * @param demand requested threads per minute
 * @returns kWh
 */
export function leastKwh(demand: readonly number[], fleet: Fleet): number {
  const { hosts, threads, memoryMiB, usedMiB, failoverHosts, figures } = fleet;
  const { idleWatts, peakWatts, asleepWatts, wakeMs } = figures;
  const bootJ = (wattsOf(figures, 1) * wakeMs) / 1_000;
  const forMemory = Math.ceil(usedMiB / memoryMiB);
  // Minimum cost so far, by number of awake hosts.
  let costs = Array.from({ length: hosts + 1 }, (_, awake) => awake * bootJ);
  for (const demandedThreads of demand) {
    const least = Math.min(hosts, Math.max(forMemory, Math.ceil(demandedThreads / threads)) + failoverHosts);
    const next = costs.map(() => Infinity);
    // Waking up costs energy, falling asleep is free. Two passes find the cheapest transition to each number of awake
    // hosts.
    const reached = costs.slice();
    for (let awake = hosts - 1; awake >= 0; awake -= 1)
      reached[awake] = Math.min(reached[awake] ?? Infinity, reached[awake + 1] ?? Infinity);
    for (let awake = 1; awake <= hosts; awake += 1)
      reached[awake] = Math.min(reached[awake] ?? Infinity, (reached[awake - 1] ?? Infinity) + bootJ);
    for (let awake = least; awake <= hosts; awake += 1) {
      const watts =
        awake * idleWatts + (demandedThreads / threads) * (peakWatts - idleWatts) + (hosts - awake) * asleepWatts;
      next[awake] = (reached[awake] ?? Infinity) + watts * 60;
    }
    costs = next;
  }
  return Math.min(...costs) / joulesPerKwh;
}

export const joulesPerKwh = 3_600_000;
