/**
 * Input of load balancing: the capacity of each host, the demand of each VM, and the VMs that must not move. Everything
 * that cannot move counts as fixed load of its host. Pure.
 */
import { otherManager, otherManagerText } from "@trunkline/migration";
import { holdsMemory, memoryRoom, ordinaryMemoryMiB } from "@trunkline/model";
import type {
  BalanceAutomation,
  HostName,
  HostObservation,
  MemoryLeft,
  Rule,
  Snapshot,
  VmId,
  VmObservation,
} from "@trunkline/model";

import type { Claims } from "../placement/claims.ts";
import { hardwareOf } from "../placement/hardware.ts";
import type { Hardware } from "../placement/hardware.ts";
import { Rooms } from "../placement/rooms.ts";
import type { Arrival } from "../evacuation/arrival.ts";
import { HostReservations } from "../pools/host-reservations.ts";
import { demandWeightsOf } from "../pools/demand-weights.ts";
import { countedRules } from "../rules/counted-rules.ts";
import type { RuleIndex } from "../rules/rule-index.ts";
import type { CountedRule } from "../rules/rule-counts.ts";
import { sumOf } from "../sum-of.ts";
import type { Bursts } from "./burst-risk.ts";
import { Demand } from "./demand.ts";
import { linksByHost, trafficOf, uplinksOf, withOwnTraffic } from "./uplinks.ts";
import type { Traffic, Uplinks } from "./uplinks.ts";

export interface BalanceHost extends Hardware {
  readonly name: HostName;
  /** Threads of the cluster's mean speed, like all threads in this file except reserved ones. */
  readonly threads: number;
  readonly memoryMiB: number;
  /** Memory that its VMs may be assigned, including overcommitment. */
  readonly assignableMiB: number;
  /** CPU demand that cannot move: the host's own processes, VMs that stay, and VMs on their way to this host. */
  readonly fixedThreads: number;
  readonly fixedBurstThreads: number;
  readonly fixedMiB: number;
  readonly fixedDemandMiB: number;
  /** Memory left without the movable VMs: by capacity, and by the host's own report. */
  readonly roomMiB: MemoryLeft;
  readonly closed: string | null;
  /** Unreserved threads without the movable VMs; infinite if there are no reservations. */
  readonly unreservedThreads: number;
  readonly fixedWeight: number;
  readonly uplinkBps: number | null;
  readonly fixedTraffic: Traffic;
}

export interface BalanceVm {
  readonly vm: VmObservation;
  /** Other members of the VM's group, see `withGroups`. All figures are totals of the group. */
  readonly others: readonly VmObservation[];
  readonly host: number;
  readonly threads: number;
  /** Reserve for its bursts, see burst-risk.ts. */
  readonly burstThreads: number;
  /** Assigned memory, which decides where the VM fits. */
  readonly memoryMiB: number;
  /** Memory that the VM needs, which decides the score. */
  readonly demandMiB: number;
  /** Memory that becomes free on the current host when the VM leaves. Other hosts need room for all of its memory. */
  readonly freesMiB: number;
  readonly reservedThreads: number;
  /**
   * Weight in the score: the VM's share of all CPU demand, adjusted by its pool (pools/demand-weights.ts), and of all memory,
   * averaged. All weights add up to the number of VMs.
   */
  readonly weight: number;
  readonly traffic: Traffic;
  /** Why the VM moves only to fix a rule; null: it may also move for balance. */
  readonly resting: string | null;
}

export interface LeftVm {
  readonly vm: VmObservation;
  /** Index of the VM's host, or of the target of its migration; -1: it is leaving a host in maintenance. */
  readonly host: number;
  readonly why: string;
}

export interface BalanceCluster {
  readonly hosts: readonly BalanceHost[];
  readonly vms: readonly BalanceVm[];
  readonly left: readonly LeftVm[];
  /** The huge pages that all VMs take before any move, and those that one VM takes on a host. */
  readonly claims: Claims;
  readonly pageClaimsOn: Rooms["pageClaimsOn"];
  /** All rules and the place of each VM. Belongs to this cluster, so callers may place VMs in it. */
  readonly ruleIndex: RuleIndex;
  readonly rules: readonly Rule[];
  /** VMs in `left` have the indexes after those in `vms`. */
  readonly vmIndexes: ReadonlyMap<VmId, number>;
  readonly hostIndexes: ReadonlyMap<HostName, number>;
  /** The elements of `rules` with indexes instead of names. */
  readonly counted: readonly CountedRule[];
  readonly vmCount: number;
  /** Lowest weight of a unit of CPU demand, relative to the mean; 1 without pools. */
  readonly minDemandWeight: number;
  /**
   * Demand of all VMs divided by the capacity of all hosts. The hosts' own load is left out, because a better placement
   * may avoid it.
   */
  readonly cpuRatio: number;
  readonly memoryDemandRatio: number;
  readonly assignedMiB: number;
  readonly peakThreads: number;
  readonly snapshot: Snapshot;
  readonly spreadMemory: boolean;
}

export interface ClusterInput {
  readonly snapshot: Snapshot;
  readonly arrivals: readonly Arrival[];
  /** VMs that load balancing leaves alone for a while, with the reason. They still move to fix rules. */
  readonly resting: ReadonlyMap<VmId, string>;
  /**
   * Automation level of VMs without a rule about it, for plans that run automatically. Absent: a person requested the
   * plan and decides.
   */
  readonly automation?: BalanceAutomation;
  /** Absent: VMs are assumed to be steady. */
  readonly bursts?: Bursts;
  /** True: memory is spread evenly. Otherwise, only nearly full hosts are relieved. */
  readonly spreadMemory?: boolean;
}

/** Leaves out hosts that never answered. Sorts by name, so that the order in the snapshot has no effect. */
export function clusterOf(input: ClusterInput): BalanceCluster {
  const { snapshot, arrivals } = input;
  const rooms = new Rooms(snapshot, arrivals);
  const known = snapshot.hosts.filter(({ figures }) => figures !== null).toSorted(byName);
  const hostIndexes = new Map(known.map(({ name }, index) => [name, index]));
  const running = snapshot.vms.filter((vm) => holdsMemory(vm) && hostIndexes.has(vm.host)).sort(byName);
  const { ruleIndex } = rooms;
  const demand = new Demand(known, running, input.bursts?.ofVms);
  const demandWeights = demandWeightsOf(
    snapshot.pools ?? [],
    running,
    sumOf(known, ({ figures }) => figures?.cpuThreads ?? 0),
  );
  const { weightOf, minDemandWeight, totals } = demand.weights(running, demandWeights);
  const reservations = new HostReservations(snapshot, arrivals);
  const context = { known, hostIndexes, ruleIndex, demand, weightOf, reservations };
  const { vms, left } = vmsOf(running, input, context);
  const linksOn = linksByHost(snapshot.links ?? snapshot.inventory.links);
  const movedFrom = Map.groupBy(vms, ({ host }) => host);
  const stayingOn = Map.groupBy(left, ({ vm }) => vm.host);
  const arrivingOn = arrivingByHost(arrivals, running, demand);
  const memory = rooms.memory();
  const hosts = known.map((host, index) =>
    hostOf(host, context, {
      moved: movedFrom.get(index) ?? [],
      staying: (stayingOn.get(host.name) ?? []).map(({ vm }) => vm),
      arriving: arrivingOn.get(host.name) ?? [],
      leftMiB: memory.left(host.name),
      uplinks: uplinksOf(linksOn.get(host.name) ?? [], host.name),
      closed: rooms.closed(host.name)?.message ?? null,
      ...hardwareOf(host),
    }),
  );
  const [threads, memoryMiB] = [sumOf(hosts, (host) => host.threads), sumOf(hosts, (host) => host.memoryMiB)];
  const rules = ruleIndex.holding();
  const vmIndexes = vmIndexesOf(vms, left);
  return {
    hosts,
    vms,
    left,
    claims: memory.claims,
    pageClaimsOn: (vm, host) => rooms.pageClaimsOn(vm, host),
    ruleIndex,
    rules,
    vmIndexes,
    hostIndexes,
    counted: countedRules(rules, vmIndexes, [...hostIndexes.keys()], ruleIndex.domains),
    vmCount: running.length,
    minDemandWeight,
    cpuRatio: totals.threads / Math.max(1, threads),
    memoryDemandRatio: totals.demandMiB / Math.max(1, memoryMiB),
    assignedMiB: totals.assignedMiB,
    peakThreads: input.bursts?.peakThreads ?? totals.threads,
    snapshot,
    spreadMemory: input.spreadMemory === true,
  };
}

export function vmIndexesOf(vms: readonly BalanceVm[], left: readonly LeftVm[]): ReadonlyMap<VmId, number> {
  const indexes = new Map<VmId, number>();
  vms.forEach(({ vm, others }, index) => {
    indexes.set(vm.id, index);
    for (const { id } of others) indexes.set(id, index);
  });
  left.forEach(({ vm }, index) => indexes.set(vm.id, vms.length + index));
  return indexes;
}

interface Context {
  readonly known: readonly HostObservation[];
  readonly hostIndexes: ReadonlyMap<HostName, number>;
  readonly ruleIndex: RuleIndex;
  readonly demand: Demand;
  readonly weightOf: (vm: VmObservation) => number;
  readonly reservations: HostReservations;
}

function vmsOf(
  running: readonly VmObservation[],
  { snapshot, arrivals, resting, automation }: ClusterInput,
  { known, hostIndexes, ruleIndex, demand, weightOf, reservations }: Context,
): Pick<BalanceCluster, "vms" | "left"> {
  const onTheirWay = new Map(arrivals.map(({ vm, target }) => [vm, target]));
  const vms: BalanceVm[] = [];
  const left: LeftVm[] = [];
  for (const vm of running) {
    const host = hostIndexes.get(vm.host) ?? 0;
    const target = onTheirWay.get(vm.id);
    const manager = otherManager(vm, snapshot.inventory);
    const why =
      whyLeft(vm, known[host], target) ??
      (manager === undefined ? undefined : otherManagerText(manager)) ??
      whyStaying(vm, ruleIndex) ??
      manualText(vm, ruleIndex, automation);
    if (why !== undefined) {
      const place = (target === undefined ? undefined : hostIndexes.get(target)) ?? host;
      left.push({ vm, host: known[place]?.maintenance === "no" ? place : -1, why });
      continue;
    }
    vms.push({
      vm,
      others: noOthers,
      host,
      threads: demand.threadsOf(vm),
      burstThreads: demand.burstThreadsOf(vm),
      memoryMiB: ordinaryMemoryMiB(vm),
      demandMiB: demand.memoryMiBOf(vm),
      freesMiB: freedBy(vm),
      weight: weightOf(vm),
      reservedThreads: reservations.of(vm.id),
      traffic: { txBps: vm.txBps ?? 0, rxBps: vm.rxBps ?? 0 },
      resting: whyHeldBack(vm, ruleIndex, resting) ?? partialText(vm, ruleIndex, automation),
    });
  }
  return { vms, left };
}

const noOthers: readonly VmObservation[] = [];

interface ArrivingVm extends Arrival {
  readonly threads: number;
}

/** Leaves out VMs that their target already lists. */
function arrivingByHost(
  arrivals: readonly Arrival[],
  running: readonly VmObservation[],
  demand: Demand,
): ReadonlyMap<HostName, readonly ArrivingVm[]> {
  if (arrivals.length === 0) return new Map();
  const copies = Map.groupBy(running, ({ id }) => id);
  const arriving = arrivals.flatMap((arrival): readonly ArrivingVm[] => {
    const found = copies.get(arrival.vm) ?? [];
    if (found.some(({ host }) => host === arrival.target)) return [];
    const [copy] = found;
    const memoryMiB = ordinaryMemoryMiB({ ...arrival, hasHugePages: (copy ?? arrival).hasHugePages });
    return [{ ...arrival, memoryMiB, threads: copy === undefined ? 0 : demand.threadsOf(copy) }];
  });
  return Map.groupBy(arriving, ({ target }) => target);
}

interface HostParts extends Pick<BalanceHost, "closed" | "node" | "slowDisks"> {
  readonly moved: readonly BalanceVm[];
  readonly staying: readonly VmObservation[];
  readonly arriving: readonly ArrivingVm[];
  readonly leftMiB: MemoryLeft;
  readonly uplinks: Uplinks;
}

function hostOf(
  host: HostObservation,
  { demand, weightOf, reservations }: Context,
  { moved, staying, arriving, leftMiB, uplinks, closed, node, slowDisks }: HostParts,
): BalanceHost {
  const { name, figures } = host;
  const { memoryMiB = 1 } = figures ?? {};
  const threads = demand.capacityOf(host);
  const ofMoved = totalOf(moved);
  const stayingThreads = sumOf(staying, (vm) => demand.threadsOf(vm));
  const own = demand.ofHost(host, [...moved.map(({ vm }) => vm), ...staying]);
  const arrivingMiB = sumOf(arriving, (arrival) => arrival.memoryMiB);
  return {
    name,
    threads,
    memoryMiB: Math.max(1, memoryMiB),
    assignableMiB: figures === null ? 0 : memoryRoom(figures, 0).capacityMiB,
    node,
    slowDisks,
    fixedThreads: own.threads + stayingThreads + sumOf(arriving, (arrival) => arrival.threads),
    fixedBurstThreads: sumOf(staying, (vm) => demand.burstThreadsOf(vm)),
    fixedMiB: own.memoryMiB + sumOf(staying, ordinaryMemoryMiB) + arrivingMiB,
    fixedDemandMiB: own.memoryMiB + sumOf(staying, (vm) => demand.memoryMiBOf(vm)) + arrivingMiB,
    roomMiB: { capacityMiB: leftMiB.capacityMiB + ofMoved.memoryMiB, freeMiB: leftMiB.freeMiB + ofMoved.freesMiB },
    closed,
    unreservedThreads: reservations.left(name) + ofMoved.reservedThreads,
    fixedWeight: sumOf(staying, weightOf),
    uplinkBps: uplinks.capacityBps,
    fixedTraffic: withOwnTraffic(trafficOf(staying), ofMoved.traffic, uplinks),
  };
}

export function totalOf(vms: readonly BalanceVm[]): Omit<BalanceVm, "vm" | "others" | "host" | "resting"> {
  const traffic = { txBps: 0, rxBps: 0 };
  const total = {
    threads: 0,
    burstThreads: 0,
    memoryMiB: 0,
    demandMiB: 0,
    freesMiB: 0,
    reservedThreads: 0,
    weight: 0,
    traffic,
  };
  for (const vm of vms) {
    total.threads += vm.threads;
    total.burstThreads += vm.burstThreads;
    total.memoryMiB += vm.memoryMiB;
    total.demandMiB += vm.demandMiB;
    total.freesMiB += vm.freesMiB;
    total.reservedThreads += vm.reservedThreads;
    total.weight += vm.weight;
    traffic.txBps += vm.traffic.txBps;
    traffic.rxBps += vm.traffic.rxBps;
  }
  return total;
}

/** Memory that a migration of the VM or its group copies, in pages of any size. */
export const copiedMiBOf = ({ vm, others }: BalanceVm): number => vm.memoryMiB + sumOf(others, (one) => one.memoryMiB);

function whyLeft(
  vm: VmObservation,
  host: HostObservation | undefined,
  target: HostName | undefined,
): string | undefined {
  if (target !== undefined) return `its migration to ${target} is already requested`;
  if (vm.power !== "running") return `it is ${vm.power}`;
  if (vm.isLastSeen || host?.reach.kind !== "up") return `${vm.host} does not answer`;
  if (host.maintenance !== "no") return `${vm.host} is in maintenance, which migrates it`;
  return undefined;
}

function whyStaying({ id }: VmObservation, ruleIndex: RuleIndex): string | undefined {
  const rule = ruleIndex.staysBy(id);
  return rule?.level === "must" ? stayText(rule) : undefined;
}

function whyHeldBack({ id, cpuUsedRatio }: VmObservation, ruleIndex: RuleIndex, resting: ReadonlyMap<VmId, string>) {
  const rule = ruleIndex.staysBy(id);
  if (rule !== undefined) return stayText(rule);
  return cpuUsedRatio === null ? "its CPU use is not known yet" : (resting.get(id) ?? null);
}

function manualText(
  { id }: VmObservation,
  ruleIndex: RuleIndex,
  usual: BalanceAutomation | undefined,
): string | undefined {
  if (usual === undefined || automationOf(id, ruleIndex, usual) !== "manual") return undefined;
  return "load balancing is manual for it and only recommends migrations";
}

function partialText({ id }: VmObservation, ruleIndex: RuleIndex, usual: BalanceAutomation | undefined): string | null {
  if (usual === undefined || automationOf(id, ruleIndex, usual) !== "partial") return null;
  return "load balancing is partially automatic for it and migrates it only for rules";
}

const automationOf = (vm: VmId, ruleIndex: RuleIndex, usual: BalanceAutomation): BalanceAutomation =>
  ruleIndex.automationBy(vm)?.automation ?? usual;

const stayText = ({ name }: Rule): string => `rule ${name} keeps it on its host`;

/** Memory that the guest never used is already free on its host. */
const freedBy = (vm: VmObservation): number => Math.min(vm.memoryInUseMiB ?? 0, ordinaryMemoryMiB(vm));

function byName(left: { readonly name: string; readonly id?: string }, right: typeof left): number {
  if (left.name !== right.name) return left.name < right.name ? -1 : 1;
  const [one, other] = [left.id ?? "", right.id ?? ""];
  return one < other ? -1 : Number(one > other);
}
