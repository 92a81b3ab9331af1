/** Processor time and memory that VMs need, in units that are comparable between hosts. Pure. */
import { cpuDemandRatio, ordinaryMemoryMiB } from "@trunkline/model";
import type { HostFigures, HostName, HostObservation, VmId, VmObservation } from "@trunkline/model";
import { sumOf } from "../sum-of.ts";
import { reserveThreadsOf } from "./burst-risk.ts";

/** Work of a core whose threads are all busy, relative to one busy thread. An estimate: it depends on the programs. */
const sharedCoreYield = 1.25;
/** Share of its untouched memory that counts as demand of a VM, because the guest can take it at any time. */
const untouchedShare = 0.25;
/** Share of free memory below which a host may swap. The resident memory of its VMs then understates their need. */
const swappingFreeRatio = 0.1;

export class Demand {
  /** Speed of one thread of each host. Empty if all hosts are equal. */
  readonly #speeds: ReadonlyMap<HostName, number>;
  readonly #swapping = new Set<HostName>();
  readonly #bursts: ReadonlyMap<VmId, number> | undefined;
  readonly #meanHostThreads: number;

  constructor(hosts: readonly HostObservation[], vms: readonly VmObservation[], bursts?: ReadonlyMap<VmId, number>) {
    this.#speeds = speedsOf(hosts, vms);
    this.#bursts = bursts;
    const threads = sumOf(hosts, (host) => this.capacityOf(host));
    this.#meanHostThreads = threads / hosts.length;
    for (const { name, figures } of hosts)
      if (figures !== null && figures.memoryFreeMiB < figures.memoryMiB * swappingFreeRatio) this.#swapping.add(name);
  }

  speedOf(host: HostName): number {
    return this.#speeds.size === 0 ? 1 : (this.#speeds.get(host) ?? 1);
  }

  capacityOf({ name, figures }: HostObservation): number {
    return Math.max(1, figures?.cpuThreads ?? 1) * this.speedOf(name);
  }

  /** What the host uses outside of its VMs, for example for containers or Ceph. */
  ofHost(
    host: HostObservation,
    vms: readonly VmObservation[],
  ): { readonly threads: number; readonly memoryMiB: number } {
    const { cpuUsedRatio, memoryMiB = 0, memoryFreeMiB = 0 } = host.figures ?? {};
    const residentMiB = sumOf(vms, (vm) => Math.min(vm.memoryInUseMiB ?? Infinity, ordinaryMemoryMiB(vm)));
    return {
      threads: Math.max(0, (cpuUsedRatio ?? 0) * this.capacityOf(host) - sumOf(vms, (vm) => this.threadsOf(vm))),
      memoryMiB: Math.max(0, memoryMiB - memoryFreeMiB - residentMiB),
    };
  }

  /** Weights of the VMs in the score, see `BalanceVm`. */
  weights(vms: readonly VmObservation[], demandWeights: ReadonlyMap<VmId, number> = new Map()) {
    const demandWeightOf = ({ id }: VmObservation): number => demandWeights.get(id) ?? 1;
    const totals = { threads: 0, weightedThreads: 0, demandMiB: 0, assignedMiB: 0, leastWeight: Infinity };
    for (const vm of vms) {
      totals.threads += this.threadsOf(vm);
      totals.weightedThreads += demandWeightOf(vm) * this.threadsOf(vm);
      totals.demandMiB += this.memoryMiBOf(vm);
      totals.assignedMiB += ordinaryMemoryMiB(vm);
      totals.leastWeight = Math.min(totals.leastWeight, demandWeightOf(vm));
    }
    const threads = Math.max(Number.MIN_VALUE, totals.weightedThreads);
    const memoryMiB = Math.max(1, totals.demandMiB);
    return {
      totals,
      weightOf: (vm: VmObservation): number =>
        (vms.length * ((demandWeightOf(vm) * this.threadsOf(vm)) / threads + this.memoryMiBOf(vm) / memoryMiB)) / 2,
      minDemandWeight: demandWeights.size === 0 ? 1 : (totals.leastWeight * totals.threads) / threads,
    };
  }

  threadsOf(vm: VmObservation): number {
    return hostThreadsOf(vm) * this.speedOf(vm.host);
  }

  burstThreadsOf({ id, vcpus, host }: VmObservation): number {
    const ratio = this.#bursts?.get(id);
    return ratio === undefined ? 0 : reserveThreadsOf(ratio * vcpus * this.speedOf(host), this.#meanHostThreads);
  }

  memoryMiBOf(vm: VmObservation): number {
    const assignedMiB = ordinaryMemoryMiB(vm);
    const usedMiB = vm.memoryInUseMiB ?? assignedMiB;
    if (usedMiB >= assignedMiB || this.#swapping.has(vm.host)) return assignedMiB;
    return usedMiB + untouchedShare * (assignedMiB - usedMiB);
  }
}

/** An unknown demand counts as full use of all vCPUs. */
const hostThreadsOf = (vm: VmObservation): number => vm.vcpus * (cpuDemandRatio(vm) ?? 1);

/**
 * The unit is the mean speed of the threads that the VMs use now. So their total demand stays as measured, and can be
 * compared with the stored demand of earlier days.
 */
function speedsOf(hosts: readonly HostObservation[], vms: readonly VmObservation[]): ReadonlyMap<HostName, number> {
  const speeds = new Map<HostName, number>();
  for (const { name, figures } of hosts) if (figures !== null) speeds.set(name, threadSpeedOf(figures));
  if (new Set(speeds.values()).size < 2) return new Map();
  let [threads, work] = [0, 0];
  for (const vm of vms) {
    threads += hostThreadsOf(vm);
    work += hostThreadsOf(vm) * (speeds.get(vm.host) ?? 1);
  }
  const unit = threads > 0 ? work / threads : 1;
  return new Map([...speeds].map(([name, speed]) => [name, speed / unit]));
}

const threadSpeedOf = ({ cpuSpeed = 1, threadsPerCore = 1 }: HostFigures): number =>
  threadsPerCore > 1 ? (cpuSpeed * sharedCoreYield) / threadsPerCore : cpuSpeed;
