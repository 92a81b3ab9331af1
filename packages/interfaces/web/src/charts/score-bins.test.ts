import { expect, test } from "vitest";
import { binsOf } from "./score-bins.ts";

const pressure = (score: number) => ({ score, cpuRatio: 0, memoryRatio: 0, uplinkRatio: null });

test("each VM is in exactly one bin, including scores at the edges", () => {
  const bins = binsOf([
    { vms: { before: 5, after: 2 }, before: pressure(0), after: pressure(80) },
    { vms: { before: 3, after: 6 }, before: pressure(100), after: pressure(99.9) },
    { vms: { before: 1, after: 1 }, before: pressure(89.99), after: pressure(90) },
  ]);
  expect(bins.map(({ before }) => before)).toEqual([5, 0, 0, 0, 1, 3]);
  expect(bins.map(({ after }) => after)).toEqual([0, 0, 0, 0, 2, 7]);
});
