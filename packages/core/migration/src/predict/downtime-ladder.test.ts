import { describe, expect, it } from "vitest";
import { DowntimeLadder } from "./downtime-ladder.ts";

describe("a ladder of downtimes", () => {
  it("begins low, and stays there while the rounds shrink", () => {
    const ladder = new DowntimeLadder(300);
    const grew = [1000, 400, 200, 90, 40].map((dirty, at) => ladder.observe(at * 1000, at + 1, dirty));
    expect([ladder.limitMs, grew.includes(true)]).toEqual([50, false]);
  });

  it("rises if the rounds do not shrink, up to the requested maximum", () => {
    const ladder = new DowntimeLadder(300);
    ladder.observe(0, 1, 1000);
    const limits = Array.from({ length: 9 }, (_, at) => {
      ladder.observe((at + 1) * 500, at + 2, 500);
      return ladder.limitMs;
    });
    expect(limits).toEqual([50, 75, 113, 170, 255, 300, 300, 300, 300]);
    expect(ladder.canGrow).toBe(false);
  });

  it("waits for the effect of a step", () => {
    const ladder = new DowntimeLadder(300);
    for (const [atMs, round] of [
      [0, 1],
      [100, 2],
      [200, 3],
      [280, 4],
      [360, 5],
    ] as const)
      ladder.observe(atMs, round, 500);
    expect(ladder.limitMs).toBe(75);
  });

  it("counts each round once", () => {
    const ladder = new DowntimeLadder(300);
    ladder.observe(0, 1, 1000);
    ladder.observe(1000, 2, 500);
    expect([2, 2, 1].map((round) => ladder.observe(9000, round, 500))).toEqual([false, false, false]);
  });

  it("never begins above the requested maximum", () => {
    expect([new DowntimeLadder(20), new DowntimeLadder(100, 150)].map(({ limitMs }) => limitMs)).toEqual([20, 100]);
  });
});
