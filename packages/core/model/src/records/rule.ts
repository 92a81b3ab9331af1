import { z } from "zod";
import { ruleKinds } from "../rule-kind.ts";
import { hostNameText, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";

export const ruleKindSchema = z.enum(ruleKinds);

/** `must`: never broken. `should`: broken if a `must` rule, missing capacity or maintenance requires it. */
export const ruleLevelSchema = z.enum(["must", "should"]);
export type RuleLevel = z.output<typeof ruleLevelSchema>;

export const ruleStateSchema = z.enum(["kept", "broken", "suspended", "disabled"]);
export type RuleState = z.output<typeof ruleStateSchema>;

const ruleVm = z.object({ id: vmIdText, name: z.string() });
export interface RuleVm extends RecordOf<typeof ruleVm> {}

export const ruleSchema = record("Rule", {
  name: z.string().describe("Unique name of the rule."),
  kind: ruleKindSchema,
  level: ruleLevelSchema,
  vms: z.array(ruleVm),
  patterns: z
    .array(z.string())
    .optional()
    .describe("Names with `*`. `vms` includes the VMs that match them now. Absent: none."),
  hosts: z.array(hostNameText).describe("Names of the hosts, for `on` and `off`. Empty for other kinds."),
  per: z.literal("domain").optional().describe("For `apart`: the VMs do not share a fault domain either."),
  isEnabled: z.boolean(),
  createdAt: timestamp.describe("If two rules of one level contradict each other, the older rule applies."),
  createdBy: z.string(),
  manager: z.string().optional().describe("The manager that owns the rule. Trunkline cannot change it. Absent: none."),
});
export interface Rule extends RecordOf<typeof ruleSchema> {}

export const ruleStatusSchema = record("RuleStatus", {
  rule: ruleSchema,
  state: ruleStateSchema.describe("`suspended`: the rule contradicts rules with precedence."),
  why: z.array(z.string()),
  conflictsWith: z
    .array(z.string())
    .describe("Names of the contradicting rules. If any one of them is removed, this rule can be kept."),
  missing: z.array(ruleVm).optional().describe("Members that no host has any more. Absent: none."),
  warnings: z
    .array(z.string())
    .optional()
    .describe(
      "Names in the rule that match no host or VM. For a rule that is added or enabled, also its harm to failover.",
    ),
});
export interface RuleStatus extends RecordOf<typeof ruleStatusSchema> {}
