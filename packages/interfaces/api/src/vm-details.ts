import { z } from "zod";
import { consoleKindSchema, vmPowerActionSchema } from "@trunkline/model/records";
import { hostRef } from "./names.ts";

export const startPlanQuery = z.strictObject({
  host: hostRef.optional().describe("Host to start the VM on. Default: the best host for the VM."),
});

export const vmPowerBody = z.strictObject({
  action: vmPowerActionSchema.describe(
    "`shutdown` and `reboot` ask the guest, which may be slow or ignore the request. `reset` restarts the VM without asking the guest, and `power-off` turns the VM off immediately. Both lose unsaved data. `suspend` pauses the VM, which keeps its memory on the host until `resume`.",
  ),
  host: hostRef.optional().describe("Host to start the VM on, for `start`. Default: the best host for the VM."),
  mayVanish: z
    .boolean()
    .optional()
    .describe("Allows stopping a VM that has no stored definition. Such a VM is deleted when it stops."),
});

export const autostartBody = z.strictObject({ enabled: z.boolean().describe("The VM starts with its host.") });

export const consoleQuery = z.strictObject({ kind: consoleKindSchema.default("vnc") });
