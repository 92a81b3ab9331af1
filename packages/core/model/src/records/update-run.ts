/** A rolling update empties, updates and takes back one host after the other. Runs are stored as JSON. */
import { z } from "zod";
import { waitingUpdateSchema } from "./host-updates.ts";
import { batchIdText, hostNameText, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";

const phase = z.enum([
  "waiting",
  "preparing",
  "emptying",
  "installing",
  "rebooting",
  "checking",
  "returning",
  "done",
  "failed",
]);
export type UpdatePhase = z.output<typeof phase>;

export const updateOptionFields = {
  pause: z
    .enum(["first", "each"])
    .optional()
    .describe("Pauses the run after the first updated host, or after each. Absent: no pause."),
  return: z
    .enum(["home", "none"])
    .default("home")
    .describe("`home`: VMs move back when their host is ready. `none`: they stay where they are."),
  reboot: z
    .enum(["needed", "always", "never"])
    .default("needed")
    .describe("`needed`: reboots a host if its kernel, its distribution or replaced libraries require it."),
  install: z
    .boolean()
    .optional()
    .describe("false: installs nothing and reads no package lists, so hosts are only rebooted. Absent: true."),
  atOnce: z
    .int()
    .min(1)
    .max(16)
    .optional()
    .describe(
      "Hosts that may be away at the same time, if the others have room for their VMs and all are in one fault domain. Absent: 1.",
    ),
  shutDown: z
    .array(z.string())
    .max(1_000)
    .optional()
    .describe("Names or UUIDs of VMs that are shut down while their host is updated. Absent: none."),
  allowRemoval: z
    .array(z.string().max(255))
    .max(1_000)
    .optional()
    .describe("Packages that the updates may remove, besides old kernels. Absent: none."),
  now: z.boolean().optional().describe("Ignores the update window, and goes before a run that only waits. Absent: no."),
  acceptLicenses: z.boolean().optional().describe("Accepts the licenses that updates ask for. Absent: no."),
};
const options = z.object(updateOptionFields);
export interface UpdateOptions extends RecordOf<typeof options> {}

const health = z.object({
  bootId: z.string(),
  hostUuid: z.string(),
  qemu: z.string(),
  libvirt: z.string(),
  memoryMiB: z.number(),
  cpuThreads: z.number(),
  pools: z.array(z.string()).describe("Active storage pools."),
  networks: z.array(z.string()).describe("Active virtual networks."),
  links: z
    .array(z.object({ name: z.string(), mtu: z.number().nullable(), isUp: z.boolean().optional() }))
    .describe(
      "Bridges, their uplinks and the members of bonds. The MTU is null if unknown. `isUp` is absent for bridges.",
    ),
  vlans: z.array(z.number()).describe("VLANs of the host's own uplinks, and of other hosts' VMs that reach the host."),
  uplinkVlans: z
    .record(z.string(), z.object({ tagged: z.array(z.number()), untagged: z.array(z.number()) }))
    .optional()
    .describe("VLANs of each card or bond below Linux bridges and VLAN devices. Absent: none, or not read."),
  reboot: z.array(z.string()).describe("Reasons to reboot the host. Empty: none."),
  clockOffsetMs: z.number().optional().describe("Difference to the clock of the controller. Absent: not read."),
  clockErrorMs: z
    .number()
    .optional()
    .describe("Maximum error of `clockOffsetMs`, caused by the duration of the command. Absent: unknown."),
  mounts: z.array(z.string()).optional().describe("Mounted folders of other machines. Absent: not read."),
  microcode: z.string().optional().describe("Version of the processor's microcode. Absent: unknown."),
  cpuFeatures: z.array(z.string()).optional().describe("Absent: not read."),
  hasKvm: z.boolean().optional().describe("Absent: not read."),
  addresses: z.array(z.string()).optional().describe("Static IP addresses. Absent: not read."),
  speedsMbps: z
    .record(z.string(), z.number())
    .optional()
    .describe("Speed of each network card that reports one. Absent: not read."),
  failedUnits: z.array(z.string()).optional().describe("Failed systemd units. Absent: not read."),
});
export interface HostHealth extends RecordOf<typeof health> {}

const updatedHost = z.object({
  host: hostNameText,
  phase,
  since: timestamp,
  why: z.string().nullable().describe("What the host waits for, or why it failed. null: nothing to report."),
  packages: z.array(waitingUpdateSchema),
  removes: z.array(z.string()).optional().describe("Packages that the updates remove. Absent: not read."),
  logFile: z
    .string()
    .optional()
    .describe("Log of a failed installation on the host, until its next boot. Absent: none."),
  before: health.nullable().describe("The host before its update. null: not read yet, or nothing to update."),
  after: health.nullable().describe("The host after its update. null: not checked yet."),
  failedIn: phase.nullable().describe("Phase that failed. null: none."),
  orders: z.array(timestamp).describe("When the host was ordered to reboot."),
  powerCycle: z
    .enum(["cut", "on"])
    .optional()
    .describe("Last power order to a host that did not answer after its reboot. Absent: none."),
  healthySince: timestamp.nullable(),
  autostarts: z.array(vmIdText).describe("VMs whose autostart is off until the host is ready."),
  batch: batchIdText.nullable().describe("The batch that moves VMs back. null: none."),
  returnsFailed: z.number().optional().describe("Batches that did not bring all VMs back. Absent: none."),
  emptiesAgain: z
    .literal(true)
    .optional()
    .describe("VMs could not leave while a host was silent, and try again when it answers. Absent: no."),
  isAccepted: z.literal(true).optional().describe("An operator continued after a failed installation."),
  remarks: z.array(z.string()).optional().describe("Harmless differences after the update. Absent: none."),
  wasAsleep: z.literal(true).optional().describe("The host was in standby, and returns to it. Absent: it was on."),
  shutDown: z
    .array(vmIdText)
    .optional()
    .describe("VMs that were shut down for the update and start again on this host. Absent: none."),
  startsFailed: z.number().optional().describe("Failed attempts to start these VMs again. Absent: none."),
  tookMs: z.partialRecord(phase, z.number()).describe("Time in each phase."),
});
export interface UpdatedHost extends RecordOf<typeof updatedHost> {}

const leftOut = z
  .array(z.object({ host: hostNameText, why: z.string() }))
  .optional()
  .describe("Hosts of the cluster that cannot take part. Absent: none.");

export const updateRunSchema = record("UpdateRun", {
  id: z.string(),
  requestedBy: z.string(),
  requestedAt: timestamp,
  options,
  state: z
    .enum(["running", "paused", "stopped", "completed"])
    .describe("`paused`: waits for an operator. `stopped`: a host failed, or an operator stopped the run."),
  why: z.string().nullable(),
  stoppedBy: z
    .string()
    .nullable()
    .describe("Operator who stopped the run. It ends when its current host is ready. null: nobody."),
  continuedAfter: z.number().describe("Number of updated hosts when an operator last continued the run."),
  hosts: z.array(updatedHost).describe("In their order."),
  leftOut,
});
export interface UpdateRun extends RecordOf<typeof updateRunSchema> {}

const plannedHost = z.object({
  host: hostNameText,
  updates: z.number(),
  removes: z.array(z.string()).optional().describe("Packages that the updates would remove. Absent: none."),
  reboot: z.array(z.string()).describe("Reasons to reboot the host. Empty: none known before the installation."),
  isDue: z.boolean().describe("false: nothing to update, so the host is left alone."),
  vms: z.array(z.object({ vm: vmIdText, name: z.string(), target: hostNameText })),
  emptyingMs: z.number(),
  takesMs: z
    .number()
    .optional()
    .describe("Estimated time until the host has its VMs back, from the last run if there is one. Absent: not due."),
  isAsleep: z
    .literal(true)
    .optional()
    .describe("The host is in standby, so its updates are unknown. Absent: it is on."),
  problems: z.array(z.string()).describe("What blocks the update of this host. Empty: nothing known."),
  warnings: z.array(z.string()).optional().describe("Risks that do not block the update. Absent: none."),
  qemu: z
    .object({ from: z.string(), to: z.string() })
    .optional()
    .describe("QEMU versions before and after the update. Absent: QEMU stays."),
});
export interface PlannedHostUpdate extends RecordOf<typeof plannedHost> {}

export const updatePlanSchema = record("UpdatePlan", {
  hosts: z.array(plannedHost).describe("In their order."),
  leftOut,
  closedWindow: z.string().optional().describe("The update window, for which the run would wait. Absent: it is open."),
});
export interface UpdatePlan extends RecordOf<typeof updatePlanSchema> {}
