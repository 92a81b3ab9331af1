import { z } from "zod";
import { hostNameText, moveIdText, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";

const rates = z.object({ sentBps: z.number(), receivedBps: z.number() });
/** Traffic from the view of a VM. */
export interface Rates extends RecordOf<typeof rates> {}

const peer = z.object({
  name: z.string().describe("Name of a VM or endpoint, or an IP address."),
  host: z.string().nullable().describe("null: the peer is no VM."),
  source: z.enum(["measured", "document"]),
  ...rates.shape,
  steady: rates.describe("Average without bursts such as backups. Placement uses it."),
  path: z.array(z.string()).nullable().describe("Devices from the VM to the peer. null: unknown."),
  detour: z.string().nullable().describe("null: the path has no detour, or is unknown."),
});
export interface TrafficPeer extends RecordOf<typeof peer> {}

const sampling = z.object({
  measuredAt: timestamp.nullable().describe("Time of the last sample. null: no recent sample."),
  notMeasured: z.string().nullable().describe("Why the VM is not measured now. null: it is measured."),
  explainedRatio: z
    .number()
    .nullable()
    .describe("Traffic of the measured peers, divided by the counters of the NICs. null: unknown, or the VM is idle."),
});
export interface VmSampling extends RecordOf<typeof sampling> {}

export const vmTrafficSchema = record("VmTraffic", {
  id: vmIdText,
  ...sampling.shape,
  peers: z.array(peer).describe("The largest first."),
});
export interface VmTraffic extends RecordOf<typeof vmTrafficSchema> {}

const foundGateway = z.object({
  mac: z.string(),
  vlan: z.number().nullable().describe("null: the NICs have no tag, and their switch is not read."),
  family: z.literal([4, 6]),
  protocol: z.enum(["vrrp", "hsrp", "glbp"]).nullable(),
  group: z.number().nullable(),
  address: z.string().nullable().describe("null: no hello names it."),
  routers: z.array(z.string()).describe("Own addresses of the routers that announce themselves as active."),
  devices: z.array(z.string()).describe("Devices at which the MAC tables end. Empty: unknown."),
});
export interface FoundGateway extends RecordOf<typeof foundGateway> {}

export const trafficStatusSchema = record("TrafficStatus", {
  isOn: z.boolean(),
  hosts: z.array(
    z.object({
      host: hostNameText,
      vms: z.number().describe("Running VMs with a NIC."),
      measuredVms: z.number(),
      notMeasured: z.string().nullable().describe("Why some VMs are not measured."),
      explainedRatio: sampling.shape.explainedRatio,
    }),
  ),
  gateways: z.array(foundGateway),
});
export interface TrafficStatus extends RecordOf<typeof trafficStatusSchema> {}

const linkPoint = z.object({
  fromMs: z.number().describe("Milliseconds since 1970. In a plan: since its start."),
  toMs: z.number(),
  otherBps: z.number().nullable().describe("All traffic except Trunkline's migrations. null: not measured."),
  migrationsBps: z.number(),
});
/** The mean load of one direction of a link within some time. */
export interface LinkPoint extends RecordOf<typeof linkPoint> {}

const direction = {
  link: z.string(),
  from: z.string().describe("The device that sends."),
  to: z.string(),
  capacityBps: z.number().nullable(),
};

export const linkCurveSchema = record("LinkCurve", {
  ...direction,
  points: z.array(linkPoint).describe("Oldest first. A time without a point has no reading."),
});
export interface LinkCurve extends RecordOf<typeof linkCurveSchema> {}

export const plannedLinkSchema = z.object({
  ...direction,
  beforeBps: z.number().nullable().describe("null: the link is not measured, and no flows are described."),
  peakBps: z.number().describe("Highest load during the migrations. A lower bound if `beforeBps` is null."),
  afterBps: z.number().nullable().describe("null: it is unknown where the traffic of the VMs goes."),
  points: z
    .array(linkPoint)
    .optional()
    .describe("The predicted load over time. Only for the two busiest links of the migrations."),
});
export interface PlannedLink extends RecordOf<typeof plannedLinkSchema> {}

export const linkEffectSchema = record(
  "LinkEffect",
  {
    links: z.array(z.string()).describe("The cables between the two devices."),
    between: z.array(z.string()).describe("The two devices."),
    isBetweenSites: z.boolean(),
    predictedBps: z.number().describe("Sum of both directions. Negative: the link is relieved."),
    measuredBps: z.number().optional().describe("Change of the port counters. Absent: not measured, or not yet."),
    otherMigrations: z.number().optional().describe("Further migrations whose effect `measuredBps` contains."),
  },
  "The lasting change of a link's load by a migration.",
);
export interface LinkEffect extends RecordOf<typeof linkEffectSchema> {}

const bitsPerSecond = z.number().nullable().describe("null: not measured.");

const linkUse = z.object({
  peakBps: z.number().nullable().describe("Highest reading. null: not measured, or stored without peaks."),
  migrationsBps: z.number().describe("The part of the peak that Trunkline's migrations sent."),
  migratedBytes: z.number(),
});
export interface LinkUse extends RecordOf<typeof linkUse> {}

export const rankedLinkSchema = record("RankedLink", {
  ...direction,
  port: z.string().describe("The end that sends, such as `sw1/eth48`."),
  ...linkUse.shape,
  peakAt: timestamp.nullable().describe("Start of the reading or slot with the peak."),
});
export interface RankedLink extends RecordOf<typeof rankedLinkSchema> {}

export const linkHistorySchema = record("LinkHistory", {
  link: z.string(),
  from: z.string().describe("The device that sends `forwardBps`."),
  to: z.string(),
  capacityBps: z.number().nullable(),
  items: z.array(
    z.object({
      at: timestamp.describe("Start of the reading or slot."),
      durationMs: z.number(),
      forwardBps: bitsPerSecond,
      reverseBps: bitsPerSecond,
      forward: linkUse,
      reverse: linkUse,
    }),
  ),
  migrations: z
    .array(z.object({ id: moveIdText, vm: z.string(), source: hostNameText, target: hostNameText, endedAt: timestamp }))
    .describe("Migrations that used the link or changed its load, oldest first."),
});
export interface LinkHistory extends RecordOf<typeof linkHistorySchema> {}
