import { z } from "zod";
import { record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";

const range = z.object({ low: z.number(), high: z.number() });
export interface Range extends RecordOf<typeof range> {}

const verdict = z.enum(["converges", "uncertain", "does-not-converge"]);
export type ConvergenceVerdict = z.output<typeof verdict>;

const rateLimit = z.enum(["bound", "share", "window", "way", "processors"]);
export type RateLimit = z.output<typeof rateLimit>;

export const transportSchema = z.enum(["plain", "parallel", "zstd", "zero-copy", "relay"]);
export type Transport = z.output<typeof transportSchema>;

export const encryptionSchema = z
  .enum(["relay", "qemu", "none"])
  .describe("`relay`: TLS 1.3 with one-time certificates. `qemu`: QEMU's own TLS. `none`: clear text.");
export type Encryption = z.output<typeof encryptionSchema>;

const transportChoice = z.object({
  kind: transportSchema,
  connections: z.number(),
  reason: z.string(),
  encryption: encryptionSchema.optional(),
});
export interface TransportChoice extends RecordOf<typeof transportChoice> {}

export const predictionSchema = record("Prediction", {
  totalMs: z.number(),
  downtimeMs: z.number(),
  bytes: z.number().describe("Bytes on the links, after compression."),
  rounds: z.number(),
  converges: z
    .boolean()
    .describe("false: the guest probably changes memory faster than it is sent, so the copy would not end by itself."),
  basis: z.string(),
  ranges: z.object({ totalMs: range, downtimeMs: range, bytes: range }).optional(),
  verdict: verdict.optional().describe("Like `converges`, but `uncertain` if both ends of the ranges disagree."),
  limitedBy: rateLimit
    .optional()
    .describe(
      "`bound`: limit of the request or the inventory. `share`: capacity that other traffic leaves free. `window`: window of one TCP connection and round-trip time. `way`: measured rate between these hosts. `processors`: the work of the relay on the hosts.",
    ),
  transport: transportChoice.optional().describe("How the memory travels, and why. Absent: no memory is sent."),
});
export interface Prediction extends RecordOf<typeof predictionSchema> {}

export const cheaperTimeSchema = z.object({ at: timestamp, totalMs: z.number(), downtimeMs: z.number() });
export interface CheaperTime extends RecordOf<typeof cheaperTimeSchema> {}

export const freeMemorySchema = z
  .object({
    bytes: z.number(),
    share: z.number().describe("Share of the VM's resident memory."),
    fix: z.string().describe("Command for the VM's host that enables free page reporting."),
  })
  .describe("Memory that is free in the guest, but that migrations copy. Absent: little, or unknown.");
export interface FreeMemory extends RecordOf<typeof freeMemorySchema> {}

const errorSpread = z.object({ median: z.number(), p90: z.number() });
export interface ErrorSpread extends RecordOf<typeof errorSpread> {}

const share = z.number().nullable();
export const accuracySchema = record(
  "Accuracy",
  {
    moves: z.number(),
    total: errorSpread.nullable().describe("Relative to the measured duration."),
    bytes: errorSpread.nullable().describe("Relative to the measured amount."),
    downtimeMs: errorSpread.nullable(),
    withinRange: share.describe("Share of the migrations whose measurements were within the predicted ranges."),
    endForetold: share.describe(
      "Share of the migrations with a correct prediction of whether the copy ends by itself.",
    ),
    uncertain: share.describe("Share of the migrations without a clear prediction."),
  },
  "Errors of the predictions for finished migrations. null: no data.",
);
export interface Accuracy extends RecordOf<typeof accuracySchema> {}
