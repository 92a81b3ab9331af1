import { z } from "zod";
import { alarmSchema } from "./alarm.ts";
import { record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { clusterVerdictSchema } from "./verdict.ts";

const action = z.object({
  label: z.string().describe("Label of the link to the page."),
  page: z.string().describe("Path of a web page."),
  command: z.string().optional().describe("A command that changes nothing, or the one that an offer proposes."),
  fix: z.string().optional().describe("The change that ends the problem: commands of hosts or switches, or advice."),
});
export interface ProblemAction extends RecordOf<typeof action> {}

const clusterProblem = record("ClusterProblem", {
  ...alarmSchema.shape,
  kind: z.enum([...alarmSchema.shape.kind.options, "busy-link", "vms-can-return"]),
  severity: z.enum(["critical", "warning", "info"]).describe("`info`: an offer, which needs no attention."),
  isAlarm: z.boolean().describe("Alarms are sent to the receivers, and can be acknowledged."),
  rateBps: z.number().optional().describe("For a trombone or a busy link."),
  action,
});
export interface ClusterProblem extends RecordOf<typeof clusterProblem> {}

export const problemListSchema = z.object({
  items: z.array(alarmSchema),
  verdicts: z
    .array(clusterVerdictSchema)
    .optional()
    .describe("State of failover, network and host updates. A subject that is not checked may raise no alarm."),
  problems: z
    .array(clusterProblem)
    .optional()
    .describe("What `status` and the Overview list: the alarms, trombones, busy links and offers, worst first."),
  networkReadAt: timestamp.optional().describe("When the switches were last read."),
});
export interface ProblemList extends RecordOf<typeof problemListSchema> {}
