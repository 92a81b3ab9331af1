import { z } from "zod";
import { ruleKindSchema, ruleLevelSchema, ruleStatusSchema } from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { hostRef, plainText } from "./names.ts";

const ruleName = plainText(limits.hostNameChars).regex(
  /^[\w.-]+$/,
  "use only letters, digits, dots, dashes and underscores",
);

export const ruleListSchema = z.object({ items: z.array(ruleStatusSchema) });

export const newRuleBody = z.strictObject({
  name: ruleName,
  kind: ruleKindSchema.describe(
    "`together`: the VMs share one host. `apart`: no two VMs share a host. `on`: the VMs run only on the listed hosts. `off`: the VMs run on none of them. `stay`: the balancer does not move the VMs. `manual`, `partial`, `full`: balance automation for the VMs.",
  ),
  level: ruleLevelSchema.default("must"),
  vms: z.array(plainText(limits.nameChars)).min(1).max(limits.ruleVms).describe("Names or UUIDs of the VMs."),
  hosts: z.array(hostRef).max(limits.ruleHosts).default([]).describe("Names of the hosts, for `on` and `off`."),
  per: z
    .literal("domain")
    .optional()
    .describe("For `apart`: the VMs do not share a fault domain either. The inventory assigns hosts to fault domains."),
  replace: z.boolean().default(false).describe("Replaces the rule with this name, which stays enabled or disabled."),
  dryRun: z.boolean().default(false).describe("Returns the effects of the rule without adding the rule."),
});

export const ruleChangeBody = z.strictObject({ isEnabled: z.boolean() });

export const ruleParams = z.strictObject({ name: plainText(limits.hostNameChars) });
