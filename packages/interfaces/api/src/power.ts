import { z } from "zod";
import { powerAutomationSchema } from "@trunkline/model/records";

export const standbyPreviewQuery = z.strictObject({ action: z.enum(["standby", "test-wake"]).default("standby") });

export const powerBody = z.strictObject({
  action: z.enum(["standby", "wake", "test-wake"]),
  force: z
    .boolean()
    .default(false)
    .describe("Turns the host off even if other machines depend on it, or if this could not be checked."),
});

export const powerRuleBody = z.strictObject({
  automation: powerAutomationSchema
    .nullable()
    .describe("Power automation for this host. null: setting of the cluster."),
});
