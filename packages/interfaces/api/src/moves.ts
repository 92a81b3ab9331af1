import { z } from "zod";
import type { MoveEvent, MoveState } from "@trunkline/migration";
import {
  copyPointSchema,
  moveOptionsSchema,
  moveReportSchema,
  moveRequestSchema,
  predictionSchema,
  record,
  timestamp,
  waitReasonSchema,
} from "@trunkline/model/records";
import type { RecordOf } from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { hostRef, networkName, plainText, storagePlace } from "./names.ts";
import { pageOf, pageQuery, yesOrNo } from "./paging.ts";

const { shape: option } = moveOptionsSchema;

const bounded = (field: z.ZodNumber | z.ZodOptional<z.ZodNumber>, maximum: number) =>
  z
    .int()
    .min(1)
    .max(maximum)
    .describe(field.description ?? "");

const maxRateBps = bounded(option.maxRateBps, limits.rateBpsMax);
const priority = z
  .int()
  .min(-limits.priority)
  .max(limits.priority)
  .describe(option.priority.description ?? "");
const checkName = z.string().regex(/^[a-z][a-z0-9-]{0,63}$/, "expected the name of a check, such as other-manager");

export const moveOptionFields = {
  ...option,
  driver: option.driver.default("client"),
  maxRateBps: maxRateBps.optional(),
  maxDowntimeMs: bounded(option.maxDowntimeMs, limits.downtimeMsMax).optional(),
  connections: bounded(option.connections, limits.connectionsMax).optional(),
  deadlineMs: bounded(option.deadlineMs, limits.deadlineMsMax).optional(),
  mode: option.mode.default("auto"),
  handover: option.handover.default(true),
  accept: z
    .array(checkName)
    .max(limits.acceptedRules)
    .optional()
    .describe(option.accept.description ?? ""),
  networks: z
    .array(z.strictObject({ from: networkName, to: networkName }))
    .min(1)
    .max(limits.renames)
    .refine((all) => new Set(all.map(({ from }) => from)).size === all.length, "a network is named twice")
    .optional()
    .describe(option.networks.description ?? ""),
  storage: z
    .array(z.strictObject({ disk: plainText(limits.nameChars).optional(), to: storagePlace }))
    .min(1)
    .max(limits.renames)
    .refine((all) => new Set(all.map(({ disk }) => disk)).size === all.length, "a disk has two places")
    .optional()
    .describe(option.storage.description ?? ""),
  priority: priority.default(0),
};

export const moveBodySchema = z.strictObject({
  vm: plainText(limits.nameChars).describe("Name or UUID of the VM."),
  target: hostRef.optional().describe("Default: the host with the most free capacity that no check blocks."),
  ...moveOptionFields,
  queue: z
    .boolean()
    .default(false)
    .describe("Waits while the VM migrates to another host. Without this option, the request is refused (`vm.busy`)."),
  dryRun: z.boolean().default(false).describe("Returns checks and prediction without starting the migration."),
});

export const priorityBody = z.strictObject({ priority });
export const rateBody = z.strictObject({ maxRateBps });

/** Only phase and step are part of the API. The other fields belong to the state machine. */
export const stateSchema = z.looseObject({ phase: z.string(), step: z.string().optional() }).meta({
  id: "MoveState",
  description: "`trunkline help state-machine` describes the phases and steps.",
}) as unknown as z.ZodType<MoveState, MoveState>;
const moveEventSchema = z.looseObject({ kind: z.string() }) as unknown as z.ZodType<MoveEvent, MoveEvent>;

export const progressSchema = z.object({
  elapsedMs: z.number(),
  memoryTotalBytes: z.number(),
  memoryRemainingBytes: z.number(),
  memorySentBytes: z.number(),
  rateBps: z.number().optional(),
  round: z.number(),
  dirtyRateBps: z.number().optional(),
  disks: z.object({ totalBytes: z.number(), remainingBytes: z.number() }).optional(),
});

export const moveSchema = record("Move", {
  request: moveRequestSchema,
  state: stateSchema,
  createdAt: timestamp,
  changedAt: timestamp,
  report: moveReportSchema.nullable(),
  waitsFor: z.array(waitReasonSchema).describe("Why the migration has not started. Empty after the start."),
  maxRateBps: z
    .number()
    .nullable()
    .describe(
      "Requested maximum rate in bits per second. null: only the links limit the rate, or the migration ended.",
    ),
  progress: progressSchema.nullable().describe("Progress of the copy. null: nothing is being copied."),
  predicted: predictionSchema.nullable().describe("Prediction for the running migration. Later, `report` contains it."),
  curve: z.array(copyPointSchema).describe("Progress of the running copy, oldest first. Later, `report` contains it."),
});

export interface Move extends RecordOf<typeof moveSchema> {}

export const moveListQuery = z.strictObject({
  vm: plainText(limits.nameChars).optional().describe("Name or UUID of the VM."),
  host: hostRef.optional().describe("Source or target host."),
  isOver: yesOrNo.optional(),
  idPrefix: z
    .string()
    .regex(/^[0-9a-f-]{1,36}$/, "the first characters of a migration's ID")
    .optional()
    .describe("First characters of the ID."),
  ...pageQuery,
});

export const moveListSchema = pageOf(moveSchema);

export const accuracyQuery = z.strictObject({
  vm: plainText(limits.nameChars).optional().describe("Name or UUID of the VM."),
  host: hostRef.optional().describe("Source or target host."),
});

export const transitionsSchema = z.object({
  items: z.array(
    z.object({ sequence: z.number(), at: timestamp, event: moveEventSchema.nullable(), state: stateSchema }),
  ),
});
