/** A person may risk a crash of the VM. Trunkline does not choose such a target or transport by itself. */
import { isRisk, propertiesOf } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import { worstFirst } from "./checks.ts";
import { cpuFix, openEndedCpuModes } from "./compute.ts";
import type { MoveFacts } from "./facts.ts";
import { leavesProvenVlan } from "./network/vlan-trunked.ts";

/** Load balancing and standby are optional, so they risk neither the VM nor a network that is known to work. */
export function withoutOptionalRisks(
  facts: MoveFacts,
  checks: readonly CheckResult[],
  allowsParallel = false,
): readonly CheckResult[] {
  return checks.map((check) =>
    (isRisk(check) && !(allowsParallel && check.rule === "parallel-failure")) ||
    (check.rule === "vlan-trunked" && check.severity === "unknown" && leavesProvenVlan(facts))
      ? {
          ...check,
          severity: "block",
          isPrecaution: true,
          message: `${check.message}; load balancing and standby do not take this risk`,
        }
      : check,
  );
}

/** No automatic migration unplugs a device of the guest, or changes what the guest can reach. */
export const withoutChangesToGuest = (checks: readonly CheckResult[]): readonly CheckResult[] =>
  checks.map((check) => {
    const { needsPerson = [] } = propertiesOf(check.rule);
    if (!needsPerson.some((severity) => severity === check.severity)) return check;
    return {
      ...check,
      severity: "block",
      isPrecaution: true,
      message: `${check.message}. Trunkline does not do this by itself`,
      fix: [...(check.fix === undefined ? [] : [check.fix]), "migrate the VM yourself"].join("; or "),
    };
  });

export function withoutOwnRisks(
  facts: MoveFacts,
  checks: readonly CheckResult[],
  chooses: { readonly target: boolean; readonly transport: boolean },
): readonly CheckResult[] {
  // libvirt itself refuses a target that lacks the features of a named model.
  const isUnguarded = chooses.target && openEndedCpuModes.includes(facts.vm.cpuModel ?? "");
  const judged = checks.map((check): CheckResult => {
    const { rule, severity, message, fix = cpuFix(facts) } = check;
    const isOwnRisk =
      rule === "cpu-compatible" ? isUnguarded && severity === "unknown" : rule === "tls-rekey" && chooses.transport;
    return isOwnRisk
      ? {
          ...check,
          severity: "block",
          isPrecaution: true,
          message: `${message}. Trunkline does not take this risk by itself`,
          fix,
        }
      : check;
  });
  return worstFirst(judged);
}
