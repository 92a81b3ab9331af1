import { z } from "zod";
import { rulePreviewSchema, ruleStatusSchema } from "@trunkline/model/records";
import { operationsOf } from "../operation.ts";
import { newRuleBody, ruleChangeBody, ruleListSchema, ruleParams } from "../rules.ts";

export const ruleOperations = operationsOf({
  "rules.list": {
    method: "GET",
    path: "/api/v1/rules",
    role: "viewer",
    acts: "no",
    summary: "Lists all rules with their state, and the reasons if a rule is broken or suspended.",
    answers: { 200: ruleListSchema },
    errors: ["service.unavailable"],
  },
  "rules.add": {
    method: "POST",
    path: "/api/v1/rules",
    role: "operator",
    acts: "once-by-key",
    summary: "Adds a rule. Returns 201 and its state, or 200 and the resulting migrations with `dryRun`.",
    body: newRuleBody,
    answers: { 200: rulePreviewSchema, 201: ruleStatusSchema },
    errors: [
      "plan.changed",
      "rule.exists",
      "rule.unknown",
      "rule.invalid",
      "vm.unknown",
      "vm.ambiguous",
      "host.unknown",
      "host.unreachable",
      "host.failed",
      "service.unavailable",
    ],
  },
  "rules.change": {
    method: "PUT",
    path: "/api/v1/rules/:name",
    role: "operator",
    acts: "once-by-key",
    summary: "Enables or disables a rule.",
    params: ruleParams,
    body: ruleChangeBody,
    answers: { 200: ruleStatusSchema },
    errors: ["rule.unknown", "service.unavailable"],
  },
  "rules.remove": {
    method: "DELETE",
    path: "/api/v1/rules/:name",
    role: "operator",
    acts: "once-by-key",
    summary: "Removes a rule. Starts no migration.",
    params: ruleParams,
    answers: { 204: z.null() },
    errors: ["rule.unknown"],
  },
});
