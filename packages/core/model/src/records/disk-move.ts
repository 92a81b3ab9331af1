/** A disk move copies a disk of a VM to another place on the same host, and then switches the VM to the copy. */
import { z } from "zod";
import type { ImageObservation } from "../vms/disk-identity.ts";
import type { HostName, VmId } from "../ids.ts";
import { checkSchema } from "./check.ts";
import { diskPlaceSchema, newImageSchema, offlineCopySchema } from "./disk-place.ts";
import { askedSchema } from "./move.ts";
import { failureSchema } from "./move-report.ts";
import { hostNameText, moveIdText, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";
import type { NetworkBacking } from "./vm-details.ts";

const format = z.enum(["qcow2", "raw"]);
export type DiskFormat = z.output<typeof format>;

/** The API limits the values in requests. */
export const diskMoveOptionsSchema = z.object({
  format: format.optional().describe("Format of the new image. Default: the format of the old one."),
  maxRateBps: z
    .number()
    .optional()
    .describe("Maximum rate in bits per second. It counts the whole size of the disk, including its empty parts."),
  deadlineMs: z.number().optional().describe("Time limit for the copy. A copy that takes longer is cancelled."),
  pause: z
    .boolean()
    .describe(
      "Pauses the guest for about 0.2 s during the switch. Without the pause, a host that loses its power at this moment may start the VM from the old image.",
    ),
  accept: z.array(z.string()).optional().describe("Names of checks that do not block this disk move."),
  priority: z.number().describe("Higher values go first. Default: 0."),
});
export interface DiskMoveOptions extends RecordOf<typeof diskMoveOptionsSchema> {}

const plan = z.object({
  from: diskPlaceSchema,
  to: diskPlaceSchema,
  image: newImageSchema.optional().describe("Properties that the new file takes from the old one."),
  capacityBytes: z.number().describe("Size of the disk in the guest."),
  allocatedBytes: z.number().describe("Part of the disk that is allocated in the old image."),
  synchronousWrites: z
    .boolean()
    .optional()
    .describe("During the copy, a write of the guest completes only when both images have the data."),
  offline: offlineCopySchema
    .optional()
    .describe("Only if the VM is off. The VM cannot start until the disk move has ended."),
});
export interface DiskMovePlan extends RecordOf<typeof plan> {}

export const diskMoveRequestSchema = record("DiskMoveRequest", {
  id: moveIdText,
  vm: vmIdText,
  vmName: z.string(),
  host: hostNameText,
  hostUri: z.string(),
  disk: z.string().describe("Name of the disk in the guest, such as vda."),
  to: z.string().describe("Storage pool, folder or block device, as requested."),
  /** The priority is in `asked`, because operators can change it while the disk move waits. */
  ...diskMoveOptionsSchema.omit({ priority: true }).shape,
  plan: plan.describe("Images of the disk. Checked again when the disk move starts."),
  asked: askedSchema,
});
export interface DiskMoveRequest extends RecordOf<typeof diskMoveRequestSchema> {}

const range = z.object({ low: z.number(), high: z.number() });

export const diskMovePredictionSchema = record("DiskMovePrediction", {
  totalMs: z.number(),
  spreadMs: z
    .number()
    .optional()
    .describe("Only in records of earlier releases, which slowed a short copy down to this duration."),
  copyMs: z.number().optional().describe("Part of the duration that the copy takes. Absent: no earlier disk moves."),
  range: range.describe("Range of the duration in milliseconds."),
  pauseMs: z.number().describe("Time for which the guest is paused."),
  bytes: z.number().describe("Data that is copied."),
  limitedBy: z.string().describe("Storage pool, link or requested rate that limits the copy."),
  basis: z.string(),
});
export interface DiskMovePrediction extends RecordOf<typeof diskMovePredictionSchema> {}

const room = z.object({
  neededBytes: z.number().describe("Room that the disk needs at the moment."),
  fullBytes: z.number().describe("Room that the disk needs if the guest fills it."),
  availableBytes: z.number(),
  promisedBytes: z
    .number()
    .describe("Room that the other disks of the pool need additionally if their guests fill them."),
});
export interface DiskRoomForecast extends RecordOf<typeof room> {}

const link = z.object({
  link: z.string().describe("Both ends in alphabetical order: `h1/up0--sw1/p-h1`."),
  from: z.string(),
  to: z.string(),
  bps: z.number().describe("Expected load by this disk move, in bits per second."),
  capacityBps: z.number().nullable().describe("null: unknown."),
});
export interface DiskMoveLink extends RecordOf<typeof link> {}

const measured = z.object({
  moveMs: z.number(),
  copyMs: z.number().optional(),
  fullSpeedMs: z
    .number()
    .optional()
    .describe("Time that the copy would have taken without slowing down, estimated from its first second."),
  pauseMs: z.number().optional().describe("Time for which the guest was paused. Absent: it was not paused."),
});
export interface DiskMoveMeasured extends RecordOf<typeof measured> {}

const outcome = z.enum(["completed", "failed", "cancelled", "refused"]);

export const diskMoveReportSchema = record("DiskMoveReport", {
  moveId: moveIdText,
  vm: z.string(),
  host: hostNameText,
  disk: z.string(),
  from: diskPlaceSchema,
  to: diskPlaceSchema,
  uses: z.string().nullable().describe("Path of the image that the VM uses. null: unknown."),
  checks: z.array(checkSchema),
  predicted: diskMovePredictionSchema.nullable(),
  room: room.nullable().describe("null: the host did not report the room, or the disk move was never checked."),
  links: z.array(link).describe("Links to network storage that carry the copy."),
  measured: measured.nullable(),
  evidence: z.array(checkSchema),
  failure: failureSchema.nullable(),
  outcome: outcome.describe("`completed`: the VM uses the new image."),
});
export interface DiskMoveReport extends RecordOf<typeof diskMoveReportSchema> {}

export const diskMovePreviewSchema = record(
  "DiskMovePreview",
  {
    ...diskMoveReportSchema.shape,
    outcome: z.enum(["ready", "refused"]).describe("`ready`: no check blocks the disk move."),
  },
  "Report of a dry run. Nothing was changed.",
);
export interface DiskMovePreview extends RecordOf<typeof diskMovePreviewSchema> {}

export const diskMoveStepSchema = z.object({ at: timestamp, event: z.string(), phase: z.string() });
export interface DiskMoveStep extends RecordOf<typeof diskMoveStepSchema> {}

/** An image that no VM uses since a move has ended. */
export interface DiskLeftover {
  readonly id: string;
  readonly host: HostName;
  readonly path: string;
  readonly vm: VmId;
  readonly vmName: string;
  readonly replacedBy: { readonly host: HostName; readonly path: string };
  readonly leftAt: string;
  /** Identity of the file when the move ended. Absent: the host did not report it, so the file is never removed. */
  readonly image?: ImageObservation;
  /** Why the file may be more than an old image of the VM. Such a file is never removed. */
  readonly doubt?: string;
  /** Format of the image. Absent in records of earlier releases. */
  readonly format?: string;
  /** Only for an RBD image. */
  readonly ceph?: NetworkBacking | undefined;
  readonly bytes: number;
}
