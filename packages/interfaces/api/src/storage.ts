import { z } from "zod";
import { leftoverStatusSchema } from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { hostRef, plainText } from "./names.ts";
import { freshQuery } from "./paging.ts";

export const diskListQuery = z.strictObject({
  ...freshQuery.shape,
  vm: plainText(limits.nameChars).optional().describe("Name or UUID of a VM."),
  host: hostRef.optional(),
  pool: plainText(limits.nameChars).optional().describe("ID of a storage pool, such as `kvm1/images`."),
});

export const storageDrainBody = z.strictObject({
  host: hostRef,
  pool: plainText(limits.nameChars).describe("Name of the storage pool on this host."),
  dryRun: z.boolean().default(false).describe("Returns the plan without starting the disk moves."),
});

export const leftoverListSchema = z.object({ items: z.array(leftoverStatusSchema) });
export const leftoverParams = z.strictObject({ id: plainText(limits.nameChars) });
