/**
 * Estimates the difference between A and B from runs with the same seeds: the mean difference with its 95 % confidence
 * interval (paired Student's t). Pairing removes the variation between seeds, so that few seeds are sufficient.
 */
import { assert } from "@trunkline/model";

export interface Difference {
  readonly mean: number;
  /** Bounds of the interval. Null for a single pair. */
  readonly low: number | null;
  readonly high: number | null;
}

/**
 * @param a figures of A, one for each seed, at least one.
 * @param b figures of B for the same seeds in the same order.
 */
export function pairedDifference(a: readonly number[], b: readonly number[]): Difference {
  assert(a.length === b.length && a.length > 0, "each figure of A has one of B");
  const differences = b.map((value, at) => value - (a[at] ?? 0));
  const count = differences.length;
  const mean = differences.reduce((sum, value) => sum + value, 0) / count;
  if (count === 1) return { mean, low: null, high: null };
  const squares = differences.reduce((sum, value) => sum + (value - mean) ** 2, 0);
  const half = (tOf(count - 1) * Math.sqrt(squares / (count - 1))) / Math.sqrt(count);
  return { mean, low: mean - half, high: mean + half };
}

/**
 * Returns the 97.5 % quantile of Student's t distribution. Few degrees of freedom: table of the NIST/SEMATECH
 * e-Handbook of Statistical Methods, 1.3.6.7.2. More degrees: series of Abramowitz and Stegun, 26.7.5, accurate to
 * three digits there.
 */
export function tOf(degrees: number): number {
  const z = 1.959964;
  const first = (z ** 3 + z) / 4;
  const second = (5 * z ** 5 + 16 * z ** 3 + 3 * z) / 96;
  const third = (3 * z ** 7 + 19 * z ** 5 + 17 * z ** 3 - 15 * z) / 384;
  return tabled[degrees - 1] ?? z + first / degrees + second / degrees ** 2 + third / degrees ** 3;
}

const tabled: readonly number[] = [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228];
