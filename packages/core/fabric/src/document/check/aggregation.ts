/** Checks that each MLAG domain has more than one device. Mistakes in link groups are findings of rule lag-members. */
import { nearestOf } from "../nearest.ts";
import type { Scope } from "./scope.ts";

export function checkAggregation(scope: Scope): void {
  const devices = scope.document.devices ?? [];
  const sizes = new Map<string, number>();
  for (const { mlag } of devices) if (mlag !== undefined) sizes.set(mlag, (sizes.get(mlag) ?? 0) + 1);
  for (const [index, { name, mlag }] of devices.entries()) {
    if (mlag === undefined || sizes.get(mlag) !== 1) continue;
    scope.reportProblem(["devices", index, "mlag"], `${name} is the only device of the MLAG domain ${mlag}`, () => {
      const others = [...sizes.keys()].filter((domain) => domain !== mlag);
      const nearest = nearestOf(mlag, others);
      return nearest === undefined ? "Use the same mlag value on its peer." : `Did you mean "${nearest}"?`;
    });
  }
}
