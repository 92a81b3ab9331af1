import { z } from "zod";
import { packageManagers } from "../inventory.ts";
import { hostNameText, record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { verdictSchema } from "./verdict.ts";

export const waitingUpdateSchema = z.object({
  name: z.string(),
  from: z.string().nullable().describe("Installed version. null: the package is new."),
  to: z.string(),
});
export interface WaitingUpdate extends RecordOf<typeof waitingUpdateSchema> {}

const vmOnOldQemu = z.object({
  name: z.string(),
  version: z.string().nullable().describe("QEMU version that runs the VM. null: unknown."),
});

export const hostUpdatesSchema = record("HostUpdates", {
  host: hostNameText,
  checkedAt: timestamp,
  manager: z
    .enum([...packageManagers, "command"])
    .describe("`command`: the inventory names a command, which is listed as the only update."),
  updates: z.array(waitingUpdateSchema),
  removes: z.array(z.string()).describe("Installed packages that the updates would remove."),
  keptBack: z
    .array(z.string())
    .optional()
    .describe("Packages with a newer version that would not be installed, such as held ones. Absent: none."),
  licenses: z
    .array(z.string())
    .optional()
    .describe("Updates whose license must be accepted before their installation. Absent: none."),
  inhibitors: z.array(z.string()).optional().describe("Programs that block a reboot at the moment. Absent: none."),
  reboot: z.array(z.string()).describe("Reasons to reboot the host. Empty: none."),
  onOldQemu: z
    .array(vmOnOldQemu)
    .describe("VMs that still run on a replaced QEMU. They use the installed one after a migration or a restart."),
  problems: z.array(z.string()).describe("What would prevent an installation. Empty: nothing known."),
});
export interface HostUpdates extends RecordOf<typeof hostUpdatesSchema> {}

const checkedHost = z.object({
  host: hostNameText,
  updates: hostUpdatesSchema.nullable().describe("Result of the last check. null: there is no current result."),
  verdict: verdictSchema,
});
export interface CheckedHostUpdates extends RecordOf<typeof checkedHost> {}

export const pendingUpdatesSchema = record("PendingUpdates", {
  hosts: z
    .array(checkedHost)
    .describe("Without hosts of managers, and hosts that the inventory excludes from updates."),
  verdict: verdictSchema,
});
export interface PendingUpdates extends RecordOf<typeof pendingUpdatesSchema> {}
