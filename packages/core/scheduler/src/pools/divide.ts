/**
 * Divides an amount by shares (weighted max-min fairness). Each claimant gets at least `least` and at most `most`.
 * Those in between get the same amount for each share. Pure.
 */
import { sumOf } from "../sum-of.ts";

export interface Claimant {
  /** Relative weight, above 0. */
  readonly shares: number;
  readonly least: number;
  readonly most: number;
}

/**
 * @returns the part of each claimant. The parts add up to the amount, or to all that the claimants can use. If the
 * amount is less than all `least` parts, each gets proportionally less.
 */
export function divide(amount: number, claimants: readonly Claimant[]): readonly number[] {
  const [least, most] = [sumOf(claimants, (one) => one.least), sumOf(claimants, (one) => one.most)];
  if (most <= amount) return claimants.map((one) => one.most);
  if (least >= amount) return claimants.map((one) => (least === 0 ? 0 : (one.least * amount) / least));
  const level = levelOf(amount - least, claimants);
  return claimants.map((one) => Math.min(one.most, Math.max(one.least, level * one.shares)));
}

/** Amount for each share. Raised from 0 until the amount beyond the `least` parts is used up. */
function levelOf(amount: number, claimants: readonly Claimant[]): number {
  // A claimant's part grows between the level that gives `least` and the level that gives `most`.
  const turns = claimants
    .flatMap(({ shares, least, most }) => [
      { at: least / shares, by: shares },
      { at: most / shares, by: -shares },
    ])
    .toSorted((one, other) => one.at - other.at);
  let [level, rising, left] = [0, 0, amount];
  for (const { at, by } of turns) {
    const taken = rising * (at - level);
    if (taken >= left) break;
    left -= taken;
    level = at;
    rising += by;
  }
  return rising > 0 ? level + left / rising : level;
}
