/**
 * Simulates the cluster with hosts asleep or awake. Uses the pressure table of load balancing, so that rules, memory,
 * uplinks and score are the same. VMs have their expected demand instead of their current demand.
 */
import type { BalanceCluster } from "../balance/cluster.ts";
import { PressureTable } from "../balance/pressure-table.ts";
import { limits } from "../limits.ts";
import { VmsByHost } from "../search/vms-by-host.ts";

export type Emptied =
  | { readonly kind: "emptied"; readonly vms: number; readonly memoryMiB: number }
  | { readonly kind: "held"; readonly vm: string; readonly why: string };

export class WhatIf {
  readonly #cluster: BalanceCluster;
  readonly #table: PressureTable;
  readonly #vms: VmsByHost;
  /** Awake hosts, as 1 at the index of the host. The caller owns this array and changes it between calls. */
  readonly #awake: Uint8Array;
  readonly #maxCpuRatio: number;

  /**
   * @param factor expected demand divided by current demand.
   * @param maxCpuRatio maximum CPU use of a host, 0 to 1. No VM moves to a host that would exceed it.
   */
  constructor(cluster: BalanceCluster, awake: Uint8Array, factor: number, maxCpuRatio: number) {
    this.#cluster = cluster;
    this.#awake = awake;
    this.#maxCpuRatio = maxCpuRatio;
    const vms = cluster.vms.map((vm) => ({ ...vm, threads: vm.threads * factor, resting: null }));
    this.#table = new PressureTable(
      { ...cluster, vms },
      { isForbidden: (_, host) => awake[host] !== 1, isReturn: () => false, costOf: () => 0 },
    );
    this.#vms = new VmsByHost(this.#table);
  }

  score(): number {
    const { vmCount } = this.#cluster;
    return vmCount === 0 ? fullScore : fullScore - this.#table.lostPoints() / vmCount;
  }

  cpuRatioOf(host: number): number {
    return this.#table.cpuRatioOf(host);
  }

  /** Moves all VMs of the host to the hosts with the most room. If one VM does not fit, all of them return. */
  empty(host: number): Emptied {
    const done: { readonly vm: number; readonly target: number }[] = [];
    let memoryMiB = 0;
    for (const vm of this.#vmsOf(host)) {
      const target = this.#mostRoom(vm, host);
      const moved = this.#cluster.vms[vm];
      if (target < 0) {
        for (const back of done.toReversed()) this.#move(back.vm, back.target, host);
        return { kind: "held", vm: moved?.vm.name ?? "a VM", why: "no other awake host has room for it" };
      }
      this.#move(vm, host, target);
      done.push({ vm, target });
      memoryMiB += moved?.memoryMiB ?? 0;
    }
    return { kind: "emptied", vms: done.length, memoryMiB };
  }

  /**
   * Moves VMs from overloaded hosts to a woken host while that improves the score. @returns the number of moved VMs.
   */
  fill(host: number): number {
    let moved = 0;
    while (moved < limits.vmsPerWokenHost && this.cpuRatioOf(host) < this.#maxCpuRatio) {
      const source = this.#busiest(host);
      const vm = source < 0 ? -1 : this.#bestVmFor(source, host);
      if (vm < 0) break;
      this.#move(vm, source, host);
      moved += 1;
    }
    return moved;
  }

  /** Improvement of the score by the best move from `source` to `target`; 0: none. */
  gainOf(source: number, target: number): number {
    const vm = this.#bestVmFor(source, target);
    return vm < 0 ? 0 : this.#table.score() - this.#table.scoreAfter(vm, target);
  }

  #bestVmFor(source: number, target: number): number {
    let [best, least] = [-1, this.#table.score()];
    for (const vm of this.#vmsOf(source)) {
      const score = this.#table.scoreAfter(vm, target);
      if (score < least) [best, least] = [vm, score];
    }
    return best;
  }

  #busiest(excluded: number): number {
    let [busiest, most] = [-1, this.#maxCpuRatio];
    for (let host = 0; host < this.#table.hostCount; host += 1)
      if (host !== excluded && this.#awake[host] === 1 && this.cpuRatioOf(host) > most)
        [busiest, most] = [host, this.cpuRatioOf(host)];
    return busiest;
  }

  /** Calculates the score only for hosts with more room than the best one so far, because this is slow. */
  #mostRoom(vm: number, source: number): number {
    const asks = this.#cluster.vms[vm]?.threads ?? 0;
    let [best, least] = [-1, Infinity];
    for (let host = 0; host < this.#table.hostCount; host += 1) {
      if (host === source || this.#awake[host] !== 1) continue;
      const cpuRatio = this.cpuRatioOf(host) + asks / (this.#cluster.hosts[host]?.threads ?? 1);
      const fill = Math.max(cpuRatio / this.#maxCpuRatio, this.#table.memoryRatioOf(host));
      if (cpuRatio > this.#maxCpuRatio || fill >= least || this.#table.scoreAfter(vm, host) === Infinity) continue;
      [best, least] = [host, fill];
    }
    return best;
  }

  #move(vm: number, source: number, target: number): void {
    this.#table.place(vm, target);
    this.#vms.move(vm, source, target);
  }

  /**
   * Returns a copy, because the list changes while callers iterate. Largest VMs first, because they are the hardest to
   * place.
   */
  #vmsOf(host: number): readonly number[] {
    const found: number[] = [];
    for (let vm = this.#vms.first(host); vm >= 0; vm = this.#vms.next(vm)) found.push(vm);
    const memoryOf = (vm: number): number => this.#cluster.vms[vm]?.memoryMiB ?? 0;
    return found.sort((one, other) => memoryOf(other) - memoryOf(one) || one - other);
  }
}

const fullScore = 100;
