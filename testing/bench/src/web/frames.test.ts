import { expect, it } from "vitest";
import { framesOf, marks } from "./frames.ts";

const traceOf = (events: readonly (readonly [string, number])[]): string =>
  JSON.stringify({ traceEvents: [{ name: "process_name" }, ...events.map(([name, ts]) => ({ name, ts }))] });

it("counts the frames between the marks, in any order", () => {
  const trace = traceOf([
    ["DrawFrame", 900_000],
    [marks.began, 1_000_000],
    ["DrawFrame", 1_750_000],
    ["DrawFrame", 1_250_000],
    ["Paint", 1_300_000],
    [marks.ended, 2_000_000],
    ["DrawFrame", 2_100_000],
  ]);
  expect(framesOf(trace)).toEqual({ perSecond: 2, longestMs: 500 });
});

it("returns NaN for a trace without marks, which satisfies no limit", () => {
  expect(framesOf(traceOf([["DrawFrame", 1]])).perSecond).toBeNaN();
});
