import { z } from "zod";
import {
  batchSchema,
  evacuationPlanSchema,
  evacuationSchema,
  hostNameText,
  hostSchema,
  maintenanceFields,
  maintenanceStateSchema,
} from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { hostRef } from "./names.ts";

export const maintenanceBody = z.strictObject({
  action: z.enum(["preview", "enter", "exit"]),
  moveStopped: z
    .boolean()
    .default(false)
    .describe("Only for `preview` and `enter`: also moves VMs that are off. By default, their definitions stay."),
  shutDown: z
    .array(z.string().min(1))
    .max(1_000)
    .default([])
    .describe(
      "Only for `preview` and `enter`: names or UUIDs of VMs that are shut down and started on another host if they cannot move while they run.",
    ),
  keepTargets: z
    .boolean()
    .default(false)
    .describe(
      "Only for `preview`: keeps to the targets of the last preview within ten minutes, as `enter` does. By default, they are chosen again.",
    ),
  return: z
    .boolean()
    .default(false)
    .describe(
      "Only for `exit`: moves the VMs back that left the host because of maintenance or a failover. Works after maintenance, too.",
    ),
});

export const maintenanceGroupBody = z.strictObject({
  hosts: z.array(hostRef).min(1).max(limits.pageItems).describe("No VM migrates from one of these hosts to another."),
  moveStopped: z.boolean().default(false).describe("Also moves VMs that are off. By default, their definitions stay."),
  shutDown: maintenanceBody.shape.shutDown.describe(
    "Names or UUIDs of VMs that are shut down and started on another host if they cannot move while they run.",
  ),
  allowBlocked: z
    .boolean()
    .default(false)
    .describe("Starts even if some VMs cannot leave. By default, nothing starts."),
  dryRun: z.boolean().default(false).describe("Returns the plan, and changes nothing."),
});

export const maintenanceGroupAnswer = z.object({ evacuations: z.array(evacuationSchema) });

export const maintenanceAnswer = z.discriminatedUnion("action", [
  z.object({ action: z.literal("preview"), plan: evacuationPlanSchema }),
  z.object({ action: z.literal("enter"), evacuation: evacuationSchema }),
  z.object({
    action: z.literal("exit"),
    host: hostSchema,
    batch: batchSchema.nullable().describe("The batch that moves VMs back. null: no VM returns."),
    notReturned: z.string().nullable().describe("Why no VM returns, although `return` was set. null: no problem."),
  }),
]);

export const maintenanceSchema = z.object({
  host: hostNameText,
  maintenance: maintenanceStateSchema,
  evacuation: evacuationSchema.nullable(),
  ...maintenanceFields,
});
