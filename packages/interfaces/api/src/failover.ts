import { z } from "zod";
import { limits } from "./limits.ts";
import { plainText } from "./names.ts";

export const retryBody = z.strictObject({
  vms: z
    .array(plainText(limits.nameChars))
    .min(1)
    .max(limits.retriedVms)
    .describe("Names or UUIDs. `*` in a name matches any text."),
  despiteAutostart: z
    .boolean()
    .default(false)
    .describe(
      "Restarts VMs that the failed host would start as well when it returns. Set this only if you have prevented that.",
    ),
  acceptOutdated: z
    .boolean()
    .default(false)
    .describe(
      "Restarts VMs whose host was not observed until it failed. They lose a newer image, UEFI variables or TPM state that only this host knows.",
    ),
});

export const leaseBody = z.strictObject({
  action: z
    .enum(["prepare", "undo", "try-watchdog"])
    .default("prepare")
    .describe(
      "`prepare`: installs and configures sanlock. `undo`: gives the lease back and restores all files. `try-watchdog`: resets an empty host in maintenance by its watchdog.",
    ),
  path: z
    .string()
    .max(limits.uriChars)
    .optional()
    .describe("Shared storage for the leases: a file, partition or logical volume. Default: that of the other hosts."),
  dryRun: z.boolean().default(false).describe("Changes nothing."),
});

export const confirmOffBody = z.strictObject({
  force: z
    .boolean()
    .default(false)
    .describe(
      "Accepts the confirmation although the power control reports that the host is on. Check on site that the host has no power.",
    ),
});
