/**
 * The policies of Beloglazov and Buyya with the lowest ESV. An overloaded host gives up the VMs with the least memory
 * (MMT). Each goes where it adds the least power. Then hosts are emptied, the least busy first.
 */
import { demandByHost, wattsAt } from "./data-center.ts";
import type { DataCenter, Guest, Machine } from "./data-center.ts";

/** Highest allowed load of a host, from its recent loads. */
type Threshold = (sortedLoads: readonly number[]) => number;

export const cloudSimThresholds: Readonly<Record<string, Threshold>> = {
  "THR-MMT-0.8": () => 0.8,
  "IQR-MMT-1.5": adaptive((loads) => 1.5 * (quantile(loads, 0.75) - quantile(loads, 0.25))),
  "MAD-MMT-2.5": adaptive((loads) => {
    const deviations = loads.map((load) => Math.abs(load - quantile(loads, 0.5)));
    return 2.5 * quantile(deviations.sort(ascending), 0.5);
  }),
};

interface Side {
  readonly host: Machine;
  vms: readonly Guest[];
  mips: number;
  limitMips: number;
}

export function decideLikeCloudSim(center: DataCenter, threshold: Threshold): void {
  const { hosts, vms, step } = center;
  const demand = demandByHost(center);
  const limitOf = (host: Machine, guests: readonly Guest[]): number =>
    host.mips * threshold(guests.length === 0 ? [] : recentLoads(host, guests, step));
  const sides = hosts.map((host): Side => {
    const own = vms.filter((vm) => vm.host === host);
    return { host, vms: own, mips: demand[host.index] ?? 0, limitMips: limitOf(host, own) };
  });
  const overloaded = sides.filter(({ mips, limitMips }) => mips > limitMips);
  const leaving = overloaded.flatMap((side) => relieve(side));
  const closed = new Set(overloaded);
  const targets = new Set<Side>();
  const move = (vm: Guest, target: Side): void => {
    center.request([{ vm: vm.index, target: target.host.index }]);
    target.vms = [...target.vms, vm];
    target.limitMips = limitOf(target.host, target.vms);
    targets.add(target);
  };
  for (const [vm, target] of placed(leaving, sides, closed)) move(vm, target);
  const active = sides.filter(({ mips }) => mips > 0);
  for (const side of active.toSorted((one, other) => one.mips / one.host.mips - other.mips / other.host.mips)) {
    if (closed.has(side) || targets.has(side)) continue;
    closed.add(side);
    const moves = placed(side.vms, active, closed);
    for (const [vm, target] of moves)
      if (moves.size === side.vms.length) move(vm, target);
      else target.mips -= vm.demandMips;
  }
}

function relieve(side: Side): readonly Guest[] {
  const leaving: Guest[] = [];
  for (const vm of side.vms.toSorted((one, other) => one.memoryMB - other.memoryMB)) {
    if (side.mips <= side.limitMips) break;
    side.mips -= vm.demandMips;
    leaving.push(vm);
  }
  return leaving;
}

/** Adds the demand of each VM to its target. Leaves out VMs that fit nowhere. */
function placed(vms: readonly Guest[], sides: readonly Side[], closed: ReadonlySet<Side>): ReadonlyMap<Guest, Side> {
  const targets = new Map<Guest, Side>();
  for (const vm of vms.toSorted((one, other) => other.demandMips - one.demandMips)) {
    let best: Side | undefined;
    let leastWatts = Infinity;
    for (const side of sides) {
      const { host, mips, limitMips } = side;
      if (closed.has(side) || vm.demandMips > host.coreMips || (mips > 0 && mips + vm.demandMips > limitMips)) continue;
      const watts = wattsAt(host, mips + vm.demandMips) - wattsAt(host, mips);
      if (watts < leastWatts - rounding) [best, leastWatts] = [side, watts];
    }
    if (best === undefined) continue;
    best.mips += vm.demandMips;
    targets.set(vm, best);
  }
  return targets;
}

/** The loads that the host would have had with these VMs, in ascending order. */
function recentLoads({ mips }: Machine, vms: readonly Guest[], step: number): readonly number[] {
  const loadAt = (at: number): number => vms.reduce((sum, vm) => sum + vm.mips * (vm.trace[at] ?? 0), 0) / mips;
  return Array.from({ length: Math.min(historySteps, step + 1) }, (_, back) => loadAt(step - back)).sort(ascending);
}

function adaptive(reserve: Threshold): Threshold {
  return (loads) => (loads.length < leastHistorySteps ? fallbackThreshold : 1 - reserve(loads));
}

const quantile = (sorted: readonly number[], ratio: number): number =>
  sorted[Math.max(0, Math.round(ratio * (sorted.length + 1)) - 1)] ?? 0;
const ascending = (one: number, other: number): number => one - other;

const [historySteps, leastHistorySteps] = [30, 12];
const fallbackThreshold = 0.7;
const rounding = 1e-9;
