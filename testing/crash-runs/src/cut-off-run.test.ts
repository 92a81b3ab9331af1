import { expect, test } from "vitest";
import { crashRuns } from "./crash-runs.ts";

test("automation leaves no VM cut off behind unread switches", { timeout: 300_000 }, async () => {
  const { violations, metrics } = await crashRuns(1, 6, "cut-anywhere");
  expect(violations).toEqual([]);
  expect(Object.keys(metrics.outcomes).toSorted()).toEqual(["controller killed", "moved back", "proven", "trial"]);
});
