import { z } from "zod";
import { hostProtectionSchema } from "./host-failure.ts";
import { hostNameText, record, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { verdictSchema } from "./verdict.ts";

const vm = { vm: vmIdText, name: z.string(), memoryMiB: z.number() };

const restart = z.object({
  ...vm,
  target: hostNameText,
  reason: z.string(),
  warnings: z.array(z.string()).describe("Unknown facts, and differences between the hosts."),
  pathWarnings: z.array(z.string()).optional().describe("Those warnings that are about detours and single links."),
  held: z
    .string()
    .nullable()
    .optional()
    .describe("Why the VM would not restart automatically. null: it would. Absent: not known without a controller."),
  wakesTarget: z
    .literal(true)
    .optional()
    .describe("The target is in standby. It is woken and checked first. Absent: it is awake."),
  startsAfter: z.array(z.string()).optional().describe("Names of VMs on the same host that must run first."),
  isMonitored: z.boolean().optional().describe("The VM is reset if its guest hangs."),
});
export interface PlannedRestart extends RecordOf<typeof restart> {}

const lost = z.object({
  ...vm,
  why: z.string().describe("Reason for each of the other hosts why it cannot start the VM."),
});
export interface LostVm extends RecordOf<typeof lost> {}

export const failoverSchema = record("FailoverPlan", {
  host: hostNameText,
  restarts: z.array(restart).describe("VMs that can restart, in the recommended order."),
  lost: z.array(lost).describe("VMs that no other host can start."),
  protection: hostProtectionSchema.optional().describe("How the failure would be proven. Absent without a controller."),
  confirmation: z
    .string()
    .nullable()
    .optional()
    .describe("Why a user may have to confirm the failure first. null: no reason. Absent without a controller."),
  verdict: verdictSchema.optional().describe("Good only if all VMs would restart without a user."),
});
export interface FailoverPlan extends RecordOf<typeof failoverSchema> {}
