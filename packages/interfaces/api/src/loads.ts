import { z } from "zod";
import { loadSpans } from "@trunkline/model";
import { hostNameText, loadSampleSchema, vmIdText } from "@trunkline/model/records";

const items = z.array(loadSampleSchema).describe("Values, oldest first. null: unknown.");

export const hostLoadsSchema = z.object({ host: hostNameText, items });
export const vmLoadsSchema = z.object({ id: vmIdText, items });

export const loadsQuery = z.strictObject({
  span: z
    .enum(loadSpans)
    .default("hour")
    .describe(
      "`hour`: all samples, for VMs only of the last 30 minutes. `day`: averages of 15 minutes. `week`: averages of 2 hours. `month`: averages of 8 hours.",
    ),
});

export const linkHistoryQuery = z.strictObject({
  port: z.string().min(1).max(600).describe("Either end of the link, such as `sw1/eth48`."),
  ...loadsQuery.shape,
});
