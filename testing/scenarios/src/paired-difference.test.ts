import { expect, it } from "vitest";
import { pairedDifference, tOf } from "./paired-difference.ts";

it.each([
  [1, 12.706],
  [10, 2.228],
  [11, 2.201],
  [19, 2.093],
  [30, 2.042],
  [99, 1.984],
])("the t value for %i degrees of freedom matches the published table", (degrees, expected) => {
  expect(tOf(degrees)).toBeCloseTo(expected, 3);
});

it("differences between seeds do not widen the confidence interval", () => {
  // The additional sleep of ten patients, published by Student (1908). t.test(paired = TRUE) of R returns 0.70 to 2.46.
  const first = [0.7, -1.6, -0.2, -1.2, -0.1, 3.4, 3.7, 0.8, 0, 2];
  const second = [1.9, 0.8, 1.1, 0.1, -0.1, 4.4, 5.5, 1.6, 4.6, 3.4];
  const { mean, low, high } = pairedDifference(first, second);
  expect(mean).toBeCloseTo(1.58, 6);
  expect(low).toBeCloseTo(0.7001, 3);
  expect(high).toBeCloseTo(2.4599, 3);
});

it("a single pair has a difference, but no confidence interval", () => {
  expect(pairedDifference([3], [1])).toEqual({ mean: -2, low: null, high: null });
});
