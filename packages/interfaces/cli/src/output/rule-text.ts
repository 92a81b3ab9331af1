import { ruleText } from "@trunkline/scheduler";
import { countText, tableLines } from "@trunkline/model";
import type { RulePreview, RuleStatus } from "@trunkline/model";
import { movesText, outcomesText } from "./balance-text.ts";
import type { Lines } from "./lines.ts";

export function ruleListText(rules: readonly RuleStatus[]): Lines {
  if (rules.length === 0) return "there are no rules; trunkline rule add --help shows how to add one";
  const reasons = rules.flatMap(({ rule, why }) => why.map((sentence) => `  ${rule.name}: ${sentence}`));
  return [tableLines(rules, columns), ...reasons];
}

export function ruleStatusText({ rule, state, why, warnings = [] }: RuleStatus): Lines {
  return [
    `rule ${rule.name}: ${ruleText(rule)}; it is ${state}`,
    ...why.map((sentence) => `  ${sentence}`),
    ...warnings.map((text) => `  warn   ${text}`),
  ];
}

export function previewText({ status, others, plan }: RulePreview): Lines {
  const changed = others.map(({ rule, state }) => `  with this rule, rule ${rule.name} is ${state}`);
  const begin =
    plan.moves.length === 0 ? ["no VM would migrate"] : [`${countText(plan.moves.length, "VM")} would migrate:`];
  return [ruleStatusText(status), ...changed, ...begin, ...movesText(plan), ...outcomesText(plan)];
}

const columns = [
  { title: "RULE", value: ({ rule }: RuleStatus) => rule.name },
  { title: "STATE", value: ({ state }: RuleStatus) => state },
  { title: "LEVEL", value: ({ rule }: RuleStatus) => rule.level },
  { title: "SINCE", value: ({ rule }: RuleStatus) => (rule.manager === undefined ? rule.createdAt.slice(0, 10) : "–") },
  { title: "MEANING", value: ({ rule }: RuleStatus) => ruleText(rule) },
] as const;
