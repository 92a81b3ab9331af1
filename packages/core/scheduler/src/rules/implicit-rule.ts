/** Rules that follow from facts. Pure. */
import type { Rule, RuleVm } from "@trunkline/model";

/** @param rule its name needs a blank, which the names of configured rules never have. */
export const implicitRule = (
  rule: Pick<Rule, "name" | "kind" | "level">,
  creator: string,
  vms: readonly RuleVm[],
): Rule => ({
  ...rule,
  vms: vms.map(({ id, name }) => ({ id, name })),
  hosts: [],
  isEnabled: true,
  // Older rules take precedence, so every rule of a person overrides this one.
  createdAt: "9999-01-01T00:00:00.000Z",
  createdBy: creator,
});

export const isImplicit = ({ name, createdBy }: Rule, creator: string): boolean =>
  createdBy === creator && name.includes(" ");
