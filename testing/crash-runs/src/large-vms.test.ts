import { expect, it } from "vitest";
import { crashRuns } from "./crash-runs.ts";

it("slow starts make no host unreachable, and no advice ends the copy that ran first", async () => {
  const { violations, metrics } = await crashRuns(1, 12, "slow-anywhere");
  expect(violations).toEqual([]);
  for (const outcome of ["vm starting", "doubled", "advised suspend", "advised start"])
    expect([outcome, metrics.outcomes[outcome]]).toEqual([outcome, expect.any(Number)]);
}, 600_000);
