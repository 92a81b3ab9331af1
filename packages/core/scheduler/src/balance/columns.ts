/** The figures of a cluster as typed arrays, which the search reads millions of times. Pure. */
import { copiedMiBOf } from "./cluster.ts";
import type { BalanceCluster } from "./cluster.ts";
import { TrafficCosts } from "../placement/traffic-costs.ts";

/** Figures of each VM, or their sums on each host. */
export interface Loads {
  readonly threads: Float64Array;
  readonly burstThreads: Float64Array;
  readonly demandMiB: Float64Array;
  readonly assignedMiB: Float64Array;
  readonly weight: Float64Array;
  readonly txBps: Float64Array;
  readonly rxBps: Float64Array;
}

export interface Columns {
  /** Host of each movable VM, followed by the hosts of the other VMs. */
  readonly places: Int32Array;
  readonly traffic: TrafficCosts | undefined;
  readonly vms: Loads & {
    readonly freesMiB: Float64Array;
    readonly copiedMiB: Float64Array;
    readonly reservedThreads: Float64Array;
    readonly isHeldBack: Uint8Array;
  };
  readonly hosts: {
    readonly threads: Float64Array;
    readonly memoryMiB: Float64Array;
    readonly uplinkBps: Float64Array;
    readonly isClosed: Uint8Array;
  };
  /** Loads and room of the hosts before any move. */
  readonly first: Loads & {
    readonly capacityLeftMiB: Float64Array;
    readonly freeLeftMiB: Float64Array;
    readonly unreservedThreads: Float64Array;
  };
}

/** Caches the columns, because one plan needs several tables of the same cluster. */
const cache = new WeakMap<BalanceCluster, Columns>();

export function columnsOf(cluster: BalanceCluster): Columns {
  const columns = cache.get(cluster) ?? newColumns(cluster);
  cache.set(cluster, columns);
  return columns;
}

function newColumns({ hosts, vms, left, snapshot }: BalanceCluster): Columns {
  const places = new Int32Array(vms.map(({ host }) => host).concat(left.map(({ host }) => host)));
  const ofVms = {
    threads: new Float64Array(vms.map(({ threads }) => threads)),
    burstThreads: new Float64Array(vms.map(({ burstThreads }) => burstThreads)),
    demandMiB: new Float64Array(vms.map(({ demandMiB }) => demandMiB)),
    assignedMiB: new Float64Array(vms.map(({ memoryMiB }) => memoryMiB)),
    weight: new Float64Array(vms.map(({ weight }) => weight)),
    txBps: new Float64Array(vms.map(({ traffic }) => traffic.txBps)),
    rxBps: new Float64Array(vms.map(({ traffic }) => traffic.rxBps)),
    freesMiB: new Float64Array(vms.map(({ freesMiB }) => freesMiB)),
    copiedMiB: new Float64Array(vms.map(copiedMiBOf)),
    reservedThreads: new Float64Array(vms.map(({ reservedThreads }) => reservedThreads)),
    isHeldBack: new Uint8Array(vms.map(({ resting }) => Number(resting !== null))),
  };
  const withVms = (fixed: readonly number[], values: Float64Array, sign: 1 | -1 = 1): Float64Array => {
    const sums = new Float64Array(fixed);
    for (let vm = 0; vm < values.length; vm += 1) add(sums, places[vm] ?? 0, sign * (values[vm] ?? 0));
    return sums;
  };
  const column = (valueOf: (host: (typeof hosts)[number]) => number): readonly number[] => hosts.map(valueOf);
  const fixed = {
    threads: column(({ fixedThreads }) => fixedThreads),
    burstThreads: column(({ fixedBurstThreads }) => fixedBurstThreads),
    demandMiB: column(({ fixedDemandMiB }) => fixedDemandMiB),
    assignedMiB: column(({ fixedMiB }) => fixedMiB),
    weight: column(({ fixedWeight }) => fixedWeight),
    txBps: column(({ fixedTraffic }) => fixedTraffic.txBps),
    rxBps: column(({ fixedTraffic }) => fixedTraffic.rxBps),
    capacityMiB: column(({ roomMiB }) => roomMiB.capacityMiB),
    freeMiB: column(({ roomMiB }) => roomMiB.freeMiB),
    unreserved: column(({ unreservedThreads }) => unreservedThreads),
  };
  const members = () => [
    ...vms.map(({ vm, others }) => [vm, ...others]),
    ...left.map(({ vm }) => (vm.isLastSeen ? [] : [vm])),
  ];
  return {
    places,
    traffic: TrafficCosts.of(
      snapshot,
      hosts.map(({ name }) => name),
      members,
    ),
    vms: ofVms,
    hosts: {
      threads: new Float64Array(column(({ threads }) => threads)),
      memoryMiB: new Float64Array(column(({ memoryMiB }) => memoryMiB)),
      uplinkBps: new Float64Array(column(({ uplinkBps }) => uplinkBps ?? Infinity)),
      isClosed: new Uint8Array(column(({ closed }) => Number(closed !== null))),
    },
    first: {
      threads: withVms(fixed.threads, ofVms.threads),
      burstThreads: withVms(fixed.burstThreads, ofVms.burstThreads),
      demandMiB: withVms(fixed.demandMiB, ofVms.demandMiB),
      assignedMiB: withVms(fixed.assignedMiB, ofVms.assignedMiB),
      weight: withVms(fixed.weight, ofVms.weight),
      txBps: withVms(fixed.txBps, ofVms.txBps),
      rxBps: withVms(fixed.rxBps, ofVms.rxBps),
      capacityLeftMiB: withVms(fixed.capacityMiB, ofVms.assignedMiB, -1),
      freeLeftMiB: withVms(fixed.freeMiB, ofVms.freesMiB, -1),
      unreservedThreads: withVms(fixed.unreserved, ofVms.reservedThreads, -1),
    },
  };
}

export function add(sums: Float64Array, at: number, by: number): void {
  sums[at] = (sums[at] ?? 0) + by;
}
