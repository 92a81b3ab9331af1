import { describe, expect, it } from "vitest";
import { BestMoves } from "./best-moves.ts";
import { LoadsTable, planned } from "./loads.fixture.ts";
import { sequence } from "./sequence.ts";

describe("plan of moves", () => {
  it("is empty if no move helps", () => {
    const plan = planned({ capacities: [10, 10], sizes: [3, 3], hosts: [0, 1] });
    expect(plan).toMatchObject({ steps: [], stuck: [], scoreBefore: 18, scoreAfter: 18 });
  });

  it("contains the score after each move", () => {
    const { steps, scoreAfter } = planned({ capacities: [10, 10], sizes: [2, 3, 3], hosts: [0, 0, 0] });
    expect(steps).toEqual([{ vm: 1, source: 0, target: 1, isTemporary: false, score: 34 }]);
    expect(scoreAfter).toBe(34);
  });

  it("respects the maximum number of moves and the minimum gain", () => {
    const loads = { capacities: [40, 40, 40], sizes: [5, 4, 3, 2, 1], hosts: [0, 0, 0, 0, 0] };
    expect(planned(loads, { maxMoves: 1 }).steps).toHaveLength(1);
    const best = new BestMoves(new LoadsTable(loads)).best()?.gain ?? 0;
    expect(planned(loads, { minGain: best }).steps).toHaveLength(1);
    expect(planned(loads, { minGain: best + 1 }).steps).toEqual([]);
  });

  it("finds better moves than the best ones in turn, if their number is limited", () => {
    // The best move and then the next best one reach 350.
    const loads = { capacities: [40, 40, 40], sizes: [8, 4, 5, 6, 9], hosts: [0, 0, 1, 0, 1] };
    const { steps, scoreAfter } = planned(loads, { maxMoves: 2 });
    expect([steps.length, scoreAfter]).toEqual([2, 346]);
  });

  it("ends when its evaluations are used up", () => {
    const loads = { capacities: [40, 40, 40], sizes: [5, 4, 3, 2, 1], hosts: [0, 0, 0, 0, 0] };
    expect(planned(loads, { evaluations: 1 }).steps).toEqual([]);
    expect(planned(loads).steps).not.toEqual([]);
  });
});

describe("order of moves", () => {
  it("sends a VM to a third host if two VMs wait for each other's room", () => {
    const table = new LoadsTable({ capacities: [4, 4, 3], sizes: [3, 3], hosts: [0, 1] });
    const { steps, stuck } = sequence(table, Int32Array.of(1, 0));
    expect(stuck).toEqual([]);
    expect(steps.map(({ vm, target, isTemporary }) => [vm, target, isTemporary])).toEqual([
      [0, 2, true],
      [1, 0, false],
      [0, 1, false],
    ]);
  });

  it("lists the VMs that cannot move if there is no such host", () => {
    const table = new LoadsTable({ capacities: [4, 4, 2], sizes: [3, 3], hosts: [0, 1] });
    expect(sequence(table, Int32Array.of(1, 0))).toEqual({ steps: [], stuck: [0, 1] });
  });
});
