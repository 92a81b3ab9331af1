/**
 * The state of the cluster at one moment, and the only input of decisions. Data of a silent host stays in the
 * snapshot with its age: silence means neither zero nor gone.
 */
import { z } from "zod";
import type { Inventory } from "../inventory.ts";
import { hostSchema } from "./host.ts";
import { networkLinkSchema, portRefSchema } from "./network.ts";
import { poolSchema } from "./pool.ts";
import { record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { ruleSchema } from "./rule.ts";
import { vmSchema } from "./vm.ts";

export const automationSchema = z
  .discriminatedUnion("paused", [
    z.object({ paused: z.literal(false) }),
    z.object({ paused: z.literal(true), since: timestamp, by: z.string(), reason: z.string() }),
  ])
  .meta({
    id: "Automation",
    description: "Pauses evacuations, balancing and power saving. Migrations that a user requests are not affected.",
  });
export type Automation = RecordOf<typeof automationSchema>;

/** The fields are described in docs/reference/inventory.md. */
const inventory = z.looseObject({
  hosts: z.array(z.looseObject({ name: z.string(), uri: z.string() })),
  switches: z.array(z.looseObject({ name: z.string() })),
  links: z.array(z.looseObject({ a: portRefSchema, b: portRefSchema })),
  probes: z.array(z.looseObject({ name: z.string() })),
  services: z.array(z.looseObject({ vm: z.string() })),
}) as unknown as z.ZodType<Inventory, Inventory>;

export const snapshotSchema = record("Snapshot", {
  version: z.literal(1),
  sequence: z.number(),
  takenAt: timestamp,
  hosts: z.array(hostSchema),
  vms: z.array(vmSchema).describe("One entry per VM and host. A VM that is migrating has two."),
  inventory,
  links: z
    .array(networkLinkSchema)
    .optional()
    .describe("Absent before the switches were read. The links of the inventory then apply."),
  automation: automationSchema,
  rules: z.array(ruleSchema),
  pools: z.array(poolSchema).optional().describe("Absent: none."),
});
export interface Snapshot extends RecordOf<typeof snapshotSchema> {}
