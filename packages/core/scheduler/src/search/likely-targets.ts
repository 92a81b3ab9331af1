/**
 * The most attractive target hosts for any VM, kept in order while hosts change. Used only with so many hosts that
 * evaluating all of them each time would take too long.
 */
import type { ScoreTable } from "./score-table.ts";

export class LikelyTargets {
  readonly count = likelyCount;
  readonly #preferenceOf: (host: number) => number;
  readonly #order: Int32Array;
  readonly #preferences: Float64Array;

  static of(table: ScoreTable): LikelyTargets | undefined {
    const { hostCount } = table;
    if (table.preference === undefined || !hasManyHosts(table)) return undefined;
    return new LikelyTargets(hostCount, (host) => table.preference?.(host) ?? 0);
  }

  private constructor(hostCount: number, preferenceOf: (host: number) => number) {
    this.#preferenceOf = preferenceOf;
    this.#order = Int32Array.from({ length: hostCount }, (_, host) => host);
    this.#preferences = new Float64Array(hostCount);
    this.allChanged();
  }

  at(rank: number): number {
    return this.#order[rank] ?? -1;
  }

  includes(host: number): boolean {
    return this.#compare(host, this.at(this.count)) < 0;
  }

  changed(...hosts: readonly number[]): void {
    for (const host of hosts) {
      const before = this.#rankOf(host, this.#order.length);
      this.#order.copyWithin(before, before + 1);
      this.#preferences[host] = this.#preferenceOf(host);
      const rank = this.#rankOf(host, this.#order.length - 1);
      this.#order.copyWithin(rank + 1, rank);
      this.#order[rank] = host;
    }
  }

  allChanged(): void {
    for (let host = 0; host < this.#preferences.length; host += 1) this.#preferences[host] = this.#preferenceOf(host);
    this.#order.sort((one, other) => this.#compare(one, other));
  }

  /** Number of better hosts among the first `count`, by binary search. */
  #rankOf(host: number, count: number): number {
    let low = 0;
    let high = count;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#compare(this.at(middle), host) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Hosts with equal appeal are ordered by index, so that the order does not depend on earlier moves. */
  #compare(one: number, other: number): number {
    return (this.#preferences[other] ?? 0) - (this.#preferences[one] ?? 0) || one - other;
  }
}

const likelyCount = 48;

export const hasManyHosts = ({ hostCount }: Pick<ScoreTable, "hostCount">): boolean => hostCount >= 2 * likelyCount;
