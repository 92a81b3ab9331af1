import * as fc from "fast-check";
import { expect, it } from "vitest";
import { isOutrun, nextCopyRate } from "./pace.ts";

const sample = { flushMs: 5, usualFlushMs: 6, copiedBps: 1.5e9, limitBps: undefined, askedBps: undefined } as const;

it("a copy without a limit stays so while the guest's flushes are fast", () => {
  expect(nextCopyRate(sample)).toBeUndefined();
  expect(nextCopyRate({ ...sample, flushMs: undefined })).toBeUndefined();
});

it("a copy slows down by a third when flushes take too long, and recovers afterwards", () => {
  expect(nextCopyRate({ ...sample, flushMs: 20 })).toBe(1e9);
  expect(nextCopyRate({ ...sample, flushMs: 9, usualFlushMs: 3 })).toBe(1e9);
  expect(nextCopyRate({ ...sample, flushMs: 14, limitBps: 1e9 })).toBe(1e9);
  expect(nextCopyRate({ ...sample, limitBps: 1e9 })).toBe(1.25e9);
  expect(nextCopyRate({ ...sample, flushMs: 99, limitBps: 1e9, fullSpeedBps: 2e9 })).toBe(1.2e9);
});

it("the rate never exceeds the requested one, and never reaches zero", async () => {
  const rate = fc.double({ min: 1e6, max: 1e11, noNaN: true });
  const duration = fc.option(fc.double({ min: 0, max: 1e4, noNaN: true }), { nil: undefined });
  await fc.assert(
    fc.property(duration, duration, rate, rate, rate, (flushMs, usualFlushMs, copiedBps, limitBps, askedBps) => {
      const next = nextCopyRate({ flushMs, usualFlushMs, copiedBps, limitBps: Math.min(limitBps, askedBps), askedBps });
      expect(next).toBeGreaterThan(0);
      expect(next).toBeLessThanOrEqual(Math.round(askedBps));
    }),
  );
});

it("a copy begins again only if the guest rewrites most of it, and a new copy would end sooner", () => {
  const period = { copiedBytes: 100, rewrittenBytes: 80, remainingBytes: 500, allocatedBytes: 1_000 };
  expect(isOutrun(period)).toBe(true);
  expect(isOutrun({ ...period, rewrittenBytes: 70 })).toBe(false);
  expect(isOutrun({ ...period, remainingBytes: 100 })).toBe(false);
  expect(isOutrun({ ...period, remainingBytes: 1, rewrittenBytes: 100 })).toBe(true);
  expect(isOutrun({ ...period, copiedBytes: 0 })).toBe(false);
});
