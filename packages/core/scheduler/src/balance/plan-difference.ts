/**
 * Compares two plans for the same cluster. Moves in the first plan only are `missing`, moves in the second only are
 * `added`. The same VM with another target is another move. Pure.
 */
import type { Recommendation } from "@trunkline/model";

export interface PlanDifference {
  readonly missing: readonly Recommendation[];
  readonly added: readonly Recommendation[];
}

export function planDifference(first: readonly Recommendation[], second: readonly Recommendation[]): PlanDifference {
  return { missing: without(first, second), added: without(second, first) };
}

function without(moves: readonly Recommendation[], others: readonly Recommendation[]): readonly Recommendation[] {
  const made = new Set(others.map(courseOf));
  return moves.filter((move) => !move.isTemporary && !made.has(courseOf(move)));
}

const courseOf = ({ vm, target }: Recommendation): string => `${vm} ${target}`;
