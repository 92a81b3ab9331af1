import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { LinkYield } from "./link-yield.ts";

/** Updates the limit for each amount of other traffic, while migrations use all that they may. */
function course(link: LinkYield, othersBps: readonly number[]): readonly number[] {
  return othersBps.map((others) => {
    const movesBps = link.allowedBps;
    return link.observe({ carriedBps: others + movesBps * 1.05, movesBps });
  });
}

describe("a link that migrations share with other traffic", () => {
  it("is used by migrations almost completely while there is no other traffic", () => {
    expect(course(new LinkYield(1e9, undefined), [0, 0])).toEqual([970e6 / 1.05, 970e6 / 1.05]);
    expect(course(new LinkYield(1e9, 400e6), [0, 0])).toEqual([400e6, 400e6]);
  });

  it("is used less by migrations after the first measurement of other traffic", () => {
    const [first] = course(new LinkYield(1e9, 400e6), [600e6]);
    expect(first).toBeCloseTo(370e6 / 1.05, -3);
  });

  it("is used more by migrations after three measurements without other traffic, at most twice as much each time", () => {
    const link = new LinkYield(1e9, undefined);
    for (const carriedBps of Array.from({ length: 12 }, () => 1e9)) link.observe({ carriedBps, movesBps: 0 });
    expect(link.allowedBps).toBe(50e6);
    const after = course(link, [0, 0, 0, 0, 0, 0, 0, 0]).map((bps) => Math.round(bps / 1e6));
    expect(after).toEqual([50, 50, 100, 200, 400, 800, 924, 924]);
  });

  it("leaves at least nine tenths to traffic that uses all available bandwidth", () => {
    const link = new LinkYield(1e9, undefined);
    const measurements = [1, 2, 3, 4, 5].map(() => link.observe({ carriedBps: 1e9, movesBps: link.allowedBps }));
    expect(measurements.map((bps) => Math.round(bps / 1e6))).toEqual([895, 627, 439, 307, 215]);
    for (let look = 0; look < 20; look += 1) link.observe({ carriedBps: 1e9, movesBps: link.allowedBps });
    expect(link.allowedBps).toBe(50e6);
  });

  it("is not used less because a single measurement shows a full link", () => {
    const link = new LinkYield(1e9, undefined);
    const measurements = [0.95e9, 1e9, 0.92e9, 1e9].map((carriedBps) =>
      link.observe({ carriedBps, movesBps: (carriedBps - 400e6) / 1.05 }),
    );
    for (const bps of measurements) expect(bps).toBeCloseTo(570e6 / 1.05, -3);
  });

  it("stays well used although a measurement may contain one burst too many or too few", () => {
    const link = new LinkYield(200e6, undefined);
    const measurements = 300;
    let [isEarly, sumBps] = [false, 0];
    for (let look = 0; look < measurements; look += 1) {
      const movesBps = Math.min(link.allowedBps, (200e6 - 70e6) / 1.05);
      const wasEarly = isEarly;
      isEarly = (look * look) % 7 < 3;
      const burstBps = (movesBps / 4) * (Number(isEarly) - Number(wasEarly));
      const carriedBps = Math.min(200e6, 80e6 + movesBps * 1.05);
      sumBps += link.observe({ carriedBps, movesBps: movesBps + burstBps });
    }
    const mostBps = (0.97 * 200e6 - 80e6) / 1.05;
    expect(sumBps / measurements / mostBps).toBeGreaterThan(0.96);
    expect(sumBps / measurements / mostBps).toBeLessThan(1.02);
  });

  it("never carries more than its budget for migrations, and never less than the minimum for progress", async () => {
    const rate = fc.integer({ min: 0, max: 2_000_000_000 });
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(rate, rate)),
        fc.integer({ min: 1_000_000, max: 1_000_000_000 }),
        (measurements, budget) => {
          const link = new LinkYield(1e9, budget);
          for (const [carriedBps, movesBps] of measurements) {
            const allowed = link.observe({ carriedBps, movesBps });
            expect(allowed).toBeLessThanOrEqual(Math.min(budget, 970e6 / 1.05));
            expect(allowed).toBeGreaterThanOrEqual(Math.min(budget, 50e6));
          }
        },
      ),
    );
  });
});
