/**
 * Finds two moves that help only together, for example because the first one makes room for the second. Tries the least
 * harmful first moves first, until the evaluations are used up. Moves without a common host gain nothing together, so
 * they are left out. The first move is always allowed at once. Two VMs may also swap places, each using the room that
 * the other leaves.
 */
import type { ScoreTable } from "./score-table.ts";

export interface PairMove {
  readonly first: { readonly vm: number; readonly target: number };
  readonly second: { readonly vm: number; readonly target: number };
  /** True if neither move is allowed before the other. One VM then has to wait on a third host. */
  readonly needsDetour: boolean;
  readonly gain: number;
}

interface Opening {
  readonly vm: number;
  readonly target: number;
  readonly score: number;
}

/** Leaves the table unchanged. @returns the best pair, if there is one, and the number of evaluated moves. */
export function bestPair(
  table: ScoreTable,
  evaluations: number,
): { readonly pair: PairMove | undefined; readonly evaluations: number } {
  const before = table.score();
  const pairs = new Pairs(table, evaluations);
  for (const { vm, target } of openingsOf(table, evaluations)) {
    if (pairs.evaluations >= evaluations) break;
    pairs.tryAfter(vm, target);
  }
  pairs.trySwaps();
  const { best } = pairs;
  if (best === undefined) return { pair: undefined, evaluations: pairs.evaluations };
  const { score, ...moves } = best;
  return { pair: { ...moves, gain: before - score }, evaluations: pairs.evaluations };
}

/** Possible first moves, the least harmful first. In large clusters only every n-th VM is considered. */
function openingsOf(table: ScoreTable, evaluations: number): readonly Opening[] {
  const { vmCount, hostCount } = table;
  const stride = Math.max(1, Math.ceil((vmCount * hostCount) / evaluations));
  const scores = new Float64Array(Math.ceil(vmCount / stride) * hostCount);
  for (let row = 0; row * stride < vmCount; row += 1)
    for (let target = 0; target < hostCount; target += 1) {
      const vm = row * stride;
      scores[row * hostCount + target] = target === table.hostOf(vm) ? Infinity : table.scoreAfter(vm, target);
    }
  const worst = scores.toSorted()[Math.ceil(evaluations / vmCount)] ?? Infinity;
  const openings: Opening[] = [];
  for (const [index, score] of scores.entries())
    if (score < Infinity && score <= worst)
      openings.push({ vm: Math.floor(index / hostCount) * stride, target: index % hostCount, score });
  return openings.toSorted((one, other) => one.score - other.score || one.vm - other.vm || one.target - other.target);
}

/** Cost of a swap in evaluated moves: both hosts are evaluated twice, and rules are tried. */
const swapEvaluations = 4;

class Pairs {
  evaluations = 0;
  best: (Omit<PairMove, "gain"> & { readonly score: number }) | undefined;
  readonly #table: ScoreTable;
  readonly #maxEvaluations: number;

  constructor(table: ScoreTable, evaluations: number) {
    this.#table = table;
    this.#maxEvaluations = evaluations;
  }

  tryAfter(vm: number, target: number): void {
    const table = this.#table;
    const source = table.hostOf(vm);
    table.place(vm, target);
    const first = { vm, target };
    for (let other = 0; other < table.vmCount && this.evaluations < this.#maxEvaluations; other += 1) {
      if (other === vm) continue;
      const host = table.hostOf(other);
      // The second move must start or end at one of the two hosts of the first move.
      if (host === source || host === target)
        for (let next = 0; next < table.hostCount; next += 1) this.#consider(first, other, host, next);
      else {
        this.#consider(first, other, host, source);
        this.#consider(first, other, host, target);
      }
    }
    table.place(vm, source);
  }

  /** VMs with the most to gain first. Swaps have their own limit, so that large clusters get some as well. */
  trySwaps(): void {
    const table = this.#table;
    if (table.scoreAfterSwap === undefined) return;
    const vms = Array.from({ length: table.vmCount }, (_, vm) => vm);
    const most = vms.map((vm) => table.mostGain(vm));
    const order = vms.toSorted((one, other) => (most[other] ?? 0) - (most[one] ?? 0) || one - other);
    const end = this.evaluations + this.#maxEvaluations;
    for (let first = 0; first < order.length; first += 1)
      for (let second = first + 1; second < order.length; second += 1) {
        if (this.evaluations >= end) return;
        const [one, other] = [order[first] ?? 0, order[second] ?? 0];
        if (table.hostOf(one) !== table.hostOf(other)) this.#swap(one, other);
      }
  }

  #swap(one: number, other: number): void {
    const table = this.#table;
    this.evaluations += swapEvaluations;
    const score = table.scoreAfterSwap?.(one, other) ?? Infinity;
    if (score >= (this.best?.score ?? Infinity)) return;
    const [first, second] = [
      { vm: one, target: table.hostOf(other) },
      { vm: other, target: table.hostOf(one) },
    ];
    const isAllowed = (move: PairMove["first"]): boolean => table.scoreAfter(move.vm, move.target) < Infinity;
    this.best = { first, second, needsDetour: !isAllowed(first) && !isAllowed(second), score };
  }

  #consider(first: PairMove["first"], vm: number, host: number, target: number): void {
    if (host === target) return;
    this.evaluations += 1;
    const score = this.#table.scoreAfter(vm, target);
    if (score < (this.best?.score ?? Infinity))
      this.best = { first, second: { vm, target }, needsDetour: false, score };
  }
}
