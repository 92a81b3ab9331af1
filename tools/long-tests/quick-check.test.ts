import { expect, test } from "vitest";
import { quickCheck } from "./quick-check.ts";

const existing = [
  "p/src/alarms/find.ts",
  "p/src/alarms/find.test.ts",
  "p/src/alarms/mail.lab.test.ts",
  "p/src/alarms/texts/titles.ts",
  "p/src/moves/queue.ts",
  "p/src/moves/queue.test.ts",
  "docs/start.md",
];
const failedSeeds = [
  { test: "crash-anywhere", seed: 1, cases: undefined },
  { test: "properties", seed: 2, cases: "p/src/alarms/find,p/src/power" },
  { test: "whole-vm", seed: 3, cases: "r1" },
];
const subjects = new Map([["crash-anywhere", ["/src/moves/"]]]);

test.each([
  ["p/src/alarms/find.ts", ["p/src/alarms/find.ts"], ["p/src/alarms/find.test.ts"], [2]],
  ["p/src/alarms/texts/titles.ts", ["p/src/alarms/texts/titles.ts"], ["p/src/alarms/find.test.ts"], [2]],
  ["p/src/moves/deleted.ts", [], ["p/src/moves/queue.test.ts"], [1]],
  ["docs/start.md", [], [], []],
])("chooses the work for a change of %s", (path, sources, unitTests, seeds) => {
  const check = quickCheck({ changed: [path], existing, failedSeeds, subjects });
  expect({ ...check, seeds: check.seeds.map(({ seed }) => seed) }).toEqual({ sources, unitTests, seeds });
});
