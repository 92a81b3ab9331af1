import { expect, test } from "vitest";
import { limits } from "../limits.ts";
import { CopyCurve } from "./copy-curve.ts";

const sample = (second: number) => ({
  elapsedMs: second * 1000,
  memoryRemainingBytes: 10_000 - second,
  memorySentBytes: second,
  round: 1,
});

test("keeps every sample of a short copy, without values that the chart does not need", () => {
  const curve = new CopyCurve();
  const rest = { rateBps: 5, memoryTotalBytes: 10_000 };
  for (const second of [0, 1, 2]) curve.observe({ ...sample(second), ...rest });
  expect(curve.points()).toEqual([sample(0), sample(1), sample(2)]);
});

test("thins out a long copy evenly, and keeps the first and the latest sample", () => {
  const curve = new CopyCurve();
  for (let second = 0; second < 9_999; second += 1) curve.observe(sample(second));
  const points = curve.points();
  expect(points.length).toBeGreaterThan(limits.curvePoints / 2);
  expect(points.length).toBeLessThanOrEqual(limits.curvePoints + 1);
  expect([points[0], points.at(-1)]).toEqual([sample(0), sample(9_998)]);
  const gaps = new Set(points.slice(1, -1).map(({ elapsedMs }, at) => elapsedMs - (points[at]?.elapsedMs ?? 0)));
  expect(gaps.size).toBe(1);
});

test("has no points without samples", () => {
  expect(new CopyCurve().points()).toEqual([]);
});
