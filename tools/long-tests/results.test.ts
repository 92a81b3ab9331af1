import { expect, test } from "vitest";
import { resultTable } from "./results.ts";

test("the table distinguishes passed, failed, skipped and unfinished parts", () => {
  const run = { commit: "abc", seed: 7, durationMs: 61_400 };
  const results = [
    { ...run, part: "b", counts: { passed: 2, failed: 1, skipped: 0 } },
    { ...run, part: "a", counts: { passed: 3, failed: 0, skipped: 0 } },
    { ...run, part: "c", counts: { passed: 0, failed: 0, skipped: 1 } },
  ];
  expect(resultTable(["a", "b", "c", "d"], results).split("\n")).toEqual([
    "part  commit  seed  duration  result",
    "a     abc     7     61 s      3 passed",
    "b     abc     7     61 s      1 FAILED, 2 passed",
    "c     abc     7     61 s      1 SKIPPED",
    "d     -       -     -         NOT FINISHED",
  ]);
});
