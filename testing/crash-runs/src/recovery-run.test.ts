import { expect, it } from "vitest";
import { crashRuns } from "./crash-runs.ts";

it("VMs come back after failures, power cuts and restores, as the verdict has promised", async () => {
  const { violations, metrics } = await crashRuns(1, 20, "recover-anywhere");
  expect(violations).toEqual([]);
  for (const outcome of ["verdict good", "verdict bad", "isolation", "site power cut", "reboot", "restore"])
    expect([outcome, metrics.outcomes[outcome]]).toEqual([outcome, expect.any(Number)]);
}, 600_000);

it.each([62_728_805, 85_329_439])(
  "a VM that virsh has migrated without its definition comes back after a power cut (seed %i)",
  async (seed) => {
    expect((await crashRuns(seed, 1, "recover-anywhere")).violations).toEqual([]);
  },
);

it("a stopped VM that virsh has migrated since the restored backup is held after a power cut", async () => {
  const { violations, metrics } = await crashRuns(410_928_384, 1, "recover-anywhere");
  expect(violations).toEqual([]);
  expect(metrics.outcomes).toMatchObject({ restore: 1, "site power cut": 1, "held with an alarm": 1 });
});
