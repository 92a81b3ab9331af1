import { expect, test } from "vitest";
import { crashRuns } from "./crash-runs.ts";

test("load balancing, standby and failover work together", { timeout: 300_000 }, async () => {
  const { violations, metrics } = await crashRuns(1, 12, "live-anywhere");
  expect(violations).toEqual([]);
  expect(Object.keys(metrics.outcomes)).toEqual(
    expect.arrayContaining(["host in standby", "maintenance", "backup", "failure after a good verdict"]),
  );
});

test.each([
  ["a migrated VM has no load reading yet", 692_111_423],
  ["load balancing has just migrated a VM", 692_110_538],
])("standby sends no VM back and forth if %s", async (_, seed) => {
  expect((await crashRuns(seed, 1, "live-anywhere")).violations).toEqual([]);
});
