/** Collapses passed checks, because most of the twenty checks of a migration pass. */
import type { CheckResult } from "@trunkline/model";
import { CheckList } from "../controls/check-list.tsx";
import { plural } from "../show/units.ts";
import "./folded-checks.css";

export function FoldedChecks({ checks }: { readonly checks: readonly CheckResult[] }) {
  const passed = checks.filter(({ severity }) => severity === "pass");
  const others = checks.filter(({ severity }) => severity !== "pass");
  return (
    <>
      {others.length > 0 && <CheckList checks={others} />}
      {passed.length > 0 && (
        <details className="tl-folded">
          <summary>{plural(passed.length, "check")} passed</summary>
          <CheckList checks={passed} />
        </details>
      )}
    </>
  );
}
