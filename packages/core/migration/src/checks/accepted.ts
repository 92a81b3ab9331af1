/**
 * An administrator can accept the block of a named check. It then counts as a warning, and the move's record keeps
 * it.
 */
import type { CheckResult, CheckRule } from "@trunkline/model";
import { worstFirst } from "./checks.ts";

/**
 * Checks whose blocks cannot be accepted. They prevent that a VM runs twice, that a disk is overwritten, that VMs
 * which share a disk continue with different copies, and that a VM stays paused forever. A host in maintenance
 * or quarantine refuses every migration.
 */
export const bindingRules: readonly string[] = [
  "vm-location",
  "target-reachable",
  "identity-collision",
  "other-disk",
  "disk-copy",
  "disk-shared",
  "disk-place",
  "disk-encrypted",
  "controller-vm",
  "target-maintenance",
  "target-quarantine",
] satisfies readonly CheckRule[];

export const canBeAccepted = (rule: string): boolean => !bindingRules.includes(rule);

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
