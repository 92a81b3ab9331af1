import { z } from "zod";
import { bulkActionSchema, bulkTaskSchema } from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { moveOptionFields } from "./moves.ts";
import { hostRef, plainText } from "./names.ts";
import { wholeNumber } from "./paging.ts";

export const bulkBodySchema = z.strictObject({
  action: bulkActionSchema,
  vms: z.array(plainText(limits.nameChars)).min(1).max(limits.bulkVms).describe("Names or UUIDs."),
  target: hostRef.optional().describe("For `migrate`. Default: the best host for each VM."),
  mayVanish: z
    .boolean()
    .default(false)
    .describe("Also stops VMs that have no stored definition. Such VMs are deleted when they stop."),
  ...moveOptionFields,
  dryRun: z.boolean().default(false).describe("Returns the plan without starting the task. Reads no host."),
});

export const bulkListQuery = z.strictObject({
  limit: wholeNumber(1, limits.bulkTasks).default(20).describe("Maximum number of tasks. The newest are first."),
});

export const bulkListSchema = z.object({ items: z.array(bulkTaskSchema) });
