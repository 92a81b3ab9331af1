/**
 * Finds an order in which the moves of a batch fit one after the other. Each target has room when its move starts,
 * counting the VMs that have left it before. The order matters only on hosts that are too small for all arriving VMs at
 * once. For these it is found by a depth-first search that tries no set of moves twice. Pure.
 *
 * Moves to hosts with room for all come first and are never reverted, because they take no room that others need.
 */
import { assert } from "@trunkline/model";
import type { VmId } from "@trunkline/model";
import { tightHosts } from "./host-memory.ts";
import type { HostMemory, MemoryUse } from "./host-memory.ts";

/** A move of a VM to its target, or half of a detour. */
export interface Leg extends MemoryUse {
  readonly vm: VmId;
  readonly name: string;
  readonly hop: 0 | 1;
  readonly isLast: boolean;
  readonly after: readonly VmId[];
  /** Absent: not predicted. */
  readonly predictedMs?: number | undefined;
}

export interface Ordering {
  readonly order: readonly Leg[];
  readonly stuck: readonly Leg[];
  readonly evaluations: number;
}

/**
 * @param legs in any order, which has no effect.
 * @param evaluations maximum number of evaluated moves. An order that needs more is not found.
 */
export function orderOf(legs: readonly Leg[], memory: HostMemory, evaluations: number): Ordering {
  const search = new Search(legs, memory.copy(), evaluations);
  search.complete();
  const found = new Set(search.best);
  const stuck = search.legs.filter((leg) => !found.has(leg));
  return { order: search.best, stuck, evaluations: evaluations - search.evaluationsLeft };
}

export type Length = Pick<Leg, "predictedMs" | "memoryMiB">;

/**
 * A long migration that starts last would run alone and delay the end. Predictions count in whole seconds, so that their
 * scatter does not change the order.
 */
export function longestFirst(left: Length, right: Length): number {
  const seconds = ({ predictedMs = 0 }: Length): number => Math.round(predictedMs / 1000);
  return seconds(right) - seconds(left) || right.memoryMiB - left.memoryMiB;
}

class Search {
  readonly legs: readonly Leg[];
  best: readonly Leg[] = [];
  evaluationsLeft: number;
  readonly #memory: HostMemory;
  readonly #order: Leg[] = [];
  readonly #gone = new Set<Leg>();
  readonly #arrived = new Set<VmId>();
  readonly #onTheirWay = new Set<VmId>();
  readonly #tried = new Set<string>();
  readonly #safe: readonly Leg[];
  readonly #hard: readonly Leg[];

  constructor(legs: readonly Leg[], memory: HostMemory, evaluations: number) {
    this.#memory = memory;
    this.evaluationsLeft = evaluations;
    const tight = tightHosts(legs, memory);
    // Try first the moves that free memory on a tight host, then the longest ones.
    const frees = ({ source }: Leg): number => Number(!tight.has(source));
    this.legs = legs.toSorted(
      (left, right) => frees(left) - frees(right) || longestFirst(left, right) || byName(left, right),
    );
    this.#safe = this.legs.filter(({ target }) => !tight.has(target));
    this.#hard = this.legs.filter(({ target }) => tight.has(target));
  }

  /**
   * Adds all remaining moves to the order.
   * @returns false if this is impossible. The order is then as before the call.
   */
  complete(): boolean {
    const before = this.#order.length;
    this.#takeSafe();
    if (this.#order.length > this.best.length) this.best = [...this.#order];
    if (this.#order.length === this.legs.length || this.#tryEach()) return true;
    while (this.#order.length > before) this.#revert();
    return false;
  }

  #tryEach(): boolean {
    // The key contains only moves to tight hosts. They determine which of the other moves are possible.
    const key = this.#hard.map((leg) => (this.#gone.has(leg) ? "1" : "0")).join("");
    if (this.#tried.has(key) || this.evaluationsLeft <= 0) return false;
    this.#tried.add(key);
    for (const leg of this.#hard) {
      if (this.evaluationsLeft <= 0) return false;
      if (!this.#isReady(leg) || !this.#memory.fits(leg)) continue;
      this.#take(leg);
      if (this.complete()) return true;
      this.#revert();
    }
    return false;
  }

  #takeSafe(): void {
    for (let before = -1; before < this.#order.length;) {
      before = this.#order.length;
      for (const leg of this.#safe) if (this.#isReady(leg)) this.#take(leg);
    }
  }

  #isReady(leg: Leg): boolean {
    this.evaluationsLeft -= 1;
    if (this.#gone.has(leg)) return false;
    return leg.hop === 1 ? this.#onTheirWay.has(leg.vm) : leg.after.every((vm) => this.#arrived.has(vm));
  }

  #take(leg: Leg): void {
    this.#order.push(leg);
    this.#gone.add(leg);
    (leg.isLast ? this.#arrived : this.#onTheirWay).add(leg.vm);
    this.#memory.arrive(leg);
    this.#memory.depart(leg);
  }

  #revert(): void {
    const leg = this.#order.pop();
    assert(leg !== undefined, "only a move that was made can be reverted");
    this.#gone.delete(leg);
    (leg.isLast ? this.#arrived : this.#onTheirWay).delete(leg.vm);
    this.#memory.takeBack(leg);
  }
}

export function byName(left: Leg, right: Leg): number {
  if (left.name !== right.name) return left.name < right.name ? -1 : 1;
  if (left.vm !== right.vm) return left.vm < right.vm ? -1 : 1;
  return left.hop - right.hop;
}
