/**
 * An administrator can accept the block of a named check. It then counts as a warning, and the move's record keeps
 * it.
 */
import { propertiesOf } from "@trunkline/model";
import type { CheckResult, Finding } from "@trunkline/model";
import { worstFirst } from "./checks.ts";

export const canBeAccepted = (rule: string): boolean => propertiesOf(rule).block !== "binding";

export interface Consent {
  /** The names of the checks. */
  readonly accept?: readonly string[] | undefined;
  /** Their findings at the time of the request. Absent: the request is being checked for the first time. */
  readonly accepted?: readonly Finding[] | undefined;
}

export function acceptBlocks(
  checks: readonly CheckResult[],
  { accept = [], accepted }: Consent,
  by: string,
): readonly CheckResult[] {
  if (accept.length === 0) return checks;
  const judged = checks.map((check): CheckResult => {
    if (check.severity !== "block" || !accept.includes(check.rule)) return check;
    if (!canBeAccepted(check.rule)) return { ...check, message: `${check.message}; this cannot be accepted` };
    const wasSeen = accepted?.some(({ rule, subject }) => rule === check.rule && subject === check.subject) ?? true;
    if (!wasSeen) return { ...check, message: `${check.message}; this arose after the request, so it is not accepted` };
    return { ...check, severity: "warn", isAccepted: true, message: `${check.message}; accepted by ${by}` };
  });
  return worstFirst(judged);
}
