import type { PlaceRuleKind, RuleLevel } from "@trunkline/model";

export interface ImportedRule {
  readonly name: string;
  readonly kind: PlaceRuleKind | "stay";
  readonly level: RuleLevel;
  readonly vms: readonly RuleMember[];
  readonly hosts: readonly string[];
}

export interface RuleMember {
  /** As in `EstateVm`. Rules of OpenStack name VMs only by this UUID. */
  readonly key: string;
  readonly name: string;
}

export interface FoundRule extends ImportedRule {
  readonly isEnabled: boolean;
}

export interface ImportedRules {
  readonly rules: readonly ImportedRule[];
  /** Rules that were left out, with the reason. */
  readonly notes: readonly string[];
}
