import { z } from "zod";
import { powerStateSchema, timestamp, vmEntrySchema, vmIdText, vmNameSchema } from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { hostRef, plainText } from "./names.ts";
import { nextCursor, pageQuery, wholeNumber } from "./paging.ts";

const vmSortKeys = ["name", "host", "power", "memoryMiB", "cpuUsedRatio", "runningSince"] as const;
export type VmSortKey = (typeof vmSortKeys)[number];

const uptime = (meaning: string) => wholeNumber(0, limits.uptimeSMax).optional().describe(meaning);

const vmFilters = {
  host: hostRef.optional(),
  power: powerStateSchema.optional(),
  name: plainText(limits.nameChars).optional().describe("Part of the name. Case is ignored."),
  text: plainText(limits.nameChars)
    .optional()
    .describe("Part of the name, an IP address, a MAC address or the UUID. Case is ignored."),
  minUptimeS: uptime("Only VMs whose guest has run for at least this time, in seconds."),
  maxUptimeS: uptime("Only VMs whose guest has run for at most this time, in seconds."),
};

export const vmNamesQuery = z.strictObject(vmFilters);
export const vmNamesSchema = z.object({ items: z.array(vmNameSchema) });

export const vmListQuery = z.strictObject({
  ...vmFilters,
  migrating: z.enum(["once"]).optional().describe("`once`: list a migrating VM only on the host where it runs."),
  tasks: z.enum(["only"]).optional().describe("`only`: list only VMs that have a current task."),
  sort: z.enum(vmSortKeys).default("name"),
  order: z.enum(["ascending", "descending"]).default("ascending"),
  ...pageQuery,
});

export const vmListSchema = z.object({
  items: z.array(vmEntrySchema),
  nextCursor,
  total: z.number().describe("Number of matching entries on all pages."),
  snapshot: z.object({ sequence: z.number(), takenAt: timestamp }).describe("Snapshot that the page was read from."),
});

export const vmCopiesSchema = z.object({
  id: vmIdText,
  vm: vmEntrySchema.describe("The entry of the host on which the VM is."),
  copies: z.array(vmEntrySchema).describe("One entry per host that has the VM. During a migration, there are two."),
  strayCopies: z.array(vmEntrySchema).describe("Entries of further hosts that no migration explains."),
});
