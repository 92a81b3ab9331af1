/** The parts of the plan for one disk that disk moves and migrations share. */
import { z } from "zod";
import type { RecordOf } from "./record.ts";
import { networkBackingSchema } from "./vm-details.ts";

export const diskPlaceSchema = z.object({
  pool: z.string().nullable().describe("Storage pool of the host. null: no pool contains the path."),
  kind: z.enum(["file", "block", "network"]),
  path: z.string().describe("For the kind `network`: `rbd:POOL/IMAGE`."),
  format: z.string(),
  ceph: networkBackingSchema.optional().describe("Only for the kind `network`: the RBD image and its monitors."),
  thinPool: z.string().optional().describe("Only for a new thin logical volume: its thin pool."),
});
export interface DiskPlace extends RecordOf<typeof diskPlaceSchema> {}

export const offlineCopySchema = z.object({
  method: z
    .enum(["file", "convert"])
    .describe(
      "`file`: the new file equals the old one, with its snapshots, checkpoints and encryption. `convert`: it gets only the data that the guest sees.",
    ),
  slice: z
    .object({ offsetBytes: z.number(), bytes: z.number() })
    .optional()
    .describe("Part of the old file or device that contains the image. Absent: all of it."),
});
export interface OfflineCopy extends RecordOf<typeof offlineCopySchema> {}

export const newImageSchema = z.object({
  permissions: z
    .object({ mode: z.number(), userId: z.number().optional(), groupId: z.number().optional() })
    .optional()
    .describe("Mode and owner, with the IDs of the host that gets the image. Absent: those of its storage pool."),
  options: z.string().optional().describe("Options of `qemu-img create` that differ from its defaults."),
  preallocatedBytes: z.number().optional().describe("Room that the file reserves. Absent: the image is thin."),
  rawBytes: z
    .number()
    .optional()
    .describe("The image begins as a raw file of this length, because libvirt may not create its format."),
});
export interface NewImage extends RecordOf<typeof newImageSchema> {}
