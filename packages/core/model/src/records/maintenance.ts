import { z } from "zod";
import { batchSchema } from "./batch.ts";
import { hostNameText, moveIdText, record, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";

export const awayVmSchema = record(
  "AwayVm",
  {
    vm: vmIdText,
    name: z.string(),
    host: hostNameText.describe("Host on which the VM is since the maintenance."),
    isOff: z.literal(true).optional().describe("The VM was off when it left. Absent: it ran or was paused."),
    diskMoves: z.array(moveIdText).optional().describe("Moves of its disks to shared storage. Absent: none."),
  },
  "A VM that left its host because of maintenance.",
);
export interface AwayVm extends RecordOf<typeof awayVmSchema> {}

export const movedDiskSchema = record(
  "MovedDisk",
  {
    vm: vmIdText,
    name: z.string(),
    disk: z.string().describe("Name of the disk in the guest, such as vda."),
    from: z.string().describe("Storage pool that contained the disk before the maintenance."),
    to: z.string().describe("Storage pool that contains the disk now."),
  },
  "A disk that maintenance moved to shared storage, where it stays.",
);
export interface MovedDisk extends RecordOf<typeof movedDiskSchema> {}

export const planProgressSchema = record("PlanProgress", {
  moved: z.number().describe("VMs that have reached their target."),
  all: z.number(),
  ratio: z.number().describe("Part of the VMs' memory that has been copied, from 0 to 1."),
  remainingMs: z.number().nullable().describe("Estimate from the speed so far. null: not known yet."),
});
export interface PlanProgress extends RecordOf<typeof planProgressSchema> {}

export const maintenanceFields = {
  progress: planProgressSchema
    .nullable()
    .describe("Progress of the evacuation, or of the VMs' return. null: neither is running."),
  away: z.array(awayVmSchema).describe("VMs that left the host because of maintenance or a failover and can return."),
  returning: batchSchema.nullable().describe("The last batch that moved VMs back to the host after this maintenance."),
  movedDisks: z.array(movedDiskSchema).optional().describe("Disks that do not return with their VMs."),
};
const maintenanceVms = z.object(maintenanceFields);
export interface MaintenanceVms extends RecordOf<typeof maintenanceVms> {}
