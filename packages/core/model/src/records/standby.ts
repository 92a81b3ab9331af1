import { z } from "zod";
import type { PowerMethod } from "../hosts/power.ts";
import { hostFiguresSchema, standbyPhaseSchema } from "./host.ts";
import { hostNameText, parentField, record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { vmSchema } from "./vm.ts";

export const powerAutomationSchema = z.enum(["off", "manual", "automatic"]);
/** `off`: the host stays on. `manual`: actions are only recommended. `automatic`: actions are carried out. */
export type PowerAutomation = z.output<typeof powerAutomationSchema>;

const powerMethod = z.enum([
  "ipmi",
  "redfish",
  "wake-on-lan",
  "suspend",
  "command",
] as const satisfies readonly PowerMethod[]);

const phase = standbyPhaseSchema;
export type StandbyPhase = z.output<typeof phase>;

export const powerOrderSchema = z.object({
  method: powerMethod,
  at: timestamp,
  isRefused: z.boolean().describe("The command certainly had no effect."),
});
export interface PowerOrder extends RecordOf<typeof powerOrderSchema> {}

const standbyExit = z.object({
  outcome: z.enum(["succeeded", "failed"]),
  at: timestamp,
  tookMs: z.number().describe("Time from the request until the network check passed."),
  method: powerMethod.nullable(),
  why: z.string().nullable(),
});
export interface StandbyExit extends RecordOf<typeof standbyExit> {}

export const standbySchema = record("HostStandby", {
  host: hostNameText,
  phase: phase.describe(
    "`emptying`: the VMs are leaving. `turning-off`: power-off was requested. `asleep`: the host was confirmed off. `waking`: libvirt does not answer yet. `checking`: libvirt answers, and the network is being checked. `lost`: the last action failed, and the state is unknown.",
  ),
  since: timestamp,
  asked: z
    .object({
      by: z.string(),
      at: timestamp,
      parent: parentField,
      reason: z.string().optional().describe("Why the automation asked."),
    })
    .nullable(),
  wakesNext: z
    .boolean()
    .describe("The host wakes up as soon as it sleeps, because this is a test or the host is needed again."),
  why: z.string().nullable().describe("Why the current action is delayed, or how the last one ended."),
  orders: z.array(powerOrderSchema).describe("Commands that were sent to the power controls."),
  staysInMaintenance: z.boolean().describe("The host was in maintenance before, and returns to it after waking."),
  size: hostFiguresSchema.nullable().describe("Values from before the host slept."),
  vlans: z
    .array(z.number())
    .describe("VLANs that reached the host before it slept. All of them must reach it after waking."),
  networks: z
    .array(z.string())
    .optional()
    .describe("VM networks that passed the packet test before the host slept. None of them may fail it after waking."),
  stoppedVms: z.array(vmSchema).optional().describe("VMs whose definitions stayed on the host. Absent: none."),
  lastExit: standbyExit.nullable().describe("How the host woke up the last time. null: it never slept."),
  slept: z.array(timestamp).describe("When the host fell asleep in the last 24 hours. This number is limited per day."),
  automation: powerAutomationSchema.nullable().describe("Setting of this host. null: setting of the cluster."),
  isForced: z
    .boolean()
    .optional()
    .describe("An administrator forced the host to sleep despite its services for other machines. Absent: no."),
});
/** The sleep state of a host. It is stored as JSON before any action. */
export interface HostStandby extends RecordOf<typeof standbySchema> {}

const hostServices = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("nothing") }),
  z.object({ kind: z.literal("serves"), what: z.array(z.string()) }),
  z.object({ kind: z.literal("unknown"), why: z.string() }),
]);
export type HostServices = RecordOf<typeof hostServices>;

export const standbyPreviewSchema = record("StandbyPreview", {
  host: hostNameText,
  action: z.enum(["standby", "test-wake"]),
  effects: z.array(z.string()).describe("What will happen, in this order."),
  services: hostServices.describe("Services of the host for other machines, read for this answer."),
  refusal: z.string().nullable().describe("Why the host would stay on. null: no known reason."),
  canForce: z.boolean().describe("`force` overrides the refusal."),
});
export interface StandbyPreview extends RecordOf<typeof standbyPreviewSchema> {}

const reason = z.object({
  kind: z.enum([
    /** Demand exceeds the intended load of the hosts that are awake. */
    "load",
    /** Spare capacity for a host failure, or the minimum number of hosts that stay awake. */
    "reserve",
    /** A host is overloaded, and no host that is awake can take its VMs. */
    "relief",
    "idle",
    "forecast",
    "schedule",
    "automation",
    "no-way",
    "not-proven",
    "failed-wake",
    "wear",
    "rested",
    "needed",
    "evacuation",
    "worth",
    "unknown-state",
    "under-way",
    "not-needed",
  ]),
  message: z.string(),
});
export interface StandbyReason extends RecordOf<typeof reason> {}

const fleet = z.object({
  awakeHosts: z.number(),
  cpuRatio: z.number(),
  memoryRatio: z.number(),
  score: z.number().describe("Balance score with the expected demand."),
  watts: z.number(),
});
export interface FleetFigures extends RecordOf<typeof fleet> {}

const outlook = z.object({
  nowThreads: z.number().describe("Threads that the VMs request now."),
  soonThreads: z.number().describe("Maximum that is expected before a host that is woken now becomes available."),
  laterThreads: z
    .number()
    .describe("Maximum of the recent demand and of the forecast for the time that a host would sleep."),
  riseThreads: z.number().describe("Largest rise within the time that waking takes."),
  basis: z.string(),
});
export interface PowerOutlook extends RecordOf<typeof outlook> {}

const action = z.object({
  host: hostNameText,
  action: z.enum(["standby", "wake"]),
  reason,
  sleepMs: z.number().nullable(),
  savesJ: z.number(),
  costsJ: z.number(),
  riskThreadS: z.number().describe("Expected lack of CPU time because of forecast errors, in threads times seconds."),
  vms: z.number(),
});
export interface PowerAction extends RecordOf<typeof action> {}

const heldHost = z.object({
  host: hostNameText,
  phase,
  reason,
  refusal: z
    .string()
    .nullable()
    .optional()
    .describe("Why the cluster needs the host, so that requests to put it to sleep or to test waking are refused."),
});
export interface HeldHost extends RecordOf<typeof heldHost> {}

const plan = z.object({
  takenAt: timestamp,
  automation: powerAutomationSchema,
  outlook,
  before: fleet,
  after: fleet,
  actions: z.array(action),
  held: z.array(heldHost).describe("Hosts that keep their state, and why."),
  assumptions: z.array(z.string()),
});
export interface PowerPlan extends RecordOf<typeof plan> {}

const energy = z.object({
  since: timestamp,
  readAt: timestamp.optional().describe("Time of the last reading."),
  gapMs: z.number().optional().describe("Time without readings, which the figures do not contain."),
  usedWh: z.number(),
  savedWh: z.number(),
  savedByDay: z
    .array(z.object({ day: z.string(), savedWh: z.number() }))
    .optional()
    .describe("The last 31 days with savings, in UTC, oldest first."),
  savedByHost: z.array(z.object({ host: hostNameText, savedWh: z.number() })).optional(),
});
export interface EnergyFigures extends RecordOf<typeof energy> {}

export const powerOverviewSchema = record("PowerOverview", { plan, energy, hosts: z.array(standbySchema) });
export interface PowerOverview extends RecordOf<typeof powerOverviewSchema> {}
