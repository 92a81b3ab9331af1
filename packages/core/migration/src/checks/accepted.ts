/**
 * An administrator can accept the block of a named check. It then counts as a warning, and the move's record keeps
 * it.
 */
import { propertiesOf } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import { worstFirst } from "./checks.ts";

export const canBeAccepted = (rule: string): boolean => propertiesOf(rule).block !== "binding";

export function acceptBlocks(
  checks: readonly CheckResult[],
  rules: readonly string[] = [],
  by: string,
): readonly CheckResult[] {
  if (rules.length === 0) return checks;
  const judged = checks.map((check): CheckResult => {
    if (check.severity !== "block" || !rules.includes(check.rule)) return check;
    if (!canBeAccepted(check.rule)) return { ...check, message: `${check.message}; this cannot be accepted` };
    return { ...check, severity: "warn", message: `${check.message}; accepted by ${by}` };
  });
  return worstFirst(judged);
}
