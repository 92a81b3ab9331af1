import { z } from "zod";
import { record } from "./record.ts";
import type { RecordOf } from "./record.ts";

const fields = {
  state: z.enum(["good", "bad", "not-checked"]).describe("`not-checked`: data is missing, so a problem may exist."),
  summary: z.string().describe("The result in one sentence."),
};

export const verdictSchema = record("Verdict", fields, "A result that pages, commands and alarms share.");
export interface Verdict extends RecordOf<typeof verdictSchema> {}

export const clusterVerdictSchema = record("ClusterVerdict", {
  subject: z.enum(["failover-capacity", "failover-protection", "network", "updates"]),
  ...fields,
});
export interface ClusterVerdict extends RecordOf<typeof clusterVerdictSchema> {}
