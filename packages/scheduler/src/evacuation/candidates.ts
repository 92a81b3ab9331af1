/**
 * Ranks the hosts that can take a VM, best first. Hosts that are silent, in maintenance or too full are listed with the
 * failed check.
 *
 * INVARIANT: the memory of each VM that runs on a host, is on its way there or is planned to go there counts once.
 */
import { cpuDemandRatio, ordinaryMemoryMiB, holdsMemory } from "@trunkline/model";
import type { CheckResult, HostName, HostObservation, Snapshot, VmId, VmObservation } from "@trunkline/model";
import { HostMemory } from "../batch/host-memory.ts";
import { whyUnavailable } from "../host/availability.ts";
import { HostReservations } from "../pools/host-reservations.ts";
import { RuleIndex } from "../rules/rule-index.ts";
import type { Arrival } from "./arrival.ts";

/**
 * `spread` prefers the host that keeps the most of its scarcest resource, memory or CPU. `pack` prefers the host with
 * the least memory left, so that large VMs still fit on the others.
 */
export type Placing = "spread" | "pack";

export interface Candidate {
  readonly host: HostName;
  readonly memoryLeftMiB: number;
  readonly memoryRatio: number;
  readonly cpuRatio: number;
  readonly ruleCost: number;
}

export interface Candidates {
  /** Best first. */
  readonly fit: readonly Candidate[];
  readonly unfit: readonly UnfitHost[];
}

export interface UnfitHost {
  readonly host: HostName;
  readonly check: CheckResult;
  /**
   * Set if the VM fits into the host's capacity, but libvirt reports too little free memory. libvirt does not count
   * every cache that the host can release (that of ZFS, for example), so the host must be asked.
   */
  readonly mayFit?: Candidate;
}

interface Room {
  readonly host: HostObservation;
  readonly capacityMiB: number;
  usedMiB: number;
  /** Free memory that the host reports, minus the memory of VMs that are still arriving. */
  freeMiB: number;
  readonly threads: number;
  usedThreads: number;
}

export function candidatesFor(vm: VmObservation, snapshot: Snapshot, arrivals: readonly Arrival[]): Candidates {
  return new FreeMemory(snapshot, arrivals).candidatesFor(vm, "spread");
}

/** Free capacity of all hosts, counting present, arriving and planned VMs. */
export class FreeMemory {
  readonly ruleIndex: RuleIndex;
  readonly #reservations: HostReservations;
  readonly #hosts: readonly HostObservation[];
  readonly #managers = new Map<HostName, string>();
  readonly #freeMemory = new Map<HostName, Room>();

  constructor(snapshot: Snapshot, arrivals: readonly Arrival[]) {
    this.#hosts = snapshot.hosts.toSorted((left, right) => (left.name < right.name ? -1 : 1));
    this.ruleIndex = new RuleIndex(snapshot, arrivals);
    this.#reservations = new HostReservations(snapshot, arrivals);
    const present = new Map<HostName, Map<VmId, VmObservation>>();
    const anywhere = new Map<VmId, VmObservation>();
    for (const vm of snapshot.vms) {
      if (!holdsMemory(vm)) continue;
      present.set(vm.host, (present.get(vm.host) ?? new Map()).set(vm.id, vm));
      anywhere.set(vm.id, vm);
    }
    for (const host of this.#hosts) {
      if (host.manager !== undefined) this.#managers.set(host.name, host.manager.name);
      const room = roomOf(host, [...(present.get(host.name)?.values() ?? [])]);
      if (room !== undefined) this.#freeMemory.set(host.name, room);
    }
    const counted = new Set<string>();
    for (const { vm, target, memoryMiB } of arrivals) {
      const key = `${vm} ${target}`;
      if (counted.has(key) || present.get(target)?.has(vm) === true) continue;
      counted.add(key);
      const isOrdinary = anywhere.get(vm)?.hasHugePages !== true;
      this.#occupy(target, isOrdinary ? memoryMiB : 0, threadsOf(anywhere.get(vm)));
    }
  }

  candidatesFor(vm: VmObservation, placing: Placing): Candidates {
    const fit: Candidate[] = [];
    // VMs that must be together with this one will follow it, and need room as well.
    const neededMiB = [vm, ...this.ruleIndex.followersOf(vm.id)].reduce((sum, one) => sum + ordinaryMemoryMiB(one), 0);
    const unfit: UnfitHost[] = [];
    for (const host of this.#hosts) {
      if (host.name === vm.host || !this.#isInCluster(vm, host.name)) continue;
      const room = this.#freeMemory.get(host.name);
      const full = room === undefined ? undefined : fullCheck(room, vm, neededMiB);
      const forbidden =
        whyUnavailable(host) ?? this.#reservations.forbids(vm, host.name) ?? this.ruleIndex.forbids(vm, host.name);
      const check = forbidden ?? full;
      const candidate = room === undefined ? undefined : candidateOf(room, vm, this.ruleIndex.costOf(vm.id, host.name));
      if (check === undefined) fit.push(...(candidate === undefined ? [] : [candidate]));
      else {
        const hasBudget = room !== undefined && room.capacityMiB - room.usedMiB >= neededMiB;
        const mayFit = forbidden === undefined && hasBudget && candidate !== undefined ? { mayFit: candidate } : {};
        unfit.push({ host: host.name, check, ...mayFit });
      }
    }
    return { fit: fit.toSorted(placing === "spread" ? mostRoomFirst : bestFilledFirst), unfit };
  }

  memory(): HostMemory {
    return new HostMemory(
      new Map(
        [...this.#freeMemory].map(([host, { capacityMiB, usedMiB, freeMiB }]) => [
          host,
          { capacityMiB: capacityMiB - usedMiB, freeMiB },
        ]),
      ),
    );
  }

  closed(host: HostName): CheckResult | undefined {
    const observed = this.#freeMemory.get(host)?.host ?? this.#hosts.find(({ name }) => name === host);
    return observed === undefined ? undefined : whyUnavailable(observed);
  }

  place(vm: VmObservation, target: HostName): void {
    this.#occupy(target, ordinaryMemoryMiB(vm), threadsOf(vm));
    this.ruleIndex.place(vm.id, target);
    this.#reservations.place(vm.id, target);
  }

  /** Frees the VM's capacity on its present host. */
  depart(vm: VmObservation): void {
    this.#occupy(vm.host, -ordinaryMemoryMiB(vm), -threadsOf(vm));
  }

  /** Utilization of the host's scarcer resource, memory or CPU. Undefined: the host accepts no VMs. */
  loadOf(host: HostName): number | undefined {
    const room = this.#freeMemory.get(host);
    const memoryRatio = this.memoryRatioOf(host);
    if (room === undefined || memoryRatio === undefined || whyUnavailable(room.host) !== undefined) return undefined;
    return Math.max(memoryRatio, room.usedThreads / Math.max(1, room.threads));
  }

  leftMiBOf(host: HostName): number {
    const room = this.#freeMemory.get(host);
    return room === undefined ? 0 : leftMiB(room);
  }

  memoryRatioOf(host: HostName): number | undefined {
    const room = this.#freeMemory.get(host);
    return room === undefined ? undefined : 1 - leftMiB(room) / Math.max(1, room.capacityMiB);
  }

  takes(vm: VmObservation, host: HostName): boolean {
    const room = this.#freeMemory.get(host);
    return (
      room !== undefined &&
      host !== vm.host &&
      this.#isInCluster(vm, host) &&
      whyUnavailable(room.host) === undefined &&
      leftMiB(room) >= ordinaryMemoryMiB(vm) &&
      this.#reservations.forbids(vm, host) === undefined &&
      this.ruleIndex.forbids(vm, host) === undefined
    );
  }

  /** No VM leaves or enters the cluster of a manager. */
  #isInCluster(vm: VmObservation, host: HostName): boolean {
    return this.#managers.get(vm.host) === this.#managers.get(host);
  }

  #occupy(target: HostName, memoryMiB: number, threads: number): void {
    const room = this.#freeMemory.get(target);
    if (room === undefined) return;
    room.usedMiB += memoryMiB;
    room.freeMiB -= memoryMiB;
    room.usedThreads += threads;
  }
}

function roomOf(host: HostObservation, vms: readonly VmObservation[]): Room | undefined {
  const { figures } = host;
  if (figures === null) return undefined;
  const usedThreads =
    figures.cpuUsedRatio === null
      ? vms.reduce((sum, vm) => sum + threadsOf(vm), 0)
      : figures.cpuUsedRatio * figures.cpuThreads;
  return {
    host,
    capacityMiB: figures.memoryMiB,
    // Proxmox VE and vSphere overcommit memory, so only the memory in use counts on their hosts.
    usedMiB:
      host.manager === undefined
        ? vms.reduce((sum, vm) => sum + ordinaryMemoryMiB(vm), 0)
        : figures.memoryMiB - figures.memoryFreeMiB,
    freeMiB: figures.memoryFreeMiB,
    threads: figures.cpuThreads,
    usedThreads,
  };
}

/** CPU demand in threads. An unknown CPU use counts as full use of all vCPUs. */
const threadsOf = (vm: VmObservation | undefined): number =>
  vm === undefined ? 0 : vm.vcpus * (cpuDemandRatio(vm) ?? 1);

const leftMiB = (room: Room): number => Math.min(room.capacityMiB - room.usedMiB, room.freeMiB);

function candidateOf(room: Room, vm: VmObservation, ruleCost: number): Candidate {
  const memoryLeftMiB = leftMiB(room) - ordinaryMemoryMiB(vm);
  return {
    host: room.host.name,
    memoryLeftMiB,
    memoryRatio: 1 - memoryLeftMiB / Math.max(1, room.capacityMiB),
    cpuRatio: (room.usedThreads + threadsOf(vm)) / Math.max(1, room.threads),
    ruleCost,
  };
}

const scarcest = (candidate: Candidate): number => Math.max(candidate.memoryRatio, candidate.cpuRatio);
const mostRoomFirst = (left: Candidate, right: Candidate): number =>
  left.ruleCost - right.ruleCost || scarcest(left) - scarcest(right);
const bestFilledFirst = (left: Candidate, right: Candidate): number =>
  left.ruleCost - right.ruleCost || left.memoryLeftMiB - right.memoryLeftMiB;

function fullCheck(room: Room, vm: VmObservation, neededMiB: number): CheckResult | undefined {
  const left = leftMiB(room);
  if (left >= neededMiB) return undefined;
  const { name } = room.host;
  const needs =
    neededMiB === ordinaryMemoryMiB(vm)
      ? `${vm.name} needs ${neededMiB} MiB`
      : `${vm.name} and the VMs that must be together with it need ${neededMiB} MiB`;
  return {
    rule: "memory-fits",
    severity: "block",
    subject: name,
    message: `${name} has ${Math.max(0, left)} MiB left for VMs after all planned arrivals, but ${needs}`,
    fix: `first migrate a VM away from ${name}`,
  };
}
