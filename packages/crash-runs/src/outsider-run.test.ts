import { expect, it } from "vitest";
import { crashRuns } from "./crash-runs.ts";

it("no VM is doubled or down unnoticed, whatever an outsider does", async () => {
  const { violations, metrics } = await crashRuns(1, 16, "outsider-anywhere");
  expect(violations).toEqual([]);
  const modes = ["failover off", "failover manual", "failover automatic"];
  const acts = ["doubled", "SIGKILL", "host shutdown", "quick reboot", "site shutdown", "maintenance", "virsh migrate"];
  for (const outcome of [...modes, ...acts, "new address", "start by automation", "vm start refused"])
    expect([outcome, metrics.outcomes[outcome]]).toEqual([outcome, expect.any(Number)]);
}, 600_000);
