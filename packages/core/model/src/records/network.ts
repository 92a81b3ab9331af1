import { z } from "zod";
import { record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";

export const portRefSchema = z.object({ device: z.string(), port: z.string() });
export interface PortRef extends RecordOf<typeof portRefSchema> {}

const inventoryLink = z.object({
  a: portRefSchema,
  b: portRefSchema,
  capacityBps: z
    .number()
    .optional()
    .describe("Capacity in each direction. If the capacity is known, migrations leave room for other traffic."),
  moveBudget: z
    .object({ moves: z.number().optional(), rateBps: z.number().optional() })
    .optional()
    .describe("Limit for all migrations together, in either direction. Absent: only the budgets of the hosts apply."),
});
export interface InventoryLink extends RecordOf<typeof inventoryLink> {}

export const lossRatios = {
  errorRatio: z.number().optional().describe("Share of damaged frames between two readings. Absent: none, or unknown."),
  dropRatio: z
    .number()
    .optional()
    .describe("Share of frames dropped because the link was full. Absent: none, or unknown."),
};
export interface LossRatios {
  readonly errorRatio?: number;
  readonly dropRatio?: number;
}

const bitsPerSecond = z
  .number()
  .nullable()
  .describe("Traffic in bits per second. null: neither end of the link counts this direction.");
const measuredLoad = z.object({
  fromABps: bitsPerSecond,
  fromBBps: bitsPerSecond,
  migrationsFromABps: z
    .number()
    .optional()
    .describe("The part of `fromABps` that Trunkline's migrations sent. Absent: none."),
  migrationsFromBBps: z.number().optional().describe("The same for `fromBBps`."),
  measuredAt: timestamp.describe("Time of the older reading of both directions."),
  since: timestamp.optional().describe("The rates contain no traffic from before this time."),
  ...lossRatios,
});
/** All traffic between two readings of the port counters. */
export interface MeasuredLoad extends RecordOf<typeof measuredLoad> {}

const linkOrigin = z.enum(["document", "inventory", "observed"]);
export type LinkOrigin = z.output<typeof linkOrigin>;

export const networkLinkSchema = record(
  "NetworkLink",
  {
    ...inventoryLink.shape,
    origin: linkOrigin
      .optional()
      .describe("First source of the link: fabric document, inventory, or switches that discovered each other."),
    closedTo: z
      .array(z.number())
      .optional()
      .describe("Migration VLANs that a port lacks or spanning tree blocks. VLANs of unknown state are not listed."),
    measured: measuredLoad.optional(),
  },
  "A link, merged from the data of the switches, the fabric document and the inventory.",
);
export interface NetworkLink extends RecordOf<typeof networkLinkSchema> {}
