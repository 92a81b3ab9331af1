/**
 * `together`: the VMs share one host. `apart`: no two VMs share a host. `on`: the VMs run only on the listed hosts.
 * `off`: they run on none of them.
 */
export type PlaceRuleKind = "together" | "apart" | "on" | "off";

/**
 * `manual`: moves are only recommended. `partial`: moves that rules require are made, others are recommended. `full`:
 * all moves are made.
 */
export type BalanceAutomation = "manual" | "partial" | "full";

/**
 * `stay`: the balancer does not move the VMs, but maintenance does. `manual`, `partial` and `full` replace the
 * cluster's balance automation for the VMs.
 */
export type RuleKind = PlaceRuleKind | "stay" | BalanceAutomation;

export const ruleKinds = [
  "together",
  "apart",
  "on",
  "off",
  "stay",
  "manual",
  "partial",
  "full",
] as const satisfies readonly RuleKind[];
