import { expect, it } from "vitest";
import { DataCenter } from "./data-center.ts";

/** VMs of 2,500 and 2,000 MIPS, which start together on host 1. Host 3 is of the same model, with 5,320 MIPS. */
const centerOf = (rules: "stock" | "kept", second: readonly number[]): DataCenter =>
  new DataCenter([[0.532, 0.532], second], rules, 4);

it("counts the energy of busy hosts, and the loss during a migration", () => {
  const center = centerOf("kept", [0.665, 0.665]);
  center.beginStep();
  center.request([{ vm: 0, target: 3 }]);
  center.endStep();
  // Each VM demands 1,330 MIPS: half of a host together (116 W), a quarter alone (103 W).
  const seconds = 870 / 62.5;
  const { kwh, migrations, degradedRatio } = center.metrics();
  expect(migrations).toBe(1);
  expect(kwh).toBeCloseTo((116 * seconds + 103 * (300 - seconds) + 103 * (300 - seconds)) / 3_600_000, 5);
  expect(degradedRatio).toBeCloseTo((0.1 * seconds) / 600);
});

it("removes an idle VM only under the stock rules", () => {
  const counts = (["stock", "kept"] as const).map((rules) => {
    const center = centerOf(rules, [0.5, 0]);
    center.beginStep();
    center.beginStep();
    return center.vms.length;
  });
  expect(counts).toEqual([1, 2]);
});
