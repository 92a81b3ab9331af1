import type { BulkPlan } from "@trunkline/model";
import { plural } from "../show/units.ts";

export function SkippedVms({ skipped }: Pick<BulkPlan, "skipped">) {
  if (skipped.length === 0) return null;
  return (
    <>
      <p>Not changed:</p>
      <ul className="tl-skipped">
        {skipped.map(({ why, vms, names }) => (
          <li key={why}>
            <details>
              <summary>
                {plural(vms, "VM")}: {why}
              </summary>
              {names.join(", ")}
              {vms > names.length && ` and ${plural(vms - names.length, "other")}`}
            </details>
          </li>
        ))}
      </ul>
    </>
  );
}
