import { expect, it } from "vitest";
import { crashRuns } from "./crash-runs.ts";
import { outsiderRun } from "./outsider-run.ts";

it("no VM is doubled or down unnoticed, whatever an outsider does", async () => {
  const { violations, metrics } = await crashRuns(1, 16, "outsider-anywhere");
  expect(violations).toEqual([]);
  const modes = ["failover off", "failover manual", "failover automatic"];
  const acts = ["doubled", "SIGKILL", "host shutdown", "quick reboot", "site shutdown", "maintenance", "virsh migrate"];
  for (const outcome of [...modes, ...acts, "new address", "start by automation", "vm start refused"])
    expect([outcome, metrics.outcomes[outcome]]).toEqual([outcome, expect.any(Number)]);
}, 600_000);

it("a VM stays in an alarm if its host falls silent while the alarms are collected", async () => {
  expect((await outsiderRun(500_636)).violations).toEqual([]);
}, 600_000);
