import { expect, test } from "vitest";
import { crashRuns } from "./crash-runs.ts";

test("matrix, checks, copies and restarts agree while ports break and are repaired", { timeout: 300_000 }, async () => {
  const { violations, metrics } = await crashRuns(1, 5, "agree-anywhere");
  expect(violations).toEqual([]);
  expect(Object.keys(metrics.outcomes)).toEqual(
    expect.arrayContaining(["move.network-lost", "completed", "host failed", "restart waits"]),
  );
});
