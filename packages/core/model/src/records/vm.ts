import { z } from "zod";
import { hostNameText, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { vmActivitySchema } from "./activity.ts";
import { managedActionsSchema } from "./manager.ts";

export const powerStateSchema = z.enum(["running", "paused", "shutoff", "crashed", "other"]);
export type PowerState = z.output<typeof powerStateSchema>;

/**
 * Why a VM is in its power state. Lists the reasons that show how a broken move ended, `sleeping` for a paused VM whose
 * guest has suspended itself to memory, and the reasons of a stopped VM. libvirt forgets why a VM stopped when its
 * daemon or its host restarts. The reason is then `other`, even if the VM has saved memory.
 */
const powerReason = z.enum([
  "booted",
  "migrated",
  "unpaused",
  "migration-canceled",
  "postcopy",
  "postcopy-failed",
  "migration",
  "user",
  "io-error",
  "starting-up",
  "sleeping",
  // libvirt saves or dumps the memory, or takes a snapshot.
  "job",
  // The guest has shut down, and QEMU ends next.
  "stopping",
  "watchdog",
  // The guest panicked, and libvirt keeps its memory. The power state is `crashed`, or `paused` after a reset.
  "panicked",
  // A call that had paused the guest could not resume it.
  "api-error",
  // The following reasons, except `other`, occur only with the power state `shutoff`.
  // The guest turned itself off. In a state, but not in an event, this may also be a SIGTERM to QEMU.
  "shutdown",
  // `virsh destroy`, or a revert to a snapshot of the stopped VM.
  "destroyed",
  // QEMU was killed, or the guest panicked.
  "crashed",
  "saved",
  // A start or an incoming migration failed, or the daemon ended a QEMU that it could not take over.
  "failed",
  "migrated-away",
  "other",
]);
export type PowerReason = z.output<typeof powerReason>;

const vmSummary = z.object({
  id: vmIdText,
  name: z.string(),
  host: hostNameText,
  manager: z
    .string()
    .optional()
    .describe("Another system that created and manages the VM, such as OpenStack. Absent: none known."),
  power: powerStateSchema,
  reason: powerReason,
  memoryMiB: z.number(),
  macs: z.array(z.string()),
  persistent: z.boolean(),
  hasHugePages: z
    .boolean()
    .optional()
    .describe("The VM's memory is in huge pages, which hosts reserve apart from ordinary memory. Absent: no."),
  hugePageKiB: z.number().optional().describe("Size of the VM's huge pages. Absent: the host's default, or none."),
});
export interface VmSummary extends RecordOf<typeof vmSummary> {}

/** One entry per VM and host. During a migration, a VM has an entry for both hosts. */
export const vmSchema = record("Vm", {
  ...vmSummary.shape,
  allows: managedActionsSchema
    .optional()
    .describe("The only possible actions, for a VM that Trunkline reads from its manager. Absent: all actions."),
  managed: z
    .object({
      key: z.string().describe("The manager's ID, such as the VMID of Proxmox VE."),
      nics: z.array(
        z.object({ name: z.string(), network: z.string(), tag: z.number().optional(), isConnected: z.boolean() }),
      ),
      haState: z.string().optional().describe("Absent: the HA manager of Proxmox VE does not know the VM."),
      lock: z.string().optional(),
    })
    .optional()
    .describe("For a VM that Trunkline reads from its manager."),
  restartSize: vmSummary
    .pick({ memoryMiB: true, hasHugePages: true, hugePageKiB: true })
    .optional()
    .describe(
      "The memory in the stored definition, with which a failover starts the VM. Absent: the same, or unknown.",
    ),
  vcpus: z.number(),
  cpuUsedRatio: z
    .number()
    .nullable()
    .describe("Mean of the VM's vCPUs since the previous reading. null: first reading, or the VM is stopped."),
  cpuWaitRatio: z
    .number()
    .nullable()
    .optional()
    .describe("Share of the time in which the vCPUs waited for a processor of the host. null or absent: unknown."),
  memoryInUseMiB: z.number().nullable(),
  rxBps: z.number().nullable(),
  txBps: z.number().nullable(),
  observedAt: timestamp,
  isLastSeen: z.boolean().describe("The host does not answer, so all values are from its last answer."),
});
export interface VmObservation extends RecordOf<typeof vmSchema> {}

/** A VM in a list for people, with data that Trunkline does not read at every poll. */
export const vmEntrySchema = record("VmEntry", {
  ...vmSchema.shape,
  addresses: z.array(z.string()).optional().describe("IP addresses of the guest. Absent: unknown."),
  runningSince: timestamp
    .optional()
    .describe("Last start or restart of the guest. A migration does not change it. Absent: unknown, or not running."),
  activity: vmActivitySchema,
});
export interface VmEntry extends RecordOf<typeof vmEntrySchema> {}

export const vmNameSchema = record("VmName", {
  ...vmSummary.pick({ id: true, name: true, host: true, power: true, persistent: true }).shape,
});
export interface VmName extends RecordOf<typeof vmNameSchema> {}
