import { z } from "zod";
import { record } from "./record.ts";
import type { RecordOf } from "./record.ts";

const fields = {
  state: z.enum(["good", "bad", "not-checked"]).describe("`not-checked`: data is missing, so a problem may exist."),
  summary: z.string().describe("The result in one sentence."),
  isOff: z.boolean().optional().describe("The state is `bad` only because an optional feature is not turned on."),
  isCritical: z.boolean().optional().describe("The state is `bad` because a VM is out of service, or may be."),
  warning: z.string().optional().describe("A trombone or a busy link. It does not change `state`."),
};

export const verdictSchema = record("Verdict", fields, "A result that pages, commands and alarms share.");
export interface StatusVerdict extends RecordOf<typeof verdictSchema> {}

export const clusterVerdictSchema = record("ClusterVerdict", {
  subject: z.enum(["failover-capacity", "failover-protection", "network", "updates"]),
  ...fields,
  isListed: z
    .boolean()
    .optional()
    .describe("The list of problems contains the reason, so a screen need not repeat it."),
});
export interface ClusterVerdict extends RecordOf<typeof clusterVerdictSchema> {}

export const slowdownSchema = record("Slowdown", {
  cause: z.enum(["cpu-wait", "cpu-use", "disk-latency", "host-load", "detour"]),
  title: z.string(),
  ...fields,
});
export interface Slowdown extends RecordOf<typeof slowdownSchema> {}

export const automationStepSchema = record("AutomationStep", {
  title: z.string(),
  id: z
    .string()
    .optional()
    .describe("Name under which the setting `setup.skipped` skips the step. Absent: it is needed."),
  isSkipped: z.boolean().optional(),
  isOptional: z.boolean().optional().describe("The step follows those that lead to automatic failover."),
  ...fields,
  command: z.string().describe("Command that does the step, or shows what is missing."),
  page: z.string().describe("Path of the web page for the step."),
  hasNoForm: z.boolean().optional().describe("Only the command does the step."),
  action: z.string().optional().describe("Label of the link to the page."),
  alternative: z
    .object({ action: z.string(), page: z.string(), command: z.string(), hasNoForm: z.boolean().optional() })
    .optional()
    .describe("Another way to do the step."),
});
export interface AutomationStep extends RecordOf<typeof automationStepSchema> {}
