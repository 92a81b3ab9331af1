import { z } from "zod";
import { checkSchema, unknownsField } from "./check.ts";
import { predictionSchema } from "./prediction.ts";
import { hostNameText, moveIdText, parentField, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { verdictSchema } from "./verdict.ts";
import { plannedLinkSchema } from "./traffic.ts";

const vm = { vm: vmIdText, name: z.string() };

const isOffField = z
  .literal(true)
  .optional()
  .describe("The VM is off, so its definition and files move. Absent: it runs or is paused.");

const option = z.object({
  kind: z.enum(["fix", "detach", "shut-down", "leave"]),
  text: z.string().describe("What to do, with the command if there is one."),
});
export interface StayOption extends RecordOf<typeof option> {}
const optionsField = z
  .array(option)
  .optional()
  .describe("Ways to continue with a VM that cannot leave. Absent: the VM can leave, or the evacuation is older.");

const staysField = z.array(z.object({ ...vm, why: z.string(), options: optionsField }));

const managerStepField = z
  .string()
  .optional()
  .describe(
    "How to keep the HA manager of Proxmox VE from placing guests on the node. Absent: the host is no such node.",
  );

const evacuatedVm = z.object({
  ...vm,
  state: z
    .enum(["waiting", "moving", "moved", "stuck", "stays"])
    .describe("`stays`: the VM is off, and its definition stays on the host. `why` has the reason."),
  target: hostNameText.nullable(),
  attempts: z.number(),
  move: moveIdText.nullable(),
  why: z.string().nullable(),
  options: optionsField,
  isOff: isOffField,
  shutDownAt: timestamp
    .optional()
    .describe("Time at which the guest was asked to shut down, because the VM cannot move while it runs."),
  startedAgain: z
    .boolean()
    .optional()
    .describe("Whether the VM runs again after it was shut down. false: it could not start, and `why` has the reason."),
  diskMove: moveIdText
    .optional()
    .describe("Newest disk move to storage that the target shares. The VM migrates after it."),
  diskMoves: z.array(moveIdText).optional().describe("All disk moves that this evacuation requested. Absent: none."),
  keepsDisks: z.literal(true).optional().describe("A disk move failed, so the disks are copied with the VM."),
  refusedBy: z
    .array(hostNameText)
    .optional()
    .describe("Hosts whose checks refused the VM. This evacuation does not try them again."),
  blockedSince: timestamp
    .optional()
    .describe("Time since which no host can take the VM. It leaves by itself when one can. Absent: it is not blocked."),
  skippedBy: z.string().optional().describe("User who cancelled the VM's migration. Absent: nobody."),
  countedMove: z.string().optional().describe("ID of the last migration that used up an attempt."),
  reached: z
    .literal(false)
    .optional()
    .describe("The VM runs on its target, but the network does not reach it. Absent: it is reached, or unknown."),
});
export interface EvacuatedVm extends RecordOf<typeof evacuatedVm> {}

export const evacuationSchema = record("Evacuation", {
  host: hostNameText,
  requestedBy: z.string(),
  requestedAt: timestamp,
  parent: parentField,
  state: z
    .enum(["running", "done", "stuck", "cancelled"])
    .describe(
      "`stuck`: some VMs remain, and nothing that Trunkline waits for will change this. `cancelled`: maintenance ended before the host was empty; only in events.",
    ),
  vms: z.array(evacuatedVm),
  containers: z
    .array(z.string())
    .optional()
    .describe("Running containers, which stay on the host. Absent: none. Events omit it."),
  stays: staysField
    .optional()
    .describe("Containers and stopped VMs that stay on a manager's host. Absent in events, and while VMs migrate."),
  managerStep: managerStepField,
  movesStopped: z.literal(true).optional().describe("VMs that are off move, too. Absent: they stay."),
  copiesDisks: z
    .literal(true)
    .optional()
    .describe("Disks that only this host has are copied with their VM. Absent: such a VM cannot move."),
  shutDown: z
    .array(vmIdText)
    .optional()
    .describe("VMs that are shut down and started on another host if they cannot move while they run."),
  stopsLast: z
    .array(vmIdText)
    .optional()
    .describe("VMs that do not migrate, because an update shuts them down when all others have left. Absent: none."),
  isOptional: z
    .literal(true)
    .optional()
    .describe("The host is emptied for standby, so its VMs leave only if all of them can. Absent: no."),
  previewed: z
    .array(z.object({ vm: vmIdText, target: hostNameText }))
    .optional()
    .describe("The targets that the dry run has shown. A VM gets another one only after a failed attempt."),
  lastChoices: z
    .array(hostNameText)
    .optional()
    .describe("Hosts that a VM gets only if no other can take it. Absent: none."),
});
export interface Evacuation extends RecordOf<typeof evacuationSchema> {}

const blockedVm = z.object({
  ...vm,
  candidates: z.array(z.object({ host: hostNameText, checks: z.array(checkSchema) })),
  wakes: hostNameText.optional().describe("A host in standby that has room for the VM. Absent: none."),
  why: z.string(),
  options: optionsField,
});
export interface BlockedVm extends RecordOf<typeof blockedVm> {}

export const plannedMoveSchema = z.object({
  ...vm,
  target: hostNameText,
  predicted: predictionSchema,
  reason: z.string(),
  isOff: isOffField,
  copiedDiskBytes: z
    .number()
    .optional()
    .describe("Data on disks that only the source has, and that are copied with the VM. Absent: none."),
  diskMoves: z
    .array(z.object({ disk: z.string(), pool: z.string(), bytes: z.number() }))
    .optional()
    .describe("Disks that first move to a storage pool that the target shares. Absent: none."),
  shutsDown: z
    .literal(true)
    .optional()
    .describe("The guest is shut down, and the VM starts on the target. Absent: it is migrated as it is."),
});
export interface PlannedMove extends RecordOf<typeof plannedMoveSchema> {}

const networkAnswer = record("NetworkAnswer", {
  title: z.enum(["VLAN", "Uplink", "Gateway"]),
  severity: checkSchema.shape.severity,
  figure: z.string().describe("The answer in a few words."),
  detail: z.string(),
  step: z.string().optional().describe("The step that would make an unknown answer known."),
});
export interface NetworkAnswer extends RecordOf<typeof networkAnswer> {}

export const planFields = {
  facts: z
    .array(networkAnswer)
    .optional()
    .describe("VLAN, uplink and gateway of all migrations, as planned. Absent: not calculated."),
  links: z
    .array(plannedLinkSchema)
    .optional()
    .describe("Directions of links whose load changes, the busiest first. Absent: not calculated."),
  blocked: z.array(blockedVm),
  stays: staysField,
  network: z.array(checkSchema).describe("Effects of all migrations together on the network."),
  unknowns: unknownsField,
};

export const evacuationPlanSchema = record("EvacuationPlan", {
  host: hostNameText,
  hosts: z.array(hostNameText).optional().describe("All hosts that the plan empties. Absent: only `host`."),
  waitsFor: z.string().optional().describe("Why no migration of the plan would start now. Absent: nothing known."),
  ...planFields,
  managerStep: managerStepField,
  waves: z
    .array(z.array(plannedMoveSchema.extend({ source: hostNameText.optional().describe("Absent: `host`.") })))
    .describe("The migrations of one wave run in parallel. The waves run one after the other."),
  predictedMs: z.number().describe("Sum of the longest migration of each wave."),
  failoverCapacity: verdictSchema
    .optional()
    .describe("Capacity for a failover after the evacuation. Absent: Trunkline does not restart these VMs."),
});
export interface EvacuationPlan extends RecordOf<typeof evacuationPlanSchema> {}
