/** A person may risk a crash of the VM. Trunkline does not choose such a target or transport by itself. */
import type { CheckResult } from "@trunkline/model";
import { worstFirst } from "./checks.ts";
import { cpuFix, openEndedCpuModes } from "./compute.ts";
import type { MoveFacts } from "./facts.ts";

export function withoutOwnRisks(
  facts: MoveFacts,
  checks: readonly CheckResult[],
  chooses: { readonly target: boolean; readonly transport: boolean },
): readonly CheckResult[] {
  // libvirt itself refuses a target that lacks the features of a named model.
  const isUnguarded = chooses.target && openEndedCpuModes.includes(facts.vm.cpuModel ?? "");
  const judged = checks.map((check): CheckResult => {
    const { rule, severity, message, fix = cpuFix(facts) } = check;
    const isRisk =
      rule === "cpu-compatible" ? isUnguarded && severity === "unknown" : rule === "tls-rekey" && chooses.transport;
    return isRisk
      ? { ...check, severity: "block", message: `${message}. Trunkline does not take this risk by itself`, fix }
      : check;
  });
  return worstFirst(judged);
}
