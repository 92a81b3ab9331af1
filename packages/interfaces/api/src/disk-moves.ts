import { z } from "zod";
import type { DiskMoveState } from "@trunkline/migration";
import {
  diskMoveOptionsSchema,
  diskMovePredictionSchema,
  diskMoveReportSchema,
  diskMoveRequestSchema,
  diskMoveStepSchema,
  record,
  timestamp,
  waitReasonSchema,
} from "@trunkline/model/records";
import type { RecordOf } from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { moveListQuery, moveOptionFields, stateSchema } from "./moves.ts";
import { hostRef, plainText } from "./names.ts";
import { pageOf } from "./paging.ts";

const { shape: option } = diskMoveOptionsSchema;

export const diskMoveBodySchema = z.strictObject({
  vm: plainText(limits.nameChars).describe("Name or UUID of the VM."),
  disk: plainText(limits.nameChars).describe("Name of the disk in the guest, such as vda."),
  to: plainText(limits.uriChars).describe("Storage pool of the VM's host, folder of a storage pool, or block device."),
  format: option.format,
  maxRateBps: moveOptionFields.maxRateBps.describe(option.maxRateBps.description ?? ""),
  deadlineMs: moveOptionFields.deadlineMs.describe(option.deadlineMs.description ?? ""),
  pause: option.pause.default(true),
  accept: moveOptionFields.accept.describe(option.accept.description ?? ""),
  priority: moveOptionFields.priority,
  dryRun: z.boolean().default(false).describe("Returns checks and prediction without starting the disk move."),
});

const copyProgress = z.object({ copiedBytes: z.number(), totalBytes: z.number(), isReady: z.boolean() });

export const diskMoveSchema = record("DiskMove", {
  request: diskMoveRequestSchema,
  state: stateSchema as unknown as z.ZodType<DiskMoveState, DiskMoveState>,
  steps: z.array(diskMoveStepSchema).describe("State changes, oldest first."),
  createdAt: timestamp,
  changedAt: timestamp,
  report: diskMoveReportSchema.nullable(),
  waitsFor: z.array(waitReasonSchema).describe("Why the disk move has not started. Empty after the start."),
  maxRateBps: z.number().nullable().describe("Requested maximum rate in bits per second. null: unlimited."),
  progress: copyProgress.nullable().describe("Progress of the copy. null: nothing is being copied."),
  predicted: diskMovePredictionSchema
    .nullable()
    .describe("Prediction for the running disk move. Later, `report` contains it."),
});
export interface DiskMove extends RecordOf<typeof diskMoveSchema> {}

export const diskMoveListQuery = moveListQuery.extend({ host: hostRef.optional().describe("Host of the VM.") });
export const diskMoveListSchema = pageOf(diskMoveSchema);
