import { z } from "zod";
import { balanceThresholdSchema } from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { wholeNumber } from "./paging.ts";

export const balanceQuery = z.strictObject({
  threshold: wholeNumber(1, 5)
    .pipe(balanceThresholdSchema)
    .optional()
    .describe(
      "Minimum benefit of a recommended migration. 1: only migrations that `must` rules require. 5: every migration with a small benefit. Default: the setting `balance.threshold`.",
    ),
  maxMoves: wholeNumber(0, limits.batchMoves).default(limits.batchMoves).describe("Maximum number of migrations."),
  measure: z
    .enum(["first", "later"])
    .default("first")
    .describe(
      "`later`: answers at once, and measures busy guests in the background. Ask again while `isIncomplete` is true.",
    ),
});
