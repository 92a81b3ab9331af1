/**
 * Simulates the cluster with hosts asleep or awake. Uses the pressure table of load balancing, so that rules, memory,
 * uplinks and score are the same. VMs have their expected demand instead of their current demand.
 */
import { copiedMiBOf } from "../balance/cluster.ts";
import type { BalanceCluster } from "../balance/cluster.ts";
import { PressureTable } from "../balance/pressure-table.ts";
import { limits } from "../limits.ts";
import { VmsByHost } from "../search/vms-by-host.ts";
import { minGainByThreshold } from "../balance/rounds.ts";
import { sumOf } from "../sum-of.ts";
import type { Arrival } from "../evacuation/arrival.ts";

export type Emptied =
  | {
      readonly kind: "emptied";
      readonly moves: readonly Pick<Arrival, "vm" | "target">[];
      readonly memoryMiB: number;
      readonly undo: () => void;
    }
  | { readonly kind: "held"; readonly vm: string; readonly why: string };

export class WhatIf {
  readonly #cluster: BalanceCluster;
  readonly #table: PressureTable;
  readonly #vms: VmsByHost;
  /** Awake hosts, as 1 at the index of the host. The caller owns this array and changes it between calls. */
  readonly #awake: Uint8Array;
  readonly #maxCpuRatio: number;
  readonly #maxMemoryRatio: number;

  /**
   * @param factor expected demand divided by current demand.
   * @param maxCpuRatio maximum CPU use of a host, 0 to 1. No VM moves to a host that would exceed it.
   * @param maxMemoryRatio the same for its memory demand, because load balancing would relieve a fuller host at once.
   */
  constructor(cluster: BalanceCluster, awake: Uint8Array, factor: number, maxCpuRatio: number, maxMemoryRatio: number) {
    this.#cluster = cluster;
    this.#awake = awake;
    this.#maxCpuRatio = maxCpuRatio;
    this.#maxMemoryRatio = maxMemoryRatio;
    const vms = cluster.vms.map((vm) => ({ ...vm, threads: vm.threads * factor, resting: null }));
    this.#table = new PressureTable(
      { ...cluster, vms },
      {
        isForbidden: (_, host) => awake[host] !== 1,
        isReturn: () => false,
        costOf: () => 0,
        targetCostOf: () => 0,
      },
    ).withAllMemory();
    this.#vms = new VmsByHost(this.#table);
  }

  score(): number {
    const { vmCount } = this.#cluster;
    return vmCount === 0 ? fullScore : fullScore - this.#table.lostPoints() / vmCount;
  }

  cpuRatioOf(host: number): number {
    return this.#table.cpuRatioOf(host);
  }

  /** Moves each VM of the host to its cheapest target. If one VM cannot leave, all of them return. */
  empty(host: number): Emptied {
    const { vms, hosts } = this.#cluster;
    const done: { readonly vm: number; readonly target: number }[] = [];
    const undo = (): void => {
      for (const { vm, target } of done.toReversed()) this.#move(vm, target, host);
    };
    const held = (vm: number, why: string): Emptied => {
      undo();
      return { kind: "held", vm: vms[vm]?.vm.name ?? "a VM", why };
    };
    const traffic = new Map(this.#vmsOf(host).map((vm) => [vm, this.#table.trafficPointsAt(vm, host)]));
    for (const vm of traffic.keys()) {
      const target = this.#cheapest(vm, host);
      if (target < 0) return held(vm, "no other awake host has room for it");
      this.#move(vm, host, target);
      done.push({ vm, target });
    }
    // Standby must not cause a detour that load balancing would end.
    for (const { vm, target } of done)
      if (this.#table.trafficPointsAt(vm, target) - (traffic.get(vm) ?? 0) >= minGainByThreshold[3])
        return held(
          vm,
          `on ${hosts[target]?.name}, it would exchange ${this.#table.detourOf(vm, target) ?? "more traffic over the switches"}`,
        );
    const moves = done.flatMap(({ vm, target }) => {
      const [moved, name] = [vms[vm], hosts[target]?.name];
      return moved === undefined || name === undefined
        ? []
        : [moved.vm, ...moved.others].map(({ id }) => ({ vm: id, target: name }));
    });
    return { kind: "emptied", moves, memoryMiB: sumOf(done, ({ vm }) => this.#copiedMiBOf(vm)), undo };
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

  #cheapest(vm: number, source: number): number {
    const { threads: asks = 0, demandMiB = 0 } = this.#cluster.vms[vm] ?? {};
    let [best, least] = [-1, Infinity];
    for (let host = 0; host < this.#table.hostCount; host += 1) {
      if (host === source || this.#awake[host] !== 1) continue;
      const cpuRatio = this.cpuRatioOf(host) + asks / (this.#cluster.hosts[host]?.threads ?? 1);
      const memoryRatio =
        this.#table.memoryDemandRatioOf(host) + demandMiB / (this.#cluster.hosts[host]?.memoryMiB ?? 1);
      if (cpuRatio > this.#maxCpuRatio || memoryRatio > this.#maxMemoryRatio) continue;
      const fullness = this.#table.fullnessWith(vm, host);
      const cost = this.#table.scoreAfter(vm, host, least - fullness) + fullness;
      if (cost < least) [best, least] = [host, cost];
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
    return found.sort((one, other) => this.#copiedMiBOf(other) - this.#copiedMiBOf(one) || one - other);
  }

  #copiedMiBOf(vm: number): number {
    const found = this.#cluster.vms[vm];
    return found === undefined ? 0 : copiedMiBOf(found);
  }
}

const fullScore = 100;
