import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { shapeClasses, shapeHost } from "./host-shaping.ts";
import type { ClassDemand } from "./host-shaping.ts";

const gbps = 1e9;
const unlimited = (shares: number): ClassDemand => ({ demandBps: Infinity, shares });

describe("shares of an uplink", () => {
  it("divide the uplink among the active classes", () => {
    expect(shapeClasses([unlimited(100), unlimited(100), unlimited(50)], 10 * gbps)).toEqual([
      4 * gbps,
      4 * gbps,
      2 * gbps,
    ]);
    expect(shapeClasses([unlimited(100), unlimited(100), { demandBps: 0, shares: 50 }], 10 * gbps)).toEqual([
      5 * gbps,
      5 * gbps,
      0,
    ]);
  });

  it("give the unused bandwidth of a class to the others", () => {
    expect(shapeClasses([{ demandBps: 2 * gbps, shares: 100 }, unlimited(50)], 10 * gbps)).toEqual([
      2 * gbps,
      8 * gbps,
    ]);
  });

  it("have no effect without contention", () => {
    const classes = [
      { demandBps: 1 * gbps, shares: 1 },
      { demandBps: 3 * gbps, shares: 1_000 },
    ];
    expect(shapeClasses(classes, 10 * gbps)).toEqual([1 * gbps, 3 * gbps]);
  });

  it("apply after reservations and up to limits", () => {
    const reserved = { demandBps: Infinity, shares: 1, reservationBps: 4 * gbps };
    expect(shapeClasses([reserved, unlimited(1)], 10 * gbps)).toEqual([7 * gbps, 3 * gbps]);
    expect(shapeClasses([{ ...reserved, demandBps: 1 * gbps }, unlimited(1)], 10 * gbps)).toEqual([1 * gbps, 9 * gbps]);
    expect(shapeClasses([{ ...unlimited(1), limitBps: 2 * gbps }, unlimited(1)], 10 * gbps)).toEqual([
      2 * gbps,
      8 * gbps,
    ]);
    expect(shapeClasses([{ ...unlimited(1), limitBps: 2 * gbps }], 10 * gbps)).toEqual([2 * gbps]);
  });

  it("reduce reservations proportionally if they exceed the uplink", () => {
    const reservations = [6, 3].map((reservation) => ({ demandBps: Infinity, reservationBps: reservation * gbps }));
    expect(shapeClasses(reservations, 6 * gbps)).toEqual([4 * gbps, 2 * gbps]);
  });
});

describe("traffic classes of a host", () => {
  it("have one share by default", () => {
    const demands = { migration: Infinity, vm: Infinity, storage: 0, management: 0 };
    expect(shapeHost([{ name: "migration", shares: 3 }], demands, 8 * gbps)).toEqual({
      migration: 6 * gbps,
      vm: 2 * gbps,
      storage: 0,
      management: 0,
    });
  });
});

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, one) => sum + one, 0);
const rates = fc.integer({ min: 0, max: 1_000 });
const classAny = fc.record(
  {
    demandBps: rates,
    reservationBps: rates,
    limitBps: rates,
    shares: fc.integer({ min: 1, max: 100 }),
  },
  { requiredKeys: ["demandBps"] },
);

describe("traffic shaping", () => {
  it("respects limits and reservations, and leaves no requested bandwidth unused", async () => {
    await fc.assert(
      fc.property(fc.array(classAny, { maxLength: 6 }), rates, (classes, capacityBps) => {
        const got = shapeClasses(classes, capacityBps);
        const allowed = classes.map((one) => Math.min(one.demandBps, one.limitBps ?? Infinity));
        const reservations = classes.map((one, at) => Math.min(one.reservationBps ?? 0, allowed[at] ?? 0));
        const total = sumOf(got);
        expect(total).toBeLessThanOrEqual(capacityBps * (1 + 1e-9));
        expect(got.filter((bps, at) => bps > (allowed[at] ?? 0) * (1 + 1e-9))).toEqual([]);
        // Reservations above the capacity are reduced proportionally.
        const ratio = Math.min(1, capacityBps / Math.max(1e-300, sumOf(reservations)));
        expect(got.filter((bps, at) => bps < (reservations[at] ?? 0) * ratio * (1 - 1e-9))).toEqual([]);
        expect(total).toBeGreaterThanOrEqual(Math.min(sumOf(allowed), capacityBps) * (1 - 1e-9));
      }),
      { numRuns: 500 },
    );
  });
});
