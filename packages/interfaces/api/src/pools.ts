import { z } from "zod";
import { claimFields, poolStatusSchema } from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { plainText } from "./names.ts";

export const poolListSchema = z.object({ items: z.array(poolStatusSchema) });

const poolName = plainText(limits.hostNameChars).regex(
  /^[\w.-]+$/,
  "use only letters, digits, dots, dashes and underscores",
);

export const poolParams = z.strictObject({ name: poolName });
export const poolVmParams = z.strictObject({
  name: poolName,
  vm: plainText(limits.nameChars).describe("Name or UUID of the VM."),
});

const claim = z.strictObject(claimFields).prefault({});
const claims = { cpu: claim.describe("CPU claims in threads."), memory: claim.describe("Memory claims in MiB.") };

export const poolBody = z.strictObject({
  parent: poolName.nullable().default(null).describe("Parent pool. null: the cluster."),
  isExpandable: z
    .boolean()
    .default(true)
    .describe("Members may reserve more than the pool does. The rest is reserved from the parent."),
  ...claims,
  vms: z
    .array(plainText(limits.nameChars))
    .max(limits.ruleVms)
    .optional()
    .describe("Names or UUIDs of all VMs of the pool. New members leave their previous pool. Absent: unchanged."),
  isNew: z.boolean().default(false).describe("Refuses the request if the pool exists."),
});

export const poolVmsBody = z.strictObject({
  vms: z.array(plainText(limits.nameChars)).min(1).max(limits.ruleVms).describe("Names or UUIDs of the VMs."),
  ...claims,
});
