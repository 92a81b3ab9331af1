import { z } from "zod";
import { loadSpans } from "@trunkline/model";
import { hostNameText, linkCurveSchema, loadSampleSchema, rankedLinkSchema, vmIdText } from "@trunkline/model/records";
import { time } from "./paging.ts";
import { taskSchema } from "./tasks.ts";

const items = z.array(loadSampleSchema).describe("Values, oldest first. null: unknown.");

export const hostLoadsSchema = z.object({ host: hostNameText, items });
export const vmLoadsSchema = z.object({ id: vmIdText, items });

export const loadsQuery = z.strictObject({
  span: z
    .enum(loadSpans)
    .default("hour")
    .describe(
      "`hour`: all samples, for VMs only of the last 30 minutes. `day`: averages and peaks of 15 minutes. `week`: of 2 hours. `month`: of 8 hours.",
    ),
});

export const linkHistoryQuery = z.strictObject({
  port: z.string().min(1).max(600).describe("Either end of the link, such as `sw1/eth48`."),
  ...loadsQuery.shape,
});

export const linkRankingSchema = z.object({
  items: z.array(rankedLinkSchema).describe("Both directions of each link, the highest peak first."),
});

export const linkCurvesQuery = z.strictObject({
  task: z.string().min(1).max(600).describe("ID of a migration, or of a task with migrations, such as an evacuation."),
});

export const linkCurvesSchema = z.object({
  items: z.array(linkCurveSchema).describe("The fullest link first. Empty: not recorded, or expired."),
});

export const vmHistoryQuery = z.strictObject({
  since: time.optional().describe("Default: a day before `until`. The history covers a month."),
  until: time.optional().describe("Default: now."),
});

export const vmHistorySchema = z.object({
  id: vmIdText,
  slotMs: z.number().describe("15 minutes within the last day, 2 hours within the last week, otherwise 8 hours."),
  items: z
    .array(
      z.object({
        ...loadSampleSchema.shape,
        hosts: z.array(hostNameText).describe("Where the VM ran, in order. Empty: it did not run, or it is unknown."),
        tasks: z.array(taskSchema).describe("Tasks that ended, and events."),
      }),
    )
    .describe("Every slot, oldest first. A slot without readings has no figures."),
  hasMoreTasks: z.boolean().describe("Older tasks of this time are left out, because there are too many entries."),
});
