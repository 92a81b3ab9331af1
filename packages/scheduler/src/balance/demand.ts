/** Processor time and memory that VMs need, in units that are comparable between hosts. Pure. */
import { ordinaryMemoryMiB } from "@trunkline/model";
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
    const threads = sumOf(hosts, ({ name, figures }) => Math.max(1, figures?.cpuThreads ?? 1) * this.speedOf(name));
    this.#meanHostThreads = threads / hosts.length;
    for (const { name, figures } of hosts)
      if (figures !== null && figures.memoryFreeMiB < figures.memoryMiB * swappingFreeRatio) this.#swapping.add(name);
  }

  speedOf(host: HostName): number {
    return this.#speeds.size === 0 ? 1 : (this.#speeds.get(host) ?? 1);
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
const hostThreadsOf = ({ vcpus, cpuUsedRatio }: VmObservation): number => vcpus * (cpuUsedRatio ?? 1);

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
