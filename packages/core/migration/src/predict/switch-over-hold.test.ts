import { describe, expect, it } from "vitest";
import { holdLeftMs } from "./switch-over-hold.ts";

/** Each megabyte takes 10 ms, and the guest dirties half as fast. */
const sample = { round: 2, memoryRemainingBytes: 20e6, rateBps: 800e6, dirtyRateBps: 400e6 };

describe("the hold on the switch-over", () => {
  it("ends 25 ms before the dirty memory fits into the allowed downtime", () => {
    expect(holdLeftMs(sample, 0, 50)).toBe(275);
    expect(holdLeftMs(sample, 0, 100)).toBe(175);
    expect(holdLeftMs({ ...sample, dirtyRateBps: 0 }, 0, 50)).toBe(125);
    expect(holdLeftMs(sample, 0, 300)).toBe(0);
  });

  it("continues at the end of a long round, because the next round is too large", () => {
    const end = { ...sample, memoryRemainingBytes: 0 };
    expect(holdLeftMs(end, 1_000, 50)).toBe(875);
    expect(holdLeftMs(end, 120, 50)).toBe(0);
  });

  it.each([700e6, 900e6, undefined])("ends with the round if the dirty rate is %s", (dirtyRateBps) => {
    expect(holdLeftMs({ ...sample, dirtyRateBps }, 1_000, 50)).toBe(150);
    expect(holdLeftMs({ ...sample, dirtyRateBps, memoryRemainingBytes: 5e6 }, 1_000, 50)).toBe(0);
  });

  it("does not end in the first round, whose dirty memory is unknown", () => {
    expect(holdLeftMs({ ...sample, round: 1, memoryRemainingBytes: 0 }, 0, 300)).toBe(Number.POSITIVE_INFINITY);
  });

  it("ends at once if the rate is unknown", () => {
    expect(holdLeftMs({ ...sample, rateBps: undefined }, 0, 50)).toBe(0);
    expect(holdLeftMs({ ...sample, rateBps: 0 }, 0, 50)).toBe(0);
  });
});
