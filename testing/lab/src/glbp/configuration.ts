/** Configuration of the GLBP speaker: all groups of one device. gateway/glbp-daemon.ts writes it, main.ts reads it. */
import { z } from "zod";

const groupSchema = z.object({
  gateway: z.string(),
  group: z.int(),
  priority: z.int(),
  preempts: z.boolean(),
  weight: z.int(),
  balancing: z.enum(["host-dependent", "round-robin", "weighted"]),
  helloTimeMs: z.int(),
  holdTimeMs: z.int(),
  forwarderDelayMs: z.int(),
  redirectMs: z.int(),
  timeoutMs: z.int(),
  virtualAddress: z.string(),
  ownAddress: z.string(),
  memberAddresses: z.array(z.string()),
  device: z.string(),
  /** Prefix of interface names. A dot and the forwarder's number follow. */
  virtualDevice: z.string(),
});

export const configurationSchema = z.object({
  groups: z.array(groupSchema),
  framesProgram: z.string(),
  recordFile: z.string(),
  readyFile: z.string(),
});

export const recordSchema = z.record(
  z.string(),
  z.object({
    state: z.string(),
    clients: z.array(z.object({ address: z.string(), forwarder: z.int(), atMs: z.number() })),
  }),
);

export type GroupConfiguration = Readonly<z.output<typeof groupSchema>>;
export type SpeakerConfiguration = Readonly<z.output<typeof configurationSchema>>;
export type GlbpRecord = Readonly<z.output<typeof recordSchema>>;
