import { z } from "zod";
import { acceptedField } from "./check.ts";
import { diskPlaceSchema, newImageSchema, offlineCopySchema } from "./disk-place.ts";
import { idleGuestSchema, targetChoiceSchema } from "./move-report.ts";
import { transportSchema } from "./prediction.ts";
import { hostNameText, moveIdText, parentField, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { renamesSchema } from "./renames.ts";

const driver = z.enum(["client", "peer-to-peer"]);
const recordedDriver = z.enum([...driver.options, "manager"]);
export type MoveDriver = z.output<typeof recordedDriver>;

const mode = z.enum(["auto", "precopy", "auto-converge", "postcopy"]);
export type MoveMode = z.output<typeof mode>;

const storageCopy = z.enum(["full", "incremental"]);
export type StorageCopy = z.output<typeof storageCopy>;

const streamSecurity = z.enum(["off", "opportunistic", "required", "certificates"]);
export type StreamSecurity = z.output<typeof streamSecurity>;

/** The values are not limited, because an earlier version may have had other limits. The API limits them in requests. */
export const moveOptionsSchema = z.object({
  driver: driver.describe(
    "`client`: Trunkline controls the migration. `peer-to-peer`: libvirt on the source controls the migration.",
  ),
  maxRateBps: z
    .number()
    .optional()
    .describe("Maximum rate in bits per second. Default: limited only by the links and the inventory."),
  maxDowntimeMs: z
    .number()
    .optional()
    .describe("The guest is paused when the remaining data can be sent in this time."),
  connections: z
    .number()
    .optional()
    .describe("Number of TCP connections for the memory. Default: as many as the network path needs."),
  compress: z
    .boolean()
    .optional()
    .describe(
      "Sends only the changes of pages that are sent again (QEMU's XBZRLE). This uses CPU time on the source. Default: only if a copy over a slow link would not end.",
    ),
  transport: z
    .enum(["auto", ...transportSchema.options])
    .optional()
    .describe(
      "`zstd`: QEMU compresses the memory. `relay`: the relay compresses memory and disks as far as the link needs it. `parallel`: several connections. `zero-copy`: several connections that read the guest's memory directly, which pins it and excludes encryption. `plain`: none of these. Default: `auto`, which is `relay` where both hosts can run it.",
    ),
  tls: streamSecurity
    .optional()
    .describe(
      "Encryption of memory and disks. `required`: by the relay, or else with QEMU's certificates. `certificates`: always with these. `opportunistic`: clear text if neither is possible. A host or a setting can require more than the request. Default: by the relay, or the migration is refused.",
    ),
  deadlineMs: z
    .number()
    .optional()
    .describe("Time limit. A copy that takes longer is cancelled, or ended by post-copy if `allowPostCopy` is set."),
  allowPostCopy: z
    .boolean()
    .optional()
    .describe(
      "Allows post-copy if the copy would not end otherwise. If a host fails during post-copy, the VM is lost.",
    ),
  mode: mode.describe("How memory is copied. `auto`: the simplest mode that is expected to end."),
  copyStorage: storageCopy
    .optional()
    .describe(
      "Copies the disks that the target does not share. `incremental`: only the data above a backing file that the target has.",
    ),
  networks: z
    .array(z.object({ from: z.string(), to: z.string() }))
    .optional()
    .describe(
      "Connects the NICs in `from` to `to` on the target. Each is a bridge, a libvirt network or `NETWORK/PORTGROUP`. Default: the names that the hosts remember.",
    ),
  storage: z
    .array(z.object({ disk: z.string().optional(), to: z.string() }))
    .optional()
    .describe(
      "Copies `disk`, or all writable disks, into the storage pool of the target with this name or folder. Implies `copyStorage`.",
    ),
  handover: z.boolean().describe("Forwards frames for the paused guest to the target, if both hosts can."),
  accept: z
    .array(z.string())
    .optional()
    .describe("Names of checks that do not block this migration. The report names the user who accepted them."),
  allowOffline: z
    .boolean()
    .optional()
    .describe(
      "Also moves a VM that is off: its definition, firmware variables, TPM state, snapshots and checkpoints. Default: such a VM is refused.",
    ),
  priority: z.number().describe("Higher values go first. Default: 0."),
});
export interface MoveOptions extends RecordOf<typeof moveOptionsSchema> {}

const diskCopy = z.object({
  target: z.string().describe("Name in the guest, such as vda."),
  path: z.string().describe("Path on the source."),
  targetPath: z.string().optional().describe("Path on the target. Absent: the same."),
  capacityBytes: z.number().describe("Size in the guest."),
  allocatedBytes: z.number().describe("Part that is allocated on the source. Only this part is sent."),
  format: z.string().optional().describe("Image format, such as qcow2 or raw. Absent: unknown."),
  isNewOnTarget: z
    .boolean()
    .optional()
    .describe("The target had no such file before, so the migration created the file. Absent: unknown."),
  to: diskPlaceSchema.optional().describe("The new image. Absent: a file with the same format."),
  image: newImageSchema.optional().describe("Properties that the new file takes from the old one."),
  offline: offlineCopySchema.optional().describe("Only if the VM is off."),
  sourceFile: z
    .object({ inode: z.string(), bytes: z.number(), modifiedS: z.number().optional() })
    .optional()
    .describe("The file of a stopped VM before the copy. Absent: unknown, or no file."),
  replaces: z.string().optional().describe("ID of the VM's own leftover at the new place, which is deleted first."),
});
export interface DiskCopy extends RecordOf<typeof diskCopy> {}

const autoConverge = z.object({
  initial: z.number().describe("Percentage of the guest's CPU time that is taken away first."),
  increment: z.number().describe("Percentage that is taken away additionally each time."),
  share: z
    .number()
    .optional()
    .describe("Percentage of the sent memory that the guest may change again before it is slowed down. Default: 50."),
});
/** Slows down a guest that dirties memory too fast. */
export interface AutoConverge extends RecordOf<typeof autoConverge> {}

const transferPlan = z.object({
  mode: mode.exclude(["auto"]),
  autoConverge: autoConverge.optional(),
  maxDowntimeMs: z.number().describe("The guest is paused when the remaining data can be sent in this time."),
  downtimeRises: z.boolean().describe("Shorter limits than `maxDowntimeMs` are tried first."),
  firstDowntimeMs: z.number().optional().describe("First limit with `downtimeRises`. Default: that of nearby hosts."),
  postCopy: z
    .enum(["after-first-round", "at-deadline"])
    .optional()
    .describe("`after-first-round`: once all memory was sent. `at-deadline`: instead of cancelling the migration."),
  connections: z
    .number()
    .optional()
    .describe("TCP connections (QEMU's multifd). Not possible with post-copy. Default: 1."),
  compress: z
    .boolean()
    .optional()
    .describe("Sends only the changes of pages that are sent again. Not possible with several connections."),
  transport: transportSchema
    .extract(["zstd", "zero-copy", "relay"])
    .optional()
    .describe("What the `connections` do with the memory. Absent: they copy it unchanged."),
  portWaitMs: z
    .number()
    .optional()
    .describe("Time for which the copy waits for spanning tree on the target. Absent: none."),
  linkBps: z
    .number()
    .optional()
    .describe("Rate of the path without any limit. Only for compressed copies. Absent: unknown."),
  targetAddress: z
    .string()
    .optional()
    .describe("Address of the target for the copy, if the target has several migration interfaces."),
  isBehindNat: z
    .boolean()
    .optional()
    .describe("The target does not have its migration address itself, so qemu.conf decides where it listens."),
  ports: z
    .object({ first: z.number(), last: z.number() })
    .optional()
    .describe("Migration ports of the target. Absent: libvirt's default."),
  tls: streamSecurity.optional().describe("Default: `off`."),
  isRelayed: z
    .boolean()
    .optional()
    .describe(
      "Memory and disks go through the relay, which then does what `tls` asks. Absent: only if it is the `transport`.",
    ),
  disks: z.array(diskCopy).optional(),
  diskRoute: z
    .enum(["direct", "controller", "controller-unlocked"])
    .optional()
    .describe(
      "Only for a stopped VM. `direct`: its disks go from host to host. `controller`: they pass through Trunkline. `controller-unlocked`: the same, and the source cannot lock them.",
    ),
  synchronousWrites: z
    .boolean()
    .optional()
    .describe("While disks are copied, a write of the guest completes only when the target has the data, too."),
  rateBps: z
    .number()
    .optional()
    .describe("Rate at the start of the copy. Later, the rate follows the load of the links. Absent: unlimited."),
});
export interface TransferPlan extends RecordOf<typeof transferPlan> {}

const checkpoint = z.object({ name: z.string(), xml: z.string().describe("libvirt's record of the checkpoint.") });
/** A point in time that incremental backups refer to. */
export interface VmCheckpoint extends RecordOf<typeof checkpoint> {}

export const moveOriginSchema = z.enum(["operator", "evacuation", "update", "drs", "dpm"]);
/** All origins except `operator` are automation, which operators can pause. */
export type MoveOrigin = z.output<typeof moveOriginSchema>;

export const askedSchema = z.object({
  by: z.string(),
  origin: moveOriginSchema,
  priority: z.number().describe("Higher values go first, equal values in the order of their requests."),
  outlivesProcess: z
    .boolean()
    .describe("true: a restarted controller starts the queued migration. false: it ends with the command."),
  why: z.string().optional().describe("Reason for the migration, from automation. Absent: none given."),
  isOptional: z.literal(true).optional().describe("The migration only prepares a standby. Absent: no."),
  undoes: moveIdText.optional().describe("The automatic migration that may have cut the VM off. Absent: none."),
  parent: parentField,
});
export interface Asked extends RecordOf<typeof askedSchema> {}

export const moveRequestSchema = z.object({
  id: moveIdText,
  vm: vmIdText,
  vmName: z.string(),
  source: hostNameText,
  target: hostNameText,
  choice: targetChoiceSchema.optional(),
  isTrial: z
    .literal(true)
    .optional()
    .describe("Nothing proves that the network reaches the target, so the VM may move back. Absent: no."),
  accepted: acceptedField,
  sourceUri: z.string(),
  targetUri: z.string(),
  /** The priority is in `asked`, because operators can change it while the move waits. */
  ...moveOptionsSchema.omit({ priority: true }).shape,
  driver: recordedDriver.describe("As in the request. `manager`: Proxmox VE carries out the migration."),
  manager: z
    .object({
      name: z.string(),
      vm: z.string().describe("The manager's ID of the VM."),
      isHaManaged: z.boolean().describe("The migration has no rate limit and cannot be cancelled."),
      rateBps: z.number().optional().describe("Rate limit that the manager was given. Absent: none."),
      disks: z
        .array(z.object({ storage: z.string(), bytes: z.number() }))
        .optional()
        .describe("Local disks that are copied, with their size; 0 if the target has a replica. Absent: none."),
      partners: z
        .array(
          z.object({
            vm: vmIdText,
            key: z.string().describe("The manager's ID of the guest."),
            name: z.string(),
            source: hostNameText,
            memoryMiB: z.number(),
            move: moveIdText
              .optional()
              .describe("ID for the guest's own record, unless its migration was requested too."),
          }),
        )
        .optional()
        .describe("Guests that the HA manager takes along. Absent: none."),
      isObserved: z
        .literal(true)
        .optional()
        .describe("Trunkline did not request the migration, and has recorded it after its end."),
    })
    .optional()
    .describe("Set for the driver `manager`."),
  memoryMiB: z.number(),
  isPersistent: z
    .boolean()
    .describe("The VM has a stored definition. The migration writes it on the target and removes it from the source."),
  guest: idleGuestSchema.optional(),
  autostart: z
    .boolean()
    .optional()
    .describe("The VM starts with its host. libvirt does not transfer this setting. Absent: no, or unknown."),
  checkpoints: z.array(checkpoint).optional().describe("Only in records of version 0.1.0. Parents first."),
  mode: mode.optional().describe("Absent in records of versions that supported only pre-copy."),
  plan: transferPlan.optional(),
  renames: renamesSchema.optional().describe("Networks and images that have other names on the target. Absent: none."),
  asked: askedSchema,
});
export interface MoveRequest extends RecordOf<typeof moveRequestSchema> {}

export const waitReasonSchema = z.object({
  kind: z.enum(["vm", "host-out", "host-in", "link", "paused", "turn"]),
  subject: z.string(),
  message: z.string(),
});
export interface WaitReason extends RecordOf<typeof waitReasonSchema> {}
