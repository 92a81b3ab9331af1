import { z } from "zod";
import { TrunklineError } from "@trunkline/model";
import type { Snapshot } from "@trunkline/model";
import { snapshotSchema } from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { missingFields } from "./missing-fields.ts";
import { yesOrNo } from "./paging.ts";

export const snapshotQuery = z.strictObject({
  fresh: yesOrNo.default(false).describe("Reads all hosts again before answering."),
});

/** @param data Content of the file. @throws snapshot.invalid with the list of errors. */
export function parseSnapshot(data: unknown): Snapshot {
  const result = snapshotSchema.safeParse(data, { error: missingFields });
  if (result.success) return result.data;
  const problems = result.error.issues
    .slice(0, limits.snapshotProblems)
    .map(({ path, message }) => `${path.join(".") || "document"}: ${message}`);
  throw new TrunklineError(
    "snapshot.invalid",
    `the file is not a valid snapshot of a cluster:\n  ${problems.join("\n  ")}`,
    {
      details: { problems },
    },
  );
}
