import { z } from "zod";
import { hostNameText, record } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { diskBackingSchema } from "./vm-details.ts";

const hostNamesSchema = z.object({
  networks: z
    .record(z.string(), z.string())
    .optional()
    .describe("The host's own bridge, libvirt network or `NETWORK/PORTGROUP`, by the name that other hosts use."),
  storage: z
    .record(z.string(), z.string())
    .optional()
    .describe("The host's own folder, by the folder that other hosts use."),
});
/** The keys are the common names: those of all hosts that have no name of their own. */
export interface HostNames extends RecordOf<typeof hostNamesSchema> {}

export const rememberedNamesSchema = record("RememberedNames", {
  host: hostNameText,
  isDeclared: z.boolean().describe("The inventory file defines the host, so only that file can change its names."),
  ...hostNamesSchema.shape,
});
export interface RememberedNames extends RecordOf<typeof rememberedNamesSchema> {}

const nicSource = z.object({
  bridge: z.string().optional(),
  isOpenVSwitch: z.boolean().optional(),
  network: z.string().optional(),
  portGroup: z.string().optional(),
});
export interface NicSource extends RecordOf<typeof nicSource> {}

export const renamesSchema = z.object({
  networks: z.array(z.object({ from: z.string(), to: nicSource })),
  images: z.array(
    z.object({
      from: diskBackingSchema,
      to: diskBackingSchema,
      path: z.string().describe("Path on the target."),
      copy: z
        .object({
          format: z.string(),
          sliceBytes: z.number().optional().describe("Size of the disk, if its new device is larger."),
        })
        .optional()
        .describe(
          "The new image has all data that the guest sees, and no backing file. Absent: it is like the old one.",
        ),
    }),
  ),
});
/** The changes of a VM's definitions and snapshots on the way to one host. */
export interface Renames extends RecordOf<typeof renamesSchema> {}

export const networkChoiceSchema = z.object({
  from: z.string().describe("A network of the VM on the source."),
  to: z.string().describe("Its name on the target in this migration."),
  offered: z.array(z.string()).describe("Bridges, libvirt networks and port groups of the target."),
  match: z.string().optional().describe("The name on the target that packets have proven to be the same network."),
});
export interface NetworkChoice extends RecordOf<typeof networkChoiceSchema> {}
