/**
 * Best move of every VM, updated lazily. A move changes the load of two hosts. Moves into or out of these are evaluated
 * again at once, and the others when their VM comes near the top. With many hosts, the most attractive targets are
 * tried first, and the others only if none of these is good. So the returned move has the gain that it names, but only
 * `evaluateAll` proves that there is no better one.
 */
import { LikelyTargets } from "./likely-targets.ts";
import { placementOf } from "./placement.ts";
import type { ScoreTable } from "./score-table.ts";
import { TopGains } from "./top-gains.ts";
import { VmsByHost } from "./vms-by-host.ts";

export interface BestMove {
  readonly vm: number;
  readonly target: number;
  readonly gain: number;
}

export interface SavedMoves {
  readonly gains: Float64Array;
  readonly targets: Int32Array;
  readonly isFresh: Uint8Array;
}

export class BestMoves {
  evaluations = 0;
  readonly #table: ScoreTable;
  #minGain: number;
  readonly #likely: LikelyTargets | undefined;
  readonly #gains: TopGains;
  readonly #byHost: VmsByHost;
  readonly #targets: Int32Array;
  /** Host of each VM. A copy, because callers may change the table directly, see `restore`. */
  readonly #hosts: Int32Array;
  readonly #most: Float64Array;
  readonly #isFresh: Uint8Array;
  /**
   * 1 if all targets of the VM were evaluated since the last call of `evaluate` and since it moved. From then on, its best
   * target is tried first.
   */
  readonly #hasTriedAll: Uint8Array;
  #emptiest: number | undefined;

  constructor(table: ScoreTable, minGain = 0) {
    this.#table = table;
    this.#minGain = minGain;
    this.#likely = LikelyTargets.of(table);
    this.#gains = new TopGains(table.vmCount);
    this.#byHost = new VmsByHost(table);
    this.#targets = new Int32Array(table.vmCount);
    this.#hosts = placementOf(table);
    this.#most = new Float64Array(table.vmCount);
    this.#isFresh = new Uint8Array(table.vmCount);
    this.#hasTriedAll = new Uint8Array(table.vmCount);
    this.evaluate(minGain);
  }

  evaluate(minGain = this.#minGain): void {
    this.#minGain = minGain;
    this.#hasTriedAll.fill(0);
    for (let vm = 0; vm < this.#table.vmCount; vm += 1) {
      this.#most[vm] = this.#table.mostGain(vm);
      this.#evaluateLater(vm);
    }
  }

  evaluateAll(): void {
    for (let vm = 0; vm < this.#table.vmCount; vm += 1) {
      this.#most[vm] = this.#table.mostGain(vm);
      if (this.#begin(vm)) this.#evaluateAllTargets(vm);
    }
  }

  best(): BestMove | undefined {
    // Finds the current best move first, because it decides which of the others are worth another evaluation.
    let vm = this.#gains.top();
    while (vm >= 0 && this.#isFresh[vm] === 0) {
      this.#evaluate(vm);
      vm = this.#gains.top();
    }
    if (vm < 0) return undefined;
    const near = this.#gains.of(vm) * nearShare;
    const count = this.#isFresh.length;
    const most = this.#likely === undefined ? maxNear : maxNearOfMany;
    let evaluated = 0;
    for (
      let other = this.#gains.nextNear(0, near);
      other < count && evaluated < most;
      other = this.#gains.nextNear(other + 1, near)
    ) {
      if (this.#isFresh[other] === 1) continue;
      evaluated += 1;
      if (this.#likely !== undefined && (this.#most[other] ?? 0) <= this.#gains.of(vm)) continue;
      this.#evaluate(other);
      if (this.#gains.of(other) > this.#gains.of(vm)) vm = other;
    }
    return { vm, target: this.#targets[vm] ?? 0, gain: this.#gains.of(vm) };
  }

  /** Moves a VM and evaluates what this changes: all VMs on its new host, and its old host as a target. */
  place(vm: number, host: number): void {
    const table = this.#table;
    const left = table.hostOf(vm);
    table.place(vm, host);
    this.#byHost.move(vm, left, host);
    this.#hosts[vm] = host;
    this.#likely?.changed(left, host);
    this.#isFresh.fill(0);
    this.#emptiest = undefined;
    this.#hasTriedAll[vm] = 0;
    for (let other = this.#byHost.first(left); other >= 0; other = this.#byHost.next(other)) {
      const most = table.mostGain(other);
      this.#most[other] = most;
      if (this.#likely !== undefined && most < this.#gains.of(other)) this.#evaluateLater(other);
    }
    for (let other = this.#byHost.first(host); other >= 0; other = this.#byHost.next(other)) {
      this.#most[other] = table.mostGain(other);
      this.#evaluateLater(other);
    }
    for (const peer of table.affinities?.peersOf(vm) ?? []) {
      this.#most[peer] = table.mostGain(peer);
      this.#evaluateLater(peer);
    }
    if (this.#likely?.includes(left) !== false) this.#offerAll(left);
  }

  /** Saves the state, to restore it when all VMs are back on their hosts. */
  save(): SavedMoves {
    return { gains: this.#gains.values.slice(), targets: this.#targets.slice(), isFresh: this.#isFresh.slice() };
  }

  restore({ gains, targets, isFresh }: SavedMoves): void {
    this.#gains.setAll(gains);
    this.#targets.set(targets);
    this.#isFresh.set(isFresh);
    this.#likely?.allChanged();
    this.#emptiest = undefined;
    for (let vm = 0; vm < this.#table.vmCount; vm += 1) {
      const host = this.#table.hostOf(vm);
      if (host !== this.#hosts[vm]) this.#byHost.move(vm, this.#hosts[vm] ?? 0, host);
      this.#hosts[vm] = host;
      this.#most[vm] = this.#table.mostGain(vm);
    }
  }

  /** Evaluates this target for each VM that may gain more there than by its best move. */
  #offerAll(target: number): void {
    const score = this.#table.score();
    for (let vm = 0; vm < this.#table.vmCount; vm += 1) {
      const most = this.#most[vm] ?? 0;
      if (most < this.#minGain || most <= this.#gains.of(vm) || this.#hosts[vm] === target) continue;
      this.#offer(vm, target, score);
    }
  }

  #begin(vm: number): boolean {
    this.#isFresh[vm] = 1;
    this.#gains.set(vm, -Infinity);
    return (this.#most[vm] ?? 0) >= this.#minGain;
  }

  /** With many hosts, the upper bound stands for the gain until the VM reaches the top. Most VMs never do. */
  #evaluateLater(vm: number): void {
    const most = this.#most[vm] ?? 0;
    if (this.#likely === undefined || most === Infinity) this.#evaluate(vm);
    else {
      this.#isFresh[vm] = 0;
      this.#gains.set(vm, most < this.#minGain ? -Infinity : most);
    }
  }

  #evaluate(vm: number): void {
    if (!this.#begin(vm)) return;
    if (this.#likely === undefined) {
      this.#evaluateAllTargets(vm);
      return;
    }
    const source = this.#table.hostOf(vm);
    const score = this.#table.score();
    const hasTriedAll = this.#hasTriedAll[vm] === 1;
    const last = this.#targets[vm] ?? source;
    if (hasTriedAll && last !== source && this.#offer(vm, last, score)) return;
    for (const target of this.#table.affinities?.closeHosts(vm) ?? [])
      if (target !== source && this.#offer(vm, target, score)) return;
    for (let rank = 0; rank < this.#likely.count; rank += 1) {
      const target = this.#likely.at(rank);
      if (target !== source && this.#offer(vm, target, score)) return;
      if (rank >= minLikelyTargets && this.#isGoodEnough(vm)) return;
    }
    if (!hasTriedAll) this.#evaluateAllTargets(vm);
  }

  #isGoodEnough(vm: number): boolean {
    return this.#gains.of(vm) >= (this.#most[vm] ?? 0) * goodEnough;
  }

  #evaluateAllTargets(vm: number): void {
    this.#hasTriedAll[vm] = 1;
    const source = this.#table.hostOf(vm);
    const score = this.#table.score();
    // Of equally good targets, the first one wins.
    const first = (this.#emptiest ??= this.#mostAttractive());
    if (first >= 0 && first !== source && this.#offer(vm, first, score)) return;
    for (let target = 0; target < this.#table.hostCount; target += 1)
      if (target !== source && this.#offer(vm, target, score)) return;
  }

  #mostAttractive(): number {
    if (this.#likely !== undefined) return this.#likely.at(0);
    let [best, most] = [-1, -Infinity];
    for (let host = 0; host < this.#table.hostCount; host += 1) {
      const preference = this.#table.preference?.(host) ?? -Infinity;
      if (preference > most) [best, most] = [host, preference];
    }
    return best;
  }

  /** @returns true if no other target can be better. With much free capacity, this saves evaluating most hosts. */
  #offer(vm: number, target: number, score: number): boolean {
    this.evaluations += 1;
    const gain = score - this.#table.scoreAfter(vm, target, score - this.#gains.of(vm));
    if (gain <= this.#gains.of(vm)) return false;
    this.#gains.set(vm, gain);
    this.#targets[vm] = target;
    return gain >= (this.#most[vm] ?? Infinity) - rounding * Math.abs(score);
  }
}

/** Rounding error of a score that is a sum of many terms. */
const rounding = 1e-12;
/** If a likely target gives the VM this share of its possible gain, the others are not evaluated. */
const goodEnough = 0.5;
const minLikelyTargets = 8;
/** Moves whose last known gain is at least this share of the best one are evaluated again before the choice. */
const nearShare = 0.8;
/**
 * Maximum number of moves that are evaluated again before the choice. It is lower in clusters with many hosts, where
 * many moves have nearly the same gain.
 */
const maxNear = 50;
const maxNearOfMany = 10;
