import { z } from "zod";
import { networkMatrixSchema } from "@trunkline/model/records";
import type { Fabric, Observation, PortVlans } from "@trunkline/fabric";
import { limits } from "./limits.ts";
import { plainText, timestamp } from "./names.ts";
import { wholeNumber } from "./paging.ts";
import { shaped } from "./shaped.ts";

/**
 * For schemas that requests and answers share. Requests reject unknown fields, but answers may contain additional
 * fields.
 */
type ObjectOf = typeof z.object;

const closed = z.strictObject as unknown as ObjectOf;

/** IEEE 802.1Q: 0 means untagged frames, 4095 is reserved. */
const vlan = z.int().min(0).max(4_094);

const portVlansOf = (object: ObjectOf) =>
  shaped<PortVlans>()(
    z.discriminatedUnion("kind", [
      object({ kind: z.literal("access"), tag: vlan }),
      object({
        kind: z.literal("trunk"),
        trunks: z.union([z.array(vlan).max(limits.trunkVlans), z.literal("all")]),
        native: vlan.optional(),
        isNativeTagged: z.literal(true).optional(),
        untagged: z.array(vlan).max(limits.trunkVlans).optional(),
      }),
      object({ kind: z.literal("unknown"), why: z.string().max(limits.reasonChars) }),
    ]),
  );

const fabricSchema = z.looseObject({ devices: z.array(z.looseObject({ name: z.string() })) }).meta({
  id: "Fabric",
  description: "`trunkline help fabric-document` describes the fields.",
}) as unknown as z.ZodType<Fabric, Fabric>;

export const fabricAnswer = z
  .object({
    fabric: fabricSchema,
    silent: z.array(z.object({ device: z.string(), why: z.string() })).describe("Switches that could not be read."),
    documentProblem: z
      .string()
      .nullable()
      .describe("Why the fabric document could not be used. null: no problem, or no document."),
    matrix: networkMatrixSchema.optional(),
    readAt: timestamp.optional().describe("When the switches were read. Bridges of hosts may be 30 s older."),
  })
  .meta({ id: "FabricNow" });

export const observationQuery = z.strictObject({
  listenMs: wholeNumber(0, limits.listenMsMax).default(0).describe("Time in milliseconds that hosts listen for LLDP."),
});

const observationSchema = z
  .looseObject({ kind: z.string(), atMs: z.number() })
  .meta({ id: "Observation" }) as unknown as z.ZodType<Observation, Observation>;

export const observationAnswer = z
  .object({
    observations: z.array(observationSchema),
    document: fabricSchema.nullable().describe("The fabric document without observations, for comparison."),
    silent: z.array(z.object({ device: z.string(), why: z.string() })),
  })
  .meta({ id: "FabricObserved" });

const portChangeOf = (object: ObjectOf) =>
  object({
    device: plainText(limits.nameChars),
    port: plainText(limits.nameChars),
    before: portVlansOf(object).describe("Expected current VLANs. If a port has other VLANs, no port is changed."),
    after: portVlansOf(object),
  });

export const fabricChangeBody = z.strictObject({
  changes: z.array(portChangeOf(closed)).min(1).max(limits.portChanges),
});

export const fabricChangeAnswer = z
  .object({
    applied: z
      .array(portChangeOf(z.object).meta({ id: "PortChange" }))
      .describe("VLANs of the ports, read from the switch after the change."),
  })
  .meta({ id: "FabricChanged" });
