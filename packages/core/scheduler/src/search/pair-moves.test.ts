import * as fc from "fast-check";
import { expect, it } from "vitest";
import { LoadsTable, anyLoads } from "./loads.fixture.ts";
import { bestPair } from "./pair-moves.ts";

const enough = 1_000_000;

it("the search for pairs of moves finds the best pair if all can be evaluated, and leaves the table unchanged", async () => {
  await fc.assert(
    fc.property(anyLoads, (loads) => {
      const table = new LoadsTable(loads);
      const { pair } = bestPair(table, enough);
      expect(table.placement).toEqual(loads.hosts);
      expect(pair?.gain ?? -Infinity).toBeCloseTo(
        table.score() - leastAfterTwo(loads.hosts, () => new LoadsTable(loads)),
        9,
      );
    }),
    { numRuns: 1_000 },
  );
});

it("the search for pairs of moves returns moves that are possible in this order, or reports that one needs a detour", async () => {
  await fc.assert(
    fc.property(anyLoads, (loads) => {
      const table = new LoadsTable(loads);
      const { pair } = bestPair(table, enough);
      fc.pre(pair !== undefined);
      const { first, second, needsDetour, gain } = pair;
      const isOpen = ({ vm, target }: typeof first): boolean => table.scoreAfter(vm, target) < Infinity;
      expect(needsDetour).toBe(!isOpen(first) && !isOpen(second));
      const before = table.score();
      for (const { vm, target } of [first, second]) table.place(vm, target);
      expect(before - table.score()).toBeCloseTo(gain, 9);
      expect(table.isWithinCapacity()).toBe(true);
    }),
    { numRuns: 1_000 },
  );
});

it("the search for pairs of moves roughly respects the maximum number of evaluations", () => {
  const sizes = Array.from({ length: 60 }, (_, vm) => (vm % 5) + 1);
  const table = new LoadsTable({ sizes, hosts: sizes.map((_, vm) => vm % 20), capacities: sizes.map(() => 1_000) });
  const { evaluations } = bestPair(table, 2_000);
  // Swaps have a separate limit of the same size.
  expect(evaluations).toBeLessThanOrEqual(2 * 2_000 + 100);
});

/**
 * Lowest score after two moves with a common host, where the first is allowed now and the second after it, or after two
 * VMs swap places.
 * @returns infinite if there are none.
 */
function leastAfterTwo(hosts: readonly number[], fresh: () => LoadsTable): number {
  let least = Infinity;
  const vms = hosts.map((_, vm) => vm);
  for (const first of vms)
    for (let target = 0; target < fresh().hostCount; target += 1) {
      const table = fresh();
      const source = table.hostOf(first);
      if (target === source || table.scoreAfter(first, target) === Infinity) continue;
      table.place(first, target);
      for (const second of vms)
        for (let next = 0; next < table.hostCount; next += 1) {
          const host = table.hostOf(second);
          const touches = [host, next].some((each) => each === source || each === target);
          if (second !== first && next !== host && touches) least = Math.min(least, table.scoreAfter(second, next));
        }
    }
  for (const one of vms)
    for (const other of vms) {
      const table = fresh();
      if (table.hostOf(one) !== table.hostOf(other)) least = Math.min(least, table.scoreAfterSwap(one, other));
    }
  return least;
}
