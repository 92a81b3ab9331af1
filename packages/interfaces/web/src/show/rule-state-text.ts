import type { RuleState } from "@trunkline/model";

export const ruleStateTexts: Readonly<Record<RuleState, string>> = {
  kept: "OK",
  broken: "Violated",
  suspended: "Suspended",
  disabled: "Disabled",
};
