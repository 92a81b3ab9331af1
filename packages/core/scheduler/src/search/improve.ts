/**
 * Searches for a better placement. Repeats the move that helps most, then tries groups and pairs of moves that help only together.
 * If the number of moves is limited, it replaces moves by better ones. In small clusters it also perturbs the placement: it puts a VM on a random host and lets the others adapt. Changes
 * that gain too little for their number of moves are reverted. Pure, and the same for the same input.
 */
import { limits } from "../limits.ts";
import { BestMoves } from "./best-moves.ts";
import { bestPair } from "./pair-moves.ts";
import { placementOf } from "./placement.ts";
import type { Placement } from "./placement.ts";
import type { ScoreTable } from "./score-table.ts";
import { sumOf } from "../sum-of.ts";
import { bestGathering, circlesOf } from "./gather-moves.ts";
import type { Move } from "./gather-moves.ts";

export interface SearchGoals {
  /** Minimum gains of a move in points of the score, in descending order. Each has its own placement. */
  readonly minGains: readonly number[];
  /** Index of the minimum gain for which the search proves that no move is left. For the others this is only likely. */
  readonly surely: number;
  readonly maxMoves?: number | undefined;
  /** Placement before the first move, if the table already contains moves. */
  readonly origins?: Placement;
  readonly evaluations?: number;
}

/**
 * A search with a lower minimum gain continues where one with a higher gain ends. So one search returns all placements,
 * each on demand. Leaves the VMs in the table as in the last returned placement.
 */
export function* improveByGain(table: ScoreTable, goals: SearchGoals): Generator<Placement, void, undefined> {
  const { minGains, surely } = goals;
  const search = new Search(table, goals);
  for (const [index, minGain] of minGains.entries()) {
    search.descendTo(minGain, index === surely);
    if (index === surely) search.revise();
    if (index === surely && table.vmCount * table.hostCount <= limits.perturbedClusterSize) search.perturb();
    yield placementOf(table);
  }
}

class Search {
  readonly #moves: BestMoves;
  readonly #table: ScoreTable;
  readonly #origins: Placement;
  readonly #maxMoves: number;
  #minGain: number;
  readonly #moved = new Set<number>();
  #pairEvaluations: number;
  #gatherEvaluations: number = limits.gatherEvaluations;
  #maxEvaluations: number;
  #undo: { readonly vm: number; readonly host: number }[] = [];

  constructor(
    table: ScoreTable,
    { maxMoves = Infinity, minGains, origins, evaluations = limits.balanceEvaluations }: SearchGoals,
  ) {
    this.#table = table;
    this.#origins = origins ?? placementOf(table);
    if (origins !== undefined)
      for (let vm = 0; vm < table.vmCount; vm += 1) if (table.hostOf(vm) !== origins[vm]) this.#moved.add(vm);
    this.#maxMoves = maxMoves;
    this.#minGain = Math.max(minGains[0] ?? 0, minDifference);
    this.#maxEvaluations = evaluations;
    // In larger clusters, nearly every useful pair contains a move that helps alone.
    this.#pairEvaluations = table.vmCount * table.hostCount > limits.pairEvaluations ? 0 : limits.pairEvaluations;
    this.#moves = new BestMoves(table, this.#minGain);
  }

  get #isOver(): boolean {
    return this.#moves.evaluations > this.#maxEvaluations;
  }

  descendTo(minGain: number, surely: boolean): void {
    const before = this.#minGain;
    this.#minGain = Math.max(minGain, minDifference);
    if (this.#isOver || this.#moved.size >= this.#maxMoves) return;
    if (this.#minGain !== before) this.#moves.evaluate(this.#minGain);
    if (surely) this.#descend();
    else this.#takeBest();
  }

  #descend(): void {
    for (;;) {
      this.#takeBest();
      if (this.#moved.size >= this.#maxMoves || this.#isOver) return;
      this.#moves.evaluateAll();
      if ((this.#moves.best()?.gain ?? 0) < this.#minGain && !this.#gather() && !this.#takePair()) return;
    }
  }

  /** Improves the placement without more moves. A move that was the best at its time may help little after later ones. */
  revise(): void {
    this.#exchangeAll();
    if (this.#swapTargets()) this.#descend();
  }

  /** Takes each move back and makes the best other one, if all allowed moves are used. */
  #exchangeAll(): void {
    for (let pass = 0; pass < maxExchangePasses && this.#moved.size >= this.#maxMoves; pass += 1) {
      this.#moves.evaluate();
      const before = this.#table.score();
      for (const vm of Array.from(this.#moved)) if (this.#moved.has(vm) && !this.#isOver) this.#exchange(vm);
      if (before - this.#table.score() <= minDifference) return;
    }
  }

  #exchange(vm: number): void {
    const [before, origin] = [this.#table.score(), this.#origins[vm] ?? 0];
    if (this.#table.scoreAfter(vm, origin) === Infinity) return;
    this.#undo = [];
    this.#place(vm, origin);
    this.#takeBest();
    if (before - this.#table.score() > minDifference) return;
    for (const { vm: moved, host } of this.#undo.toReversed())
      if (this.#table.hostOf(moved) !== host) this.#place(moved, host);
  }

  /** Lets pairs of moved VMs swap their targets. @returns false if no swap gains enough. */
  #swapTargets(): boolean {
    const table = this.#table;
    const moved = Array.from(this.#moved);
    if (table.scoreAfterSwap === undefined || moved.length > maxSwappedVms) return false;
    const before = table.score();
    const partners = moved.filter((vm) => this.#mayGainBySwap(vm));
    const ordered = [...new Set([...partners, ...moved])];
    for (const [index, vm] of partners.entries())
      for (const other of ordered.slice(index + 1)) {
        const host = table.hostOf(vm);
        const otherHost = table.hostOf(other);
        if (host === otherHost || !this.#moved.has(vm) || !this.#moved.has(other)) continue;
        if (table.score() - table.scoreAfterSwap(vm, other) < this.#minGain) continue;
        this.#place(vm, otherHost);
        this.#place(other, host);
      }
    return table.score() < before;
  }

  /** The gain of a swap is at most the sum of both upper bounds, so one bound must reach half of the minimum. */
  #mayGainBySwap(vm: number): boolean {
    return this.#table.mostGain(vm) >= this.#minGain / 2;
  }

  /** Perturbs the placement, to find improvements that need three or more moves. */
  perturb(): void {
    if (this.#moved.size >= this.#maxMoves) return;
    const rounds = Math.min(limits.perturbations, (this.#table.vmCount * this.#table.hostCount) / movesPerPerturbation);
    const end = Math.min(this.#maxEvaluations, this.#moves.evaluations + limits.perturbationEvaluations);
    for (let hasFound = true; hasFound && this.#moves.evaluations < end;) {
      hasFound = false;
      // Each round uses the same random numbers, so that a second search from the same result finds nothing new.
      const draw = draws(1);
      for (let round = 0; round < rounds && this.#moves.evaluations < end; round += 1)
        if (this.#perturb(draw)) hasFound = true;
      this.#moves.evaluate(this.#minGain);
      if (hasFound) this.#descend();
    }
  }

  #takeBest(minGain = this.#minGain): void {
    while (!this.#isOver) {
      const { vm, target, gain } = this.#moves.best() ?? noMove;
      if (gain < minGain || (this.#moved.size >= this.#maxMoves && !this.#moved.has(vm))) return;
      this.#place(vm, target);
    }
  }

  /**
   * Puts a random VM on a random host and lets the others adapt. @returns false if this gains too little and was
   * reverted.
   */
  #perturb(draw: () => number): boolean {
    const table = this.#table;
    const [before, countBefore] = [table.score(), this.#moved.size];
    const saved = this.#moves.save();
    this.#undo = [];
    const [vm, target] = [Math.floor(draw() * table.vmCount), Math.floor(draw() * table.hostCount)];
    this.#makeRoom(vm, target, draw);
    if (target !== table.hostOf(vm) && table.scoreAfter(vm, target) < Infinity) this.#place(vm, target);
    if (this.#undo.length > 0) {
      this.#moves.evaluate(minDifference);
      this.#takeBest(minDifference);
    }
    const gain = before - table.score();
    const added = this.#moved.size - countBefore;
    if (this.#moved.size <= this.#maxMoves && gain > minDifference && gain >= this.#minGain * Math.max(1, added))
      return true;
    this.#revert();
    this.#moves.restore(saved);
    return false;
  }

  #makeRoom(vm: number, target: number, draw: () => number): void {
    const table = this.#table;
    for (let tried = 0; tried < maxVmsMakingRoom && table.scoreAfter(vm, target) === Infinity; tried += 1) {
      const [other, elsewhere] = [Math.floor(draw() * table.vmCount), Math.floor(draw() * table.hostCount)];
      // Choose another VM on the target, and a host that accepts this VM. Both searches start at a random index.
      const leaving = this.#next(table.vmCount, other, (each) => each !== vm && table.hostOf(each) === target);
      if (leaving === undefined) return;
      const place = this.#next(
        table.hostCount,
        elsewhere,
        (host) => host !== target && table.scoreAfter(leaving, host) < Infinity,
      );
      if (place !== undefined) this.#place(leaving, place);
    }
  }

  #next(count: number, from: number, isMeant: (index: number) => boolean): number | undefined {
    for (let step = 0; step < count; step += 1) if (isMeant((from + step) % count)) return (from + step) % count;
    return undefined;
  }

  #revert(): void {
    for (const { vm, host } of this.#undo.toReversed()) {
      this.#table.place(vm, host);
      this.#count(vm, host);
    }
  }

  /** Tries the circles that lose most first. @returns false if none is worth its moves. */
  #gather(): boolean {
    const table = this.#table;
    const { affinities } = table;
    if (affinities === undefined || this.#gatherEvaluations <= 0) return false;
    const priceOf = (moves: readonly Move[]): number => {
      const added = sumOf(moves, (move) => this.#added(move));
      return this.#moved.size + added > this.#maxMoves ? Infinity : this.#minGain * Math.max(1, added);
    };
    const circles = circlesOf(table, affinities)
      .map((circle) => ({ circle, lost: sumOf(circle, (vm) => affinities.at(vm, table.hostOf(vm))) }))
      .filter(({ lost }) => lost >= 2 * this.#minGain)
      .toSorted((one, other) => other.lost - one.lost);
    let hasMoved = false;
    for (const { circle } of circles) {
      if (this.#gatherEvaluations <= 0 || this.#moved.size >= this.#maxMoves) break;
      const { moves, evaluations } = bestGathering(table, affinities, circle, priceOf);
      this.#gatherEvaluations -= evaluations;
      for (const { vm, target } of moves) this.#place(vm, target);
      hasMoved ||= moves.length > 0;
    }
    return hasMoved;
  }

  #takePair(): boolean {
    if (this.#pairEvaluations <= 0) return false;
    const { pair, evaluations } = bestPair(this.#table, this.#pairEvaluations);
    this.#pairEvaluations -= evaluations / pairSearches;
    if (pair === undefined) return false;
    const { first, second, needsDetour, gain } = pair;
    const added = this.#added(first) + this.#added(second);
    const moves = Math.max(1, added + Number(needsDetour));
    if (this.#moved.size + added > this.#maxMoves || gain < this.#minGain * moves) return false;
    this.#place(first.vm, first.target);
    this.#place(second.vm, second.target);
    return true;
  }

  /** By how much this move changes the number of VMs that are not on their original host: 1, 0 or -1. */
  #added({ vm, target }: { readonly vm: number; readonly target: number }): number {
    return Number(target !== this.#origins[vm]) - Number(this.#moved.has(vm));
  }

  #place(vm: number, host: number): void {
    this.#undo.push({ vm, host: this.#table.hostOf(vm) });
    this.#moves.place(vm, host);
    this.#count(vm, host);
  }

  #count(vm: number, host: number): void {
    if (host === this.#origins[vm]) this.#moved.delete(vm);
    else this.#moved.add(vm);
  }
}

const noMove = { vm: 0, target: 0, gain: -Infinity } as const;

/** Minimum difference of scores that counts. Smaller ones are rounding errors, and could make the search endless. */
const minDifference = 1e-9;

const maxExchangePasses = 3;
/** The number of pairs grows with the square. */
const maxSwappedVms = 400;
const pairSearches = 2;
const movesPerPerturbation = 3;
const maxVmsMakingRoom = 5;

/**
 * Reproducible random numbers between 0 and 1: the generator by Park and Miller (Communications of the ACM 31(10),
 * 1988).
 */
function draws(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
}
