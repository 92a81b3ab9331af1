import { z } from "zod";
import { timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";

const ratio = z.number().nullable();
const bitsPerSecond = z.number().nullable().describe("Traffic in bits per second. For a host: the total of its VMs.");

export const loadSampleSchema = z.object({
  at: timestamp,
  cpuRatio: ratio.describe("CPU use, relative to all threads."),
  memoryRatio: ratio,
  rxBps: bitsPerSecond,
  txBps: bitsPerSecond,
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
