import { expect, test } from "vitest";
import { ratesOf, remainingCurve } from "./curve.ts";

const points = [
  { elapsedMs: 0, memoryRemainingBytes: 1_000, memorySentBytes: 0, round: 1 },
  { elapsedMs: 500, memoryRemainingBytes: 400, memorySentBytes: 600, round: 1, dirtyRateBps: 80 },
];
const predicted = {
  totalMs: 1_500,
  downtimeMs: 10,
  bytes: 1_100,
  rounds: 2,
  converges: true,
  basis: "",
  ranges: { totalMs: { low: 1_000, high: 2_000 }, downtimeMs: { low: 5, high: 20 }, bytes: { low: 1, high: 2 } },
};

test("the predicted range starts at the same point and ends at the fastest and the slowest copy", () => {
  expect(remainingCurve(points, predicted)).toEqual({
    atMs: [0, 500, 1_000, 2_000],
    remainingBytes: [1_000, 400, null, null],
    band: { upper: [1_000, 750, 500, 0], lower: [1_000, 500, 0, 0] },
  });
});

test("without a prediction or a sample there is no range", () => {
  expect(remainingCurve(points, null).band).toBeUndefined();
  expect(remainingCurve([], predicted).band).toBeUndefined();
});

test("the transfer rate is calculated between two samples; missing values are unknown", () => {
  expect(ratesOf(points)).toEqual({ atMs: [0, 500], sentBps: [null, 9_600], dirtyBps: [null, 80] });
});

test("a sample from before the copy does not show that no memory is left", () => {
  const early = { elapsedMs: 100, memoryRemainingBytes: 0, memorySentBytes: 0, round: 0 };
  expect(remainingCurve([early, ...points.slice(1)], null).remainingBytes).toEqual([400]);
});
