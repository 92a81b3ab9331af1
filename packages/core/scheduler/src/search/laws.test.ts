/** Properties of all plans, checked on random clusters. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { BestMoves } from "./best-moves.ts";
import { LoadsTable, anyLoads, planned } from "./loads.fixture.ts";
import { sequence } from "./sequence.ts";

describe("every plan", () => {
  it("respects the capacities after every step, and never makes the score worse", async () => {
    await fc.assert(
      fc.property(anyLoads, fc.nat(15), (loads, maxMoves) => {
        const { steps, scoreBefore, scoreAfter } = planned(loads, { maxMoves });
        const replayed = new LoadsTable(loads);
        for (const { vm, source, target, score } of steps) {
          expect(replayed.hostOf(vm)).toBe(source);
          expect(replayed.scoreAfter(vm, target)).toBeCloseTo(score, 9);
          replayed.place(vm, target);
          expect(replayed.isWithinCapacity()).toBe(true);
        }
        expect(replayed.score()).toBeCloseTo(scoreAfter, 9);
        expect(scoreAfter).toBeLessThanOrEqual(scoreBefore);
        expect(new Set(steps.map(({ vm }) => vm)).size).toBeLessThanOrEqual(maxMoves);
      }),
      { numRuns },
    );
  });

  it("leaves nothing to improve, unless a VM could not reach its host", async () => {
    await fc.assert(
      fc.property(anyLoads, (loads) => {
        const { stuck, table } = planned(loads);
        fc.pre(stuck.length === 0);
        expect(planned({ ...loads, hosts: table.placement }).steps).toEqual([]);
      }),
      { numRuns },
    );
  });

  it("is at least as good as repeating the best single move", async () => {
    await fc.assert(
      fc.property(anyLoads, fc.nat(8), (loads, maxMoves) => {
        const plan = planned(loads, { maxMoves });
        fc.pre(plan.stuck.length === 0);
        expect(plan.scoreAfter).toBeLessThanOrEqual(greedyScore(new LoadsTable(loads), maxMoves) + 1e-9);
      }),
      { numRuns },
    );
  });

  it("starts with the best of all moves", async () => {
    await fc.assert(
      fc.property(anyLoads, (loads) => {
        const table = new LoadsTable(loads);
        expect(new BestMoves(table).best()?.gain ?? -Infinity).toBeCloseTo(bestGain(table).gain, 9);
      }),
      { numRuns },
    );
  });

  it("leaves no useful move with many hosts, although only likely targets are evaluated each time", async () => {
    const many = fc.record({
      hostCount: fc.integer({ min: 100, max: 120 }),
      vms: fc.array(fc.record({ size: fc.integer({ min: 1, max: 9 }), host: fc.nat(9) }), { maxLength: 60 }),
    });
    await fc.assert(
      fc.property(many, ({ hostCount, vms }) => {
        const capacities = Array.from({ length: hostCount }, (_, host) => (host % 3 === 0 ? 4 : 20));
        const loads = { sizes: vms.map(({ size }) => size), hosts: vms.map(({ host }) => host), capacities };
        const { stuck, table } = planned(loads);
        fc.pre(stuck.length === 0);
        expect(bestGain(table).gain).toBeLessThanOrEqual(1e-9);
      }),
      { numRuns: 200 },
    );
  });

  it("reaches the wanted placement, or lists the VMs that cannot reach their host", async () => {
    await fc.assert(
      fc.property(anyLoads, fc.iterator(fc.nat()), (loads, draws) => {
        const table = new LoadsTable(loads);
        const wanted = Int32Array.from(loads.sizes, () => Number(draws.next().value) % loads.capacities.length);
        const { stuck } = sequence(table, wanted);
        const elsewhere = [...wanted.entries()].filter(([vm, host]) => table.hostOf(vm) !== host).map(([vm]) => vm);
        expect([...stuck].toSorted((one, other) => one - other)).toEqual(elsewhere);
      }),
      { numRuns },
    );
  });
});

function greedyScore(table: LoadsTable, maxMoves: number): number {
  const moved = new Set<number>();
  while (moved.size < maxMoves) {
    const { vm, target, gain } = bestGain(table);
    if (gain <= 1e-9) break;
    table.place(vm, target);
    moved.add(vm);
  }
  return table.score();
}

function bestGain(table: LoadsTable): { readonly vm: number; readonly target: number; readonly gain: number } {
  let best = { vm: -1, target: -1, gain: -Infinity };
  for (let vm = 0; vm < table.vmCount; vm += 1)
    for (let target = 0; target < table.hostCount; target += 1) {
      if (target === table.hostOf(vm)) continue;
      const gain = table.score() - table.scoreAfter(vm, target);
      if (gain > best.gain) best = { vm, target, gain };
    }
  return best;
}

const numRuns = 2_000;
