import { z } from "zod";
import { record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";

const range = z.object({ low: z.number(), high: z.number() });
export interface Range extends RecordOf<typeof range> {}

const verdict = z.enum(["converges", "uncertain", "does-not-converge"]);
export type ConvergenceVerdict = z.output<typeof verdict>;

const rateLimit = z.enum(["bound", "share", "window", "way"]);
export type RateLimit = z.output<typeof rateLimit>;

export const predictionSchema = record("Prediction", {
  totalMs: z.number(),
  downtimeMs: z.number(),
  bytes: z.number(),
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
      "`bound`: limit of the request or the inventory. `share`: capacity that other traffic leaves free. `window`: window of one TCP connection and round-trip time. `way`: rate of earlier migrations between these hosts.",
    ),
});
export interface Prediction extends RecordOf<typeof predictionSchema> {}

export const cheaperTimeSchema = z.object({ at: timestamp, totalMs: z.number(), downtimeMs: z.number() });
export interface CheaperTime extends RecordOf<typeof cheaperTimeSchema> {}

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
