/** Keeps a plan to the targets that a dry run has shown. Pure. */
import type { HostName, VmId } from "@trunkline/model";
import { noPrediction } from "./place-vms.ts";
import type { VerdictOf } from "./place-vms.ts";

/** Blocks all other targets of the VMs in `shown`. A VM whose target is no longer possible therefore stays. */
export function withShownTargets(
  shown: readonly { readonly vm: VmId; readonly target: HostName }[],
  verdictOf: VerdictOf,
): VerdictOf {
  const targets = new Map(shown.map(({ vm, target }) => [vm, target]));
  return (vm, target) => {
    const accepted = targets.get(vm) ?? target;
    if (accepted === target) return verdictOf(vm, target);
    const message = `${target} was not in the accepted plan, which has ${accepted}, so repeat the request for a new plan`;
    return { checks: [{ rule: "plan.changed", severity: "block", subject: target, message }], predicted: noPrediction };
  };
}
