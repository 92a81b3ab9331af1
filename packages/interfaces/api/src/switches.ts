import { z } from "zod";
import { portRefSchema, record, switchSchema } from "@trunkline/model/records";

export const switchListSchema = z.object({
  items: z.array(
    record("PhysicalSwitchRow", {
      ...switchSchema.omit({ answer: true, loads: true }).shape,
      device: z.string().nullable().describe("Manufacturer, or the SNMP object ID if the manufacturer is unknown."),
      ports: z.number().nullable(),
      vlans: z.number().nullable().describe("VLANs of the switch. null: unknown."),
      macs: z.number().nullable().describe("MAC addresses that the switch has learned. null: unknown."),
      neighbours: z.number().nullable(),
    }),
  ),
});

export const unknownSwitchesAnswer = z.object({
  items: z.array(
    record("UnknownSwitch", {
      name: z.string().describe("Name that the switch reports, or its chassis ID if it has no name."),
      chassis: z.string(),
      at: z.array(portRefSchema).describe("Ports that receive LLDP or CDP from the switch."),
    }),
  ),
  silent: z
    .array(z.object({ device: z.string(), why: z.string() }))
    .describe("Added switches whose neighbours could not be read."),
});
