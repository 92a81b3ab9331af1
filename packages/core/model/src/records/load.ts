import { z } from "zod";
import { timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";

const ratio = z.number().nullable();
const bitsPerSecond = z.number().nullable().describe("Traffic in bits per second. For a host: the total of its VMs.");

const figures = z.object({
  cpuRatio: ratio.describe("CPU use, relative to all threads."),
  memoryRatio: ratio,
  rxBps: bitsPerSecond,
  txBps: bitsPerSecond,
  cpuWaitRatio: ratio.optional().describe("For a VM: share of the time in which its vCPUs waited for the host."),
  diskLatencyMs: ratio
    .optional()
    .describe("For a VM: mean time of a disk request. null: unknown, or too few requests."),
});
export interface LoadFigures extends RecordOf<typeof figures> {}

export const loadSampleSchema = z.object({
  at: timestamp,
  ...figures.shape,
  peak: figures.optional().describe("The highest samples behind these averages. Absent: a single sample, or unknown."),
});
export interface LoadSample extends RecordOf<typeof loadSampleSchema> {}

/** CPU use of a VM at the same time last week or yesterday. */
export interface PastLoad {
  readonly before: number;
  /** Highest average in the time that followed. */
  readonly next: number;
  readonly of: "day" | "week";
  /** Average of the five days in between, in the busier of the two-hour slots that follow. null: no record. */
  readonly usual: number | null;
}
