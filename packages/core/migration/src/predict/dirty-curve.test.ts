import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { dirtiedWithin, dirtyCurve, scaledCurve, withPulse } from "./dirty-curve.ts";
import { restingGuest } from "./dirty-curve.fixture.ts";

const sample = fc.record({
  overMs: fc.integer({ min: 1, max: 600_000 }),
  bytes: fc.integer({ min: 0, max: 2 ** 40 }),
});
const samples = fc.array(sample, { maxLength: 12 });
const ms = fc.integer({ min: 0, max: 1_000_000 });

describe("a dirty curve", () => {
  it("is a straight line to the last sample, and flatter beyond", () => {
    const curve = dirtyCurve([{ overMs: 1000, bytes: 8_000 }]);
    expect([0, 500, 1000, 4000].map((time) => dirtiedWithin(curve, time))).toEqual([0, 4_000, 8_000, 20_000]);
  });

  it("becomes flatter if the same memory is written again", () => {
    const curve = dirtyCurve([
      { overMs: 1000, bytes: 8_000 },
      { overMs: 5000, bytes: 12_000 },
    ]);
    expect([1000, 3000, 5000, 9000].map((time) => dirtiedWithin(curve, time))).toEqual([8_000, 10_000, 12_000, 14_000]);
  });

  it("averages samples over similar times", () => {
    const noisy = [6_000, 10_000, 8_000].map((bytes, index) => ({ overMs: 1000 + index, bytes }));
    expect(dirtyCurve(noisy).corners).toEqual([{ overMs: 1001, bytes: 8_000 }]);
  });

  it("levels out a slope that increases", () => {
    const curve = dirtyCurve([
      { overMs: 1000, bytes: 1_000 },
      { overMs: 2000, bytes: 4_000 },
    ]);
    expect(curve.corners).toEqual([{ overMs: 2000, bytes: 4_000 }]);
  });

  it("never falls, even if a longer sample has fewer bytes", () => {
    const curve = dirtyCurve([
      { overMs: 1000, bytes: 8_000 },
      { overMs: 4000, bytes: 5_000 },
    ]);
    expect(dirtiedWithin(curve, 4000)).toBe(8_000);
  });

  it("is zero without samples", () => {
    expect(dirtyCurve([])).toEqual(restingGuest);
    expect(dirtiedWithin(restingGuest, 10_000)).toBe(0);
  });

  it("rises and becomes flatter for all samples", async () => {
    await fc.assert(
      fc.property(samples, ms, ms, (given, one, other) => {
        const curve = dirtyCurve(given);
        const [sooner, later] = [Math.min(one, other), Math.max(one, other)];
        const [less, more] = [dirtiedWithin(curve, sooner), dirtiedWithin(curve, later)];
        expect(more).toBeGreaterThanOrEqual(less * (1 - 1e-9));
        // Concave through the origin: in twice the time, the guest dirties at most twice as much.
        expect(more * sooner).toBeLessThanOrEqual(less * later * (1 + 1e-9) + 1e-9);
      }),
    );
  });

  it("does not depend on the order of the samples", async () => {
    await fc.assert(
      fc.property(samples, (given) => {
        expect(dirtyCurve(given.toReversed())).toEqual(dirtyCurve(given));
      }),
    );
  });

  it("grows with its scale", () => {
    const curve = dirtyCurve([{ overMs: 1000, bytes: 8_000 }]);
    expect(dirtiedWithin(scaledCurve(curve, 1.5), 2000)).toBe(18_000);
  });

  it("includes the writes of an idle guest, unless there are short samples", () => {
    const mib = 1024 * 1024;
    const coarse = withPulse(dirtyCurve([{ overMs: 1000, bytes: 4.5 * mib }]));
    expect(dirtiedWithin(coarse, 1000)).toBe(4.5 * mib);
    expect(dirtiedWithin(coarse, 50) / mib).toBeCloseTo(0.18 + (4.5 - 0.18) / 20, 2);
    const fine = dirtyCurve([{ overMs: 60, bytes: mib }]);
    expect(withPulse(fine)).toBe(fine);
    expect(withPulse(restingGuest)).toBe(restingGuest);
  });
});
