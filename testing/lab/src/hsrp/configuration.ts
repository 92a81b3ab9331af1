/** Configuration of the HSRP speaker: all groups of one device. gateway/hsrp-daemon.ts writes it, main.ts reads it. */
import { z } from "zod";

const groupSchema = z.object({
  version: z.union([z.literal(1), z.literal(2)]),
  group: z.int(),
  priority: z.int(),
  preempts: z.boolean(),
  helloTimeMs: z.int(),
  holdTimeMs: z.int(),
  virtualAddress: z.string(),
  password: z.string().optional(),
  authentication: z.enum(["text", "md5"]),
  virtualMac: z.string(),
  ownAddress: z.string(),
  /** Subnet of the segment. Hellos from other subnets belong to other groups. */
  subnet: z.string(),
  device: z.string(),
  virtualDevice: z.string(),
});

export const configurationSchema = z.object({
  groups: z.array(groupSchema),
  readyFile: z.string(),
});

export type GroupConfiguration = Readonly<z.output<typeof groupSchema>>;
export type SpeakerConfiguration = Readonly<z.output<typeof configurationSchema>>;
