/** The rules that keep the VMs which restart first away from the only controller. Nobody stores or lists them. Pure. */
import type { Rule, RuleVm } from "@trunkline/model";
import { implicitRule, isImplicit } from "./implicit-rule.ts";

const creator = "failover";

/** One rule for each VM, because the others may share a host. */
export const awayFromController = (controller: RuleVm, firstVms: readonly RuleVm[]): readonly Rule[] =>
  firstVms
    .filter(({ id }) => id !== controller.id)
    .map((vm) =>
      implicitRule({ name: `${vm.name} and the controller`, kind: "apart", level: "should" }, creator, [
        controller,
        vm,
      ]),
    );

export const isAwayFromController = (rule: Rule): boolean => isImplicit(rule, creator);
