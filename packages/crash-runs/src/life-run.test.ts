import { expect, test } from "vitest";
import { crashRuns } from "./crash-runs.ts";

test("load balancing, standby and failover work together", { timeout: 300_000 }, async () => {
  const { violations, metrics } = await crashRuns(1, 12, "live-anywhere");
  expect(violations).toEqual([]);
  expect(Object.keys(metrics.outcomes)).toEqual(
    expect.arrayContaining(["host in standby", "maintenance", "backup", "failure after a good verdict"]),
  );
});
