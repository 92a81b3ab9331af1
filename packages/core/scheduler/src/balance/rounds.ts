/**
 * One round of the search, with the check results that are known so far. A short plan is searched from the beginning
 * in each round, because the costs may favour other VMs. A long plan keeps the moves that are still good. Otherwise
 * small changes of the costs would change many targets, and each new target needs checks on the hosts. Pure.
 */
import type { BalanceThreshold } from "@trunkline/model";
import { limits } from "../limits.ts";
import { byCost } from "../placement/ranking.ts";
import { rulePoints } from "../rules/rule-counts.ts";
import { improveByGain } from "../search/improve.ts";
import { inOrder } from "../search/in-order.ts";
import { placementOf } from "../search/placement.ts";
import type { Placement } from "../search/placement.ts";
import type { Step } from "../search/sequence.ts";
import type { PressureTable } from "./pressure-table.ts";

/**
 * Minimum gain of a move, in points of VMs' scores. Level 3 equals one VM that improves by 42 of 100 points. Below
 * that, more moves hardly gave VMs more resources (`bench drs-day`). Level 1 moves VMs only for must rules, like VMware
 * DRS since vSphere 7.
 */
export const minGainByThreshold: Readonly<Record<BalanceThreshold, number>> = {
  1: rulePoints.must / 2,
  2: 80,
  3: 42,
  4: 15,
  5: 3,
};

export const thresholds = [1, 2, 3, 4, 5] as const;
const minGains = thresholds.map((threshold) => minGainByThreshold[threshold]);

/** A move that costs this many points more than assumed is searched again, because another one may be better now. */
const notableCost = 10;
const rounding = 1e-6;

export interface RoundGoals {
  readonly threshold: BalanceThreshold;
  readonly maxMoves?: number | undefined;
}

interface Bounds {
  readonly minGain: number;
  readonly maxMoves: number | undefined;
}

export interface Round {
  readonly scoreBefore: number;
  readonly steps: readonly Step[];
  /** Placements of the thresholds below the requested one. */
  readonly lower: readonly Placement[];
  /** Searches the placements of the thresholds above the requested one. Call it only once. */
  readonly higher: () => readonly Placement[];
}

/** @param newTable returns the cluster before the first move. */
export function nextRound(newTable: () => PressureTable, goals: RoundGoals, before?: Round): Round {
  const isLong = before !== undefined && before.steps.length > limits.restartedPlanMoves;
  return isLong ? continued(newTable, goals, before) : fromBeginning(newTable, goals);
}

function fromBeginning(newTable: () => PressureTable, { threshold, maxMoves }: RoundGoals): Round {
  const table = newTable();
  const [scoreBefore, origins] = [table.score(), placementOf(table)];
  const levels = improveByGain(table, { minGains, surely: threshold - 1, maxMoves });
  const lower = Array.from({ length: threshold - 1 }, () => levels.next().value ?? placementOf(table));
  const wanted = levels.next().value ?? placementOf(table);
  const bounds = { minGain: minGainByThreshold[threshold], maxMoves };
  const steps = stepsTo(withUsualTargets(newTable, origins, wanted, bounds), newTable, bounds);
  return { scoreBefore, steps, lower, higher: () => [...levels] };
}

/**
 * The search decides which VMs move. In a short plan, each of them then gets the host that any other placement would
 * choose, provided that its move stays worth it and no further move becomes so.
 */
function withUsualTargets(
  newTable: () => PressureTable,
  origins: Placement,
  wanted: Placement,
  { minGain, maxMoves }: Bounds,
): Placement {
  const moved = [...wanted.keys()].filter((vm) => wanted[vm] !== origins[vm]);
  if (moved.length === 0 || moved.length > limits.restartedPlanMoves) return wanted;
  const table = newTable();
  for (const vm of moved) table.place(vm, wanted[vm] ?? -1);
  for (const vm of moved) {
    const [source, found, scoreFound] = [origins[vm] ?? -1, table.hostOf(vm), table.score()];
    table.place(vm, source);
    const below = Math.min(table.score() - minGain, scoreFound + minGain);
    const open = table.hosts.flatMap(({ name: host }, at) =>
      at === found || (at !== source && table.scoreAfter(vm, at, below) < below) ? { host, at } : [],
    );
    table.place(vm, byCost(open, ({ at }) => table.placementCost(vm, at))[0]?.at ?? found);
  }
  const usual = placementOf(table);
  if (moved.every((vm) => usual[vm] === wanted[vm])) return wanted;
  // Another target for one VM can make room for the move of another VM.
  const scoreUsual = table.score();
  improveByGain(table, { minGains: [minGain], surely: 0, maxMoves, origins }).next();
  return scoreUsual - table.score() < minGain ? usual : wanted;
}

function continued(newTable: () => PressureTable, { threshold, maxMoves }: RoundGoals, before: Round): Round {
  const table = newTable();
  const [scoreBefore, origins] = [table.score(), placementOf(table)];
  const kept = replay(table, before, minGainByThreshold[threshold]);
  const search = (first: number, surely: number) =>
    improveByGain(table, { minGains: minGains.slice(first), surely, maxMoves, origins });
  const round = { scoreBefore, steps: kept, lower: before.lower };
  // Checks only forbid moves or raise their costs, so no new move can be worth it if all steps remain.
  if (kept.length === before.steps.length) return { ...round, higher: () => [...search(threshold, -1)] };
  const replayed = placementOf(table);
  const levels = search(threshold - 1, 0);
  const wanted = levels.next().value ?? replayed;
  const isSame = !kept.some(({ isTemporary }) => isTemporary) && wanted.every((host, vm) => host === replayed[vm]);
  return {
    ...round,
    steps: isSame ? kept : stepsTo(wanted, newTable, { minGain: minGainByThreshold[threshold], maxMoves }),
    higher: () => [...levels],
  };
}

/**
 * If the placement cannot be reached, the steps up to there must be worth it by themselves. Single moves follow them,
 * because the search has left those out for the sake of that placement.
 */
function stepsTo(wanted: Placement, newTable: () => PressureTable, { minGain, maxMoves }: Bounds): readonly Step[] {
  const ordered = newTable();
  const [scoreBefore, origins] = [ordered.score(), placementOf(ordered)];
  const { steps, stuck } = inOrder(ordered.withAllMemory(), wanted);
  if (stuck.length === 0) return steps;
  const kept = scoreBefore - ordered.score() < minGain ? [] : steps;
  const table = newTable();
  for (const { vm, target } of kept) table.place(vm, target);
  const scoreKept = table.score();
  improveByGain(table, { minGains: [minGain], surely: -1, maxMoves, origins }).next();
  if (table.score() === scoreKept) return kept;
  const further = inOrder(newTable().withAllMemory(), placementOf(table));
  return further.stuck.length === 0 ? further.steps : kept;
}

/** Makes the steps that are still allowed and worth their cost. */
function replay(table: PressureTable, { scoreBefore, steps }: Round, minGain: number): readonly Step[] {
  const kept: Step[] = [];
  let lastScore = scoreBefore;
  for (const step of steps) {
    const { vm, source, target, score } = step;
    const assumedGain = lastScore - score;
    lastScore = score;
    const gain = table.hostOf(vm) === source ? table.score() - table.scoreAfter(vm, target) : -Infinity;
    if (assumedGain - gain > (gain < minGain ? rounding : notableCost)) continue;
    table.place(vm, target);
    kept.push({ ...step, score: table.score() });
  }
  return kept;
}
