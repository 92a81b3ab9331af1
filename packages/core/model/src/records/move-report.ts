import { z } from "zod";
import { checkSchema, unknownsField } from "./check.ts";
import { encryptionSchema, cheaperTimeSchema, freeMemorySchema, predictionSchema } from "./prediction.ts";
import { errorDetailsSchema, hostNameText, moveIdText, record } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { linkEffectSchema, plannedLinkSchema } from "./traffic.ts";
import { networkChoiceSchema } from "./renames.ts";

const linkTraffic = z.object({
  link: z.string().describe("Both ends in alphabetical order: `h1/up0--sw1/p-h1`."),
  from: z.string(),
  to: z.string(),
  predictedBytes: z.number().nullable().describe("null: no prediction."),
  measuredBytes: z
    .number()
    .nullable()
    .describe("Bytes counted by the switch during the migration, including other traffic. null: not available."),
});
export interface LinkTraffic extends RecordOf<typeof linkTraffic> {}

const flowChange = z.object({
  flow: z.string(),
  before: z.string().describe("Path in one direction: `h1 > sw1 > gw1 > h2`."),
  after: z.string(),
  roundTripDeltaUs: z.number().nullable().describe("null: the delay of a link is unknown."),
  siteCrossingsBefore: z.number(),
  siteCrossingsAfter: z.number(),
});
export interface FlowChange extends RecordOf<typeof flowChange> {}

const gatewayUse = z.object({
  address: z.string(),
  routers: z.array(z.string()).describe("Routers that forward the VM's traffic on the target. Empty: unknown."),
  place: z
    .enum(["same-site", "other-site", "same-path", "unknown"])
    .describe("As seen from the target. `same-path`: the sites are not set, but both hosts use the same switches."),
});
export interface GatewayUse extends RecordOf<typeof gatewayUse> {}

const networkReport = record(
  "NetworkReport",
  {
    links: z.array(linkTraffic),
    flows: z.array(flowChange),
    networks: z
      .array(z.object({ name: z.string(), mac: z.string() }))
      .optional()
      .describe("VLANs or bridges of the VM, each with one of its NICs. Absent: not recorded."),
    gateways: z.array(gatewayUse).optional().describe("The known gateways of the VM."),
    isTrafficMeasured: z.boolean().optional().describe("The peers of the VM are measured."),
    loads: z
      .array(plannedLinkSchema)
      .optional()
      .describe("Directions of links whose load changes, the busiest first. Absent: not calculated."),
    effect: linkEffectSchema.optional().describe("Absent: no known load changes by 1 Mbit/s or more."),
    effectUnknown: z.string().optional().describe("Why the lasting effect is not known completely."),
  },
  "Links that carry the VM's memory, and network flows whose path changes.",
);
export interface NetworkReport extends RecordOf<typeof networkReport> {}

const otherTarget = z.object({
  host: hostNameText,
  canTake: z.boolean().nullable().describe("null: not checked."),
  why: z.array(z.string()),
});
export interface OtherTarget extends RecordOf<typeof otherTarget> {}

export const targetChoiceSchema = record(
  "TargetChoice",
  { why: z.string(), others: z.array(otherTarget) },
  "Reasons for the choice of the target. Absent if the request named the target.",
);
export interface TargetChoice extends RecordOf<typeof targetChoiceSchema> {}

const figure = z.number().optional();

const transferFigures = z.object({ downtimeMs: figure, bytesSent: figure, rounds: figure, totalMs: figure });
export interface TransferFigures extends RecordOf<typeof transferFigures> {}

const clientFigures = z.object({
  clientGapMs: z.number(),
  tcpSessionSurvived: z.boolean(),
  tcpBytesLost: z.number(),
  packetsLost: z.number().optional().describe("Datagrams of the probe without an answer. Absent: the VM answers none."),
  announceFrames: z.number().describe("Reverse ARP frames (RFC 903) from the VM's address."),
});
export interface ClientFigures extends RecordOf<typeof clientFigures> {}

const dirtySample = z.object({
  overMs: z.number(),
  bytes: z.number().describe("A page that was written twice counts once."),
  cpuShare: figure.describe("Share of the available CPU time that the vCPUs used. Absent: not measured."),
});
/** Memory that a guest dirtied in some time. */
export interface DirtySample extends RecordOf<typeof dirtySample> {}

const copyTrace = z.object({
  firstRoundBytes: z.number().describe("Memory of the first round: all pages that are not empty."),
  compressedBytes: figure.describe("Size of this memory on the links. Absent: not compressed."),
  firstRoundMs: z.number(),
  lowestLimitBps: figure.describe("Lowest rate limit that was set during the copy. Absent: the limit did not change."),
  highestLimitBps: figure.describe("Highest rate limit that was set during the copy."),
  memoryInUseBytes: figure.describe("Memory of the QEMU process on the target right after the migration."),
  dirtied: z.array(dirtySample),
});
export interface CopyTrace extends RecordOf<typeof copyTrace> {}

export const copyPointSchema = z.object({
  elapsedMs: z.number(),
  memoryRemainingBytes: z.number(),
  memorySentBytes: z.number(),
  round: z.number(),
  dirtyRateBps: figure,
});
export interface CopyPoint extends RecordOf<typeof copyPointSchema> {}

const measured = z.object({
  moveMs: z.number().describe("Time from the first to the last call to libvirt, without the checks."),
  savedByCompressionMs: figure.describe(
    "Time that compression saved in the first round, compared with a plain copy at the rate of the path. Negative: it took longer.",
  ),
  encryption: encryptionSchema.optional(),
  ...transferFigures.shape,
  ...clientFigures.partial().shape,
  switchLearnedMs: figure.describe(
    "Time from the guest's resume until every readable switch on the path forwards to the new port.",
  ),
  framesHandedOver: figure.describe(
    "Frames for the paused guest that the source forwarded to the target. Absent: no hand-over.",
  ),
  phases: z.record(z.string(), z.number()),
  copy: copyTrace.optional().describe("Absent if no round was observed, for example because the copy was too short."),
  curve: z.array(copyPointSchema).optional().describe("Progress of the copy, oldest first."),
});
export interface Measured extends RecordOf<typeof measured> {}

export const failureSchema = z.object({
  code: z.string(),
  message: z.string(),
  details: errorDetailsSchema.optional(),
});
export interface MoveFailure extends RecordOf<typeof failureSchema> {}

export const idleGuestSchema = z
  .enum(["paused", "off"])
  .describe("State of the guest before the migration, in which it stays. Absent: running, or not checked.");
export type IdleGuest = z.output<typeof idleGuestSchema>;

const outcome = z.enum(["completed", "failed", "cancelled", "refused", "unsettled"]);
export type Outcome = z.output<typeof outcome>;

const unreached = z.object({
  nic: z.string().describe("MAC address."),
  test: z.enum(["ping", "session", "broadcast", "vlan", "size", "traffic"]),
  addresses: z.array(z.string()).optional().describe("For `ping`: an answer at one of these addresses is enough."),
  vlan: z.number().optional().describe("For `vlan`: a VLAN that the guest tags itself."),
  bytes: z.number().optional().describe("For `size`: the MTU of the NIC."),
});
export interface Unreached extends RecordOf<typeof unreached> {}

export const moveReportSchema = record("MoveReport", {
  moveId: moveIdText,
  vm: z.string(),
  source: hostNameText,
  target: hostNameText,
  choice: targetChoiceSchema.optional(),
  guest: idleGuestSchema.optional(),
  runsOn: hostNameText.nullable().describe("null: unknown, or the VM is off."),
  unreached: z
    .array(unreached)
    .optional()
    .describe(
      "The tests that made `reached` false. The controller repeats them, and corrects `reached` when they pass.",
    ),
  reached: z
    .boolean()
    .nullable()
    .optional()
    .describe(
      "The network reaches the VM on the target. null: unknown, `evidence` contains the reason. Absent: nothing moved, or the record has no such check.",
    ),
  checks: z.array(checkSchema),
  predicted: predictionSchema.nullable(),
  measured: measured.nullable(),
  network: networkReport.optional().describe("Absent if the migration was never checked."),
  evidence: z.array(checkSchema),
  failure: failureSchema.nullable(),
  outcome: outcome.describe("`completed`: the VM is on its target."),
  isSummary: z
    .literal(true)
    .optional()
    .describe("The details have expired: passed checks, other targets, paths of flows, curves and transitions."),
});
/** The report of a move, as `trunkline migrate --json` prints it. */
export interface MoveReport extends RecordOf<typeof moveReportSchema> {}

export const movePreviewSchema = record(
  "MovePreview",
  {
    ...moveReportSchema.shape,
    outcome: z
      .enum([...outcome.options, "ready"])
      .describe("`ready`: no check blocks the migration. `completed`: the VM runs on the target. Otherwise `refused`."),
    unknowns: unknownsField,
    freeMemory: freeMemorySchema.optional(),
    networkChoices: z
      .array(networkChoiceSchema)
      .optional()
      .describe("Values for the option `networks`. Only for hosts of libvirt."),
    cheaper: cheaperTimeSchema
      .optional()
      .describe("Time within a day at which the VM is usually quiet, if the migration would be much shorter then."),
  },
  "Report of a dry run. Nothing was changed.",
);
export interface MovePreview extends RecordOf<typeof movePreviewSchema> {}
