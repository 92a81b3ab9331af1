import { z } from "zod";
import { holdKinds, holdOwners } from "../hosts/host-hold.ts";
import { hostNameText, record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { hostActivitySchema } from "./activity.ts";
import { hostManagerSchema } from "./manager.ts";
import { powerStateSchema } from "./vm.ts";

const version = z.object({ major: z.number(), minor: z.number(), patch: z.number() });
export interface Version extends RecordOf<typeof version> {}

const hostReach = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("up") }),
  z.object({
    kind: z.literal("unreachable"),
    since: timestamp,
    why: z.string(),
    hint: z.string().optional().describe("What to do next. Absent: unknown."),
  }),
  z.object({ kind: z.literal("not-asked-yet") }),
]);
export type HostReach = RecordOf<typeof hostReach>;

const hugePages = z.object({
  pageKiB: z.number(),
  memoryMiB: z.number().describe("Memory in the pages of this size that are free or belong to a VM."),
});
export interface HugePages extends RecordOf<typeof hugePages> {}

export const hostFiguresSchema = z.object({
  hostname: z.string(),
  hostUuid: z.string(),
  arch: z.string(),
  libvirtVersion: version,
  hypervisorVersion: version,
  cpuThreads: z.number(),
  threadsPerCore: z.number().optional().describe("More than 1 with hyper-threading. Absent: 1, or unknown."),
  numaNodes: z.number().optional().describe("Absent: 1, or unknown."),
  cpuSpeed: z.number().optional().describe("Speed of a core relative to other hosts, from the inventory. Absent: 1."),
  cpuUsedRatio: z.number().nullable().describe("Mean of all threads since the previous reading. null: first reading."),
  memoryMiB: z.number().describe("Memory for all VMs together: value of the inventory, or memory of the host."),
  memoryFreeMiB: z
    .number()
    .describe("Free memory, including caches that the host can release. VMs can use more of their memory later."),
  memoryAssignedMiB: z
    .number()
    .optional()
    .describe("Configured memory of the running and paused VMs. A further VM must fit into the rest of `memoryMiB`."),
  memoryOvercommit: z.number().optional().describe("VMs may be assigned this multiple of `memoryMiB`. Absent: 1."),
  hugePages: z.array(hugePages).optional().describe("Not part of `memoryMiB`. Absent: unknown."),
});
export interface HostFigures extends RecordOf<typeof hostFiguresSchema> {}

export const maintenanceStateSchema = z.enum(["no", "entering", "in"]);
/** `entering`: the VMs are leaving. `in`: the host is empty. Both accept no VMs. */
export type Maintenance = z.output<typeof maintenanceStateSchema>;

const quarantine = record(
  "Quarantine",
  {
    host: hostNameText,
    since: timestamp,
    by: z.string().describe("User name, or `trunkline` if Trunkline detected the problem."),
    reason: z.string(),
    until: timestamp.nullable().describe("When the quarantine ends automatically. null: a user must end it."),
  },
  "The host may fail soon. It accepts no VMs, and the balancer gradually empties it.",
);
export interface Quarantine extends RecordOf<typeof quarantine> {}

const hostHold = record(
  "HostHold",
  {
    by: z
      .enum(holdOwners)
      .describe("Part of Trunkline that set the hold. `quarantine`: the detection of unreliable hosts."),
    kind: z
      .enum(holdKinds)
      .describe("`maintenance`: all VMs leave the host. `quarantine`: the balancer gradually moves the VMs away."),
    actor: z.string().describe("User name, or name of the component."),
    why: z.string(),
    fix: z.string().describe("Command that ends the hold, or a sentence that says how Trunkline ends it."),
    since: timestamp,
    until: timestamp.nullable().describe("When the hold ends automatically. null: at no fixed time."),
  },
  "Keeps VMs away from a host.",
);
/** Each owner adds and removes only its own holds. */
export interface HostHold extends RecordOf<typeof hostHold> {}

export const standbyPhaseSchema = z.enum(["awake", "emptying", "turning-off", "asleep", "waking", "checking", "lost"]);

const hostSleep = z.object({
  phase: standbyPhaseSchema,
  canWake: z.boolean().describe("Trunkline wakes the host if a VM needs it."),
  size: hostFiguresSchema.nullable().describe("Values from before the standby."),
});

export const hostSchema = record("Host", {
  name: hostNameText,
  uri: z.string(),
  reach: hostReach,
  observedAt: timestamp.nullable(),
  figures: hostFiguresSchema.nullable().describe("Last known values. null: the host has not answered yet."),
  maintenance: maintenanceStateSchema.describe("`entering`: the VMs are leaving the host. `in`: the host is empty."),
  manager: hostManagerSchema.optional(),
  slowDisks: z.string().optional().describe("Set if disk requests take much longer here than on the other hosts."),
  containers: z
    .array(z.object({ key: z.string(), name: z.string(), power: powerStateSchema, memoryMiB: z.number() }))
    .optional()
    .describe("Containers of Proxmox VE. Trunkline checks their networks, and never moves them. Absent: none."),
  quarantine: quarantine.optional(),
  standby: hostSleep.optional().describe("Absent: the host is awake."),
  holds: z
    .array(hostHold)
    .optional()
    .describe("Why the host accepts no VMs, most important reason first. Absent or empty: the host accepts VMs."),
});
export interface HostObservation extends RecordOf<typeof hostSchema> {}

export const hostEntrySchema = record("HostEntry", { ...hostSchema.shape, activity: hostActivitySchema });
export interface HostEntry extends RecordOf<typeof hostEntrySchema> {}
