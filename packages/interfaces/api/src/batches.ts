import { z } from "zod";
import { TrunklineError } from "@trunkline/model";
import { batchSchema, onFailureSchema } from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { missingFields } from "./missing-fields.ts";
import { moveOptionFields } from "./moves.ts";
import { hostRef, plainText } from "./names.ts";
import { wholeNumber } from "./paging.ts";
import type { Settled } from "./shaped.ts";

export const batchBodySchema = z.strictObject({
  moves: z
    .array(
      z.strictObject({
        vm: plainText(limits.nameChars).describe("Name or UUID."),
        target: hostRef.optional().describe("Default: the host that keeps the most free capacity."),
        after: z
          .array(plainText(limits.nameChars))
          .max(limits.batchMoves)
          .default([])
          .describe("Names or UUIDs of VMs in this batch that must migrate first."),
      }),
    )
    .min(1)
    .max(limits.batchMoves),
  onFailure: onFailureSchema
    .default("stop")
    .describe(
      "After a failed migration, `stop` cancels all migrations that have not started. `continue` cancels only those that depend on it.",
    ),
  ...moveOptionFields,
  dryRun: z.boolean().default(false).describe("Returns the plan without starting the batch."),
});

const batchFileSchema = batchBodySchema.pick({ moves: true, onFailure: true }).extend({
  onFailure: onFailureSchema.optional(),
});

/** @param data Content of the file. @throws usage.invalid with the list of errors. */
export function parseBatchFile(data: unknown): Settled<z.output<typeof batchFileSchema>> {
  const result = batchFileSchema.safeParse(data, { error: missingFields });
  if (result.success) return result.data;
  const problems = result.error.issues
    .slice(0, limits.snapshotProblems)
    .map(({ path, message }) => `${path.join(".") || "document"}: ${message}`);
  throw new TrunklineError("usage.invalid", `the file does not describe a batch:\n  ${problems.join("\n  ")}`, {
    hint: "trunkline help cli shows one.",
    details: { problems },
  });
}

export const batchListQuery = z.strictObject({
  limit: wholeNumber(1, limits.pageItems)
    .default(limits.pageItemsUsual)
    .describe("Maximum number of batches. The newest are first."),
});

export const batchListSchema = z.object({ items: z.array(batchSchema) });
