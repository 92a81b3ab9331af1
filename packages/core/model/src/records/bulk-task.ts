/** One action on many VMs, such as "shut down 1,200 VMs". The VMs are handled one after the other, a few in parallel. */
import { z } from "zod";
import { hostNameText, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { vmPowerActionSchema } from "./vm-details.ts";

export const bulkActionSchema = z.enum(["migrate", ...vmPowerActionSchema.options]);
export type BulkAction = z.output<typeof bulkActionSchema>;

export const bulkPlanSchema = record("BulkPlan", {
  action: bulkActionSchema,
  vms: z.number().describe("Number of VMs that the action changes."),
  names: z.array(z.string()).optional().describe("Names of all VMs that the action changes."),
  skipped: z
    .array(
      z.object({
        why: z.string(),
        vms: z.number(),
        names: z.array(z.string()).describe("Names of the first VMs."),
      }),
    )
    .describe("VMs that the action does not change, by reason."),
  hosts: z
    .array(
      z.object({
        host: hostNameText,
        leaving: z.number().describe("VMs of this host that the action changes. For `migrate`: VMs that leave it."),
        arriving: z.number().describe("For `migrate`: VMs that come to this host."),
        memoryRatio: z.number().nullable().describe("Share of the memory that is assigned afterwards. null: unknown."),
      }),
    )
    .describe(
      "Hosts concerned, those with the most VMs first. For `migrate`, an estimate: each VM is checked, and gets its host, right before it migrates.",
    ),
  predictedMs: z.number().optional().describe("Estimated duration of all migrations. Absent for other actions."),
});
export interface BulkPlan extends RecordOf<typeof bulkPlanSchema> {}

const failure = z.object({ vm: vmIdText, name: z.string(), why: z.string() });
export interface BulkFailure extends RecordOf<typeof failure> {}

export const bulkTaskSchema = record("BulkTask", {
  id: z.string(),
  action: bulkActionSchema,
  target: hostNameText.nullable().describe("Requested target host. null: the best host for each VM."),
  requestedBy: z.string(),
  requestedAt: timestamp,
  endedAt: timestamp.nullable(),
  state: z
    .enum(["running", "completed", "failed", "cancelled"])
    .describe("`failed`: the action failed for at least one VM. All others were handled."),
  vms: z.number(),
  done: z.number().describe("VMs that have reached the requested state. After a shutdown, they are off."),
  failed: z.number(),
  skipped: z.number().optional().describe("VMs whose action was cancelled after it had been requested. Absent: none."),
  skippedBy: z.string().optional().describe("The first user who cancelled the action of a VM. Absent: nobody."),
  failures: z.array(failure).describe("The first failures."),
  cancelledBy: z.string().optional().describe("User who cancelled the task. No further VM begins. Absent: nobody."),
});
export interface BulkTask extends RecordOf<typeof bulkTaskSchema> {}
