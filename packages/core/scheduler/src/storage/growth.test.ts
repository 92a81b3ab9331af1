import { expect, it } from "vitest";
import { fullAt, growthPerDay } from "./growth.ts";

const dayMs = 86_400_000;
/** Samples of every two hours. @param usedGb by day, with fractions. */
const samples = (days: number, usedGb: (day: number) => number) =>
  Array.from({ length: days * 12 + 1 }, (_, slot) => ({
    at: new Date((slot / 12) * dayMs).toISOString(),
    usedBytes: usedGb(slot / 12) * 1e9,
  }));

it("the growth of a pool is its median growth per day, so one new disk does not count", () => {
  expect(
    growthPerDay(
      samples(7, (day) => 100 + 5 * day),
      7 * dayMs,
    ),
  ).toBeCloseTo(5e9);
  expect(
    growthPerDay(
      samples(7, (day) => (day < 5 ? 100 : 400)),
      7 * dayMs,
    ),
  ).toBe(0);
  expect(
    growthPerDay(
      samples(7, (day) => 100 + 20 * Math.floor(day)),
      7 * dayMs,
    ),
  ).toBeCloseTo(20e9);
});

it("the growth is unknown until a pool has been observed for three days in the last week", () => {
  expect(
    growthPerDay(
      samples(2, (day) => day),
      2 * dayMs,
    ),
  ).toBeNull();
  expect(
    growthPerDay(
      samples(7, (day) => day),
      30 * dayMs,
    ),
  ).toBeNull();
});

it("a pool that grows by 5 GB per day and has 10 GB left is full in two days", () => {
  expect(fullAt(10e9, 5e9, 0)).toBe("1970-01-03T00:00:00.000Z");
  for (const growth of [null, 0, -5e9, 1]) expect(fullAt(10e9, growth, 0)).toBeNull();
});
