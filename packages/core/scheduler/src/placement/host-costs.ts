/**
 * Calculates the cost of placing VMs on a host, in the points of load balancing: the loss of all VMs there by load, avoidable
 * traffic, and full uplinks. Pure.
 */
import { holdsMemory } from "@trunkline/model";
import type { HostName, HostObservation, Snapshot, VmId, VmObservation } from "@trunkline/model";
import { Demand } from "../balance/demand.ts";
import { fullnessPoints, pointsLost } from "../balance/points-lost.ts";
import { linksByHost, maxUplinkRatio, trafficOf, uplinksOf } from "../balance/uplinks.ts";
import { sumOf } from "../sum-of.ts";
import { hardwareOf, hardwarePoints } from "./hardware.ts";
import type { Hardware } from "./hardware.ts";
import { TrafficCosts } from "./traffic-costs.ts";

export interface HostCost {
  readonly cpuRatio: number;
  readonly load: number;
  readonly network: number;
  /** Explains the network cost. Undefined: the cost is negligible. */
  readonly detour: string | undefined;
}

interface HostLoad {
  readonly hardware: Hardware;
  readonly index: number;
  readonly threads: number;
  readonly memoryMiB: number;
  readonly uplinkBps: number;
  usedThreads: number;
  demandMiB: number;
  weight: number;
  txBps: number;
  rxBps: number;
}

/** Points for an uplink that the VMs fill completely. Load balancing does not use such a host at all. */
const fullUplinkPoints = 100;

export class HostCosts {
  readonly #demand: Demand;
  readonly #weightOf: (vm: VmObservation) => number;
  readonly #loads = new Map<HostName, HostLoad>();
  readonly #traffic: TrafficCosts | undefined;
  readonly #indexes = new Map<VmId, number>();
  readonly #places: Int32Array;

  /**
   * @param hosts the hosts with the figures that they have when they are awake.
   * @param placed VMs that look for a host. Their traffic with each other counts as soon as they have one.
   */
  constructor(snapshot: Snapshot, hosts: readonly HostObservation[], placed: readonly VmObservation[]) {
    const running = snapshot.vms.filter(holdsMemory);
    const homeless = new Set(placed.map(({ id }) => id));
    const staying = running.filter(({ id, isLastSeen }) => !isLastSeen && !homeless.has(id));
    const all = [...staying, ...placed];
    const demand = new Demand(hosts, running);
    this.#demand = demand;
    this.#weightOf = demand.weights(all).weightOf;
    const vmsOn = Map.groupBy(running, ({ host }) => host);
    const linksOn = linksByHost(snapshot.links ?? snapshot.inventory.links);
    for (const [index, host] of hosts.entries()) {
      const { name, figures } = host;
      const vms = vmsOn.get(name) ?? [];
      const own = demand.ofHost(host, vms);
      const { capacityBps, carried } = uplinksOf(linksOn.get(name) ?? [], name);
      const { txBps, rxBps } = trafficOf(vms);
      this.#loads.set(name, {
        index,
        hardware: hardwareOf(host),
        threads: demand.capacityOf(host),
        memoryMiB: Math.max(1, figures?.memoryMiB ?? 1),
        uplinkBps: capacityBps ?? Infinity,
        usedThreads: own.threads + sumOf(vms, (vm) => demand.threadsOf(vm)),
        demandMiB: own.memoryMiB + sumOf(vms, (vm) => demand.memoryMiBOf(vm)),
        weight: sumOf(vms, this.#weightOf),
        txBps: Math.max(txBps, carried.txBps),
        rxBps: Math.max(rxBps, carried.rxBps),
      });
    }
    this.#traffic = TrafficCosts.of(
      snapshot,
      hosts.map(({ name }) => name),
      () => all.map((vm) => [vm]),
    );
    this.#places = new Int32Array(all.length).fill(-1);
    if (this.#traffic === undefined) return;
    for (const [index, { id }] of all.entries()) this.#indexes.set(id, index);
    for (const [index, { host }] of staying.entries()) this.#places[index] = this.#loads.get(host)?.index ?? -1;
  }

  /** @param memoryRatio share of the host's memory that is taken afterwards. */
  of(vms: readonly VmObservation[], host: HostName, memoryRatio: number): HostCost {
    const before = this.#loadOf(host);
    const after = { ...before };
    for (const vm of vms) this.#add(after, vm, 1);
    const cpuRatio = after.usedThreads / after.threads;
    const source = vms[0] && this.#loads.get(vms[0].host)?.hardware;
    const load =
      pointsOf(after) -
      pointsOf(before) +
      hardwarePoints(vms, source, before.hardware) +
      fullnessPoints(cpuRatio, memoryRatio);
    let [network, localBps] = [0, 0];
    let detour: string | undefined;
    for (const { id } of vms) {
      const vm = this.#indexes.get(id);
      if (vm === undefined || this.#traffic === undefined) continue;
      network += this.#traffic.pointsAt(vm, after.index, this.#places);
      localBps += this.#traffic.localBps(vm, after.index, this.#places);
      detour ??= this.#traffic.worstAt(vm, after.index, this.#places);
    }
    const uplinkRatio = (Math.max(after.txBps, after.rxBps) - localBps) / after.uplinkBps;
    if (uplinkRatio <= maxUplinkRatio) return { cpuRatio, load, network, detour };
    const uplinks = `uplinks ${Math.round(uplinkRatio * 100)} % full`;
    return {
      cpuRatio,
      load,
      network: network + fullUplinkPoints * uplinkRatio,
      detour: detour === undefined ? uplinks : `${detour}, ${uplinks}`,
    };
  }

  arrive(vm: VmObservation, host: HostName): void {
    const load = this.#loads.get(host);
    if (load === undefined) return;
    this.#add(load, vm, 1);
    const index = this.#indexes.get(vm.id);
    if (index !== undefined) this.#places[index] = load.index;
  }

  depart(vm: VmObservation): void {
    const load = this.#loads.get(vm.host);
    if (load !== undefined) this.#add(load, vm, -1);
  }

  #loadOf(host: HostName): HostLoad {
    const load = this.#loads.get(host);
    if (load === undefined) throw new RangeError(`there is no host ${host}`);
    return load;
  }

  #add(load: HostLoad, vm: VmObservation, sign: 1 | -1): void {
    load.usedThreads += sign * this.#demand.threadsOf(vm);
    load.demandMiB += sign * this.#demand.memoryMiBOf(vm);
    load.weight += sign * this.#weightOf(vm);
    load.txBps += sign * (vm.txBps ?? 0);
    load.rxBps += sign * (vm.rxBps ?? 0);
  }
}

const pointsOf = ({ weight, usedThreads, threads, demandMiB, memoryMiB }: HostLoad): number =>
  weight * pointsLost(usedThreads / threads, demandMiB / memoryMiB);
