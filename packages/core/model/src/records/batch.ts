/** A batch moves several VMs in one request. Batches are stored as JSON. */
import { z } from "zod";
import { acceptedField } from "./check.ts";
import { planFields, plannedMoveSchema } from "./evacuation.ts";
import { moveOptionsSchema, moveOriginSchema } from "./move.ts";
import { batchIdText, hostNameText, moveIdText, parentField, record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";

export const onFailureSchema = z.enum(["stop", "continue"]);
/**
 * After a failed migration, `stop` cancels all migrations that have not started. `continue` cancels only those that
 * depend on it.
 */
export type OnFailure = z.output<typeof onFailureSchema>;

const steps = z.array(z.number());

const plannedStep = plannedMoveSchema.extend({
  step: z.number(),
  source: hostNameText,
  after: steps.describe("Steps that must complete first."),
  roomAfter: steps.describe("Steps that must end first because they free capacity on the target."),
  startMs: z.number(),
  accepted: acceptedField,
});
export interface PlannedStep extends RecordOf<typeof plannedStep> {}

export const batchPlanSchema = record("BatchPlan", {
  ...planFields,
  steps: z
    .array(plannedStep)
    .describe("In starting order. A VM that moves through an intermediate host has two steps."),
  waves: z.array(steps).describe("Step numbers. The steps of one wave run in parallel."),
  predictedMs: z.number().describe("Duration of the whole batch."),
});
export interface BatchPlan extends RecordOf<typeof batchPlanSchema> {}

const batchStep = plannedStep
  .pick({
    step: true,
    vm: true,
    name: true,
    source: true,
    after: true,
    roomAfter: true,
    copiedDiskBytes: true,
    accepted: true,
  })
  .extend({
    target: hostNameText.nullable(),
    predictedMs: z.number(),
    state: z
      .enum(["waiting", "moving", "moved", "failed", "called-off"])
      .describe("`moving`: the migration was requested, and may still be queued."),
    move: moveIdText.nullable(),
    why: z.string().nullable(),
    skippedBy: z.string().optional().describe("User who cancelled only this migration. Absent: nobody."),
    reason: z.string().optional().describe("Reason for the migration, from automation. Absent: none given."),
  });
export interface BatchStep extends RecordOf<typeof batchStep> {}

export const batchSchema = record("Batch", {
  id: batchIdText,
  requestedBy: z.string(),
  origin: moveOriginSchema.optional().describe("Absent: an operator."),
  requestedAt: timestamp,
  parent: parentField,
  returnsTo: hostNameText.optional().describe("Host to which the VMs return after maintenance. Absent: another batch."),
  onFailure: onFailureSchema,
  outlivesProcess: z
    .boolean()
    .describe("true: a restarted controller continues the batch. false: the batch ends with the command."),
  options: moveOptionsSchema,
  state: z.enum(["running", "completed", "failed", "cancelled"]).describe("`failed`: a VM did not reach its target."),
  calledOff: z
    .object({
      kind: z.enum(["failure", "cancel"]),
      why: z.string(),
      by: z.string().optional().describe("Who cancelled the batch."),
    })
    .nullable()
    .describe("Why no further migrations start. null: the batch continues."),
  predictedMs: z.number(),
  facts: planFields.facts,
  steps: z.array(batchStep),
});
export interface Batch extends RecordOf<typeof batchSchema> {}
