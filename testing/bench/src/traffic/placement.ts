/** Balances scattered applications until no migration is left, with and without their flows. The judge uses no code of the scheduler. */
import { readConfig } from "@trunkline/config";
import type { BalanceThreshold } from "@trunkline/model";
import { withFabric } from "@trunkline/scheduler";
import { SeededRandom } from "@trunkline/simulator";
import { indexOfHost, indexOfVm, snapshotOf } from "../cluster-snapshot.ts";
import type { SyntheticVm } from "../cluster-snapshot.ts";
import { sum } from "../drs-optimum/small-cluster.ts";
import { settledMoves } from "../settled-plan.ts";
import { applicationTalks, sampledFabric, withBackground } from "./applications.ts";
import type { Talk } from "./applications.ts";

export const host = { threads: 32, memoryMiB: 131_072, ownThreads: 0 } as const;
export const hostsPerRack = 4;
const vmsPerHost = 7;
const limits = { plans: 30, steadyPlans: 10 } as const;
/** Steady rates differ by up to this share between two plans. */
const noise = 0.02;

export interface Estate {
  readonly racks: number;
  readonly vms: readonly SyntheticVm[];
  readonly talks: readonly Talk[];
}

/** CPU and memory are a little more than half used. */
export function scatteredEstate(seed: number, racks: number): Estate {
  const random = new SeededRandom(seed);
  const count = racks * hostsPerRack * vmsPerHost;
  const places = Array.from({ length: count }, (_, at) => ({
    host: Math.floor(at / vmsPerHost),
    order: random.next(),
  }));
  const vms = places
    .toSorted((one, other) => one.order - other.order)
    .map((place) => ({
      host: place.host,
      vcpus: 8,
      threads: 0.5 + 6 * random.next() ** 2,
      memoryMiB: 4_096 * 2 ** Math.floor(3 * random.next()),
    }));
  const talks = applicationTalks(count, random);
  return { racks, vms, talks: withBackground(talks, count, talks.length + count, random) };
}

export interface Balanced {
  readonly betweenRacksBps: number;
  readonly unmetThreads: number;
  readonly migrations: number;
  /** After the first plan without a migration. */
  readonly laterMigrations: number;
}

export function balanced(
  { racks, talks, vms: first }: Estate,
  knowsFlows: boolean,
  threshold: BalanceThreshold,
): Balanced {
  const hosts = Array.from({ length: racks * hostsPerRack }, () => host);
  const vms = first.map((vm) => ({ ...vm }));
  const random = new SeededRandom(1);
  const { maxMoves } = readConfig().balance;
  const plan = (): number => {
    const plain = snapshotOf(hosts, vms, 0);
    const sampled = talks.map((talk) => {
      const factor = 1 + noise * (2 * random.next() - 1);
      return { ...talk, forwardBps: factor * talk.forwardBps, reverseBps: factor * talk.reverseBps };
    });
    const snapshot = knowsFlows ? withFabric(plain, sampledFabric(plain, sampled, hostsPerRack)) : plain;
    const moves = settledMoves({ snapshot, threshold, maxMoves, arrivals: [], resting: new Map() });
    for (const { vm, target } of moves) Object.assign(vms[indexOfVm(vm)] ?? {}, { host: indexOfHost(target) });
    return moves.length;
  };
  const counts = [plan()];
  while (counts.at(-1) !== 0 && counts.length < limits.plans) counts.push(plan());
  const later = Array.from({ length: knowsFlows ? limits.steadyPlans : 0 }, plan);
  const rackOf = (vm: number): number => Math.floor((vms[vm]?.host ?? 0) / hostsPerRack);
  const demandOn = (at: number): number => sum(vms, (vm) => (vm.host === at ? vm.threads : 0));
  return {
    betweenRacksBps: sum(talks, ({ from, to, forwardBps, reverseBps }) =>
      rackOf(from) === rackOf(to) ? 0 : forwardBps + reverseBps,
    ),
    unmetThreads: sum([...hosts.keys()], (at) => Math.max(0, demandOn(at) - host.threads)),
    migrations: sum(counts, Number),
    laterMigrations: sum(later, Number),
  };
}
