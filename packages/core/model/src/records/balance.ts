import { z } from "zod";
import { unknownsField } from "./check.ts";
import { predictionSchema } from "./prediction.ts";
import { hostNameText, record, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { ruleLevelSchema, ruleStateSchema, ruleStatusSchema } from "./rule.ts";
import { linkEffectSchema } from "./traffic.ts";

export const balanceThresholdSchema = z.literal([1, 2, 3, 4, 5]);
export type BalanceThreshold = z.output<typeof balanceThresholdSchema>;

const points = z.number().describe("0 to 100.");

const pressure = z.object({
  cpuRatio: z.number().describe("Requested threads, divided by the threads of the host."),
  memoryRatio: z
    .number()
    .describe("Memory that is assigned to VMs or used outside of them, divided by the memory of the host."),
  memoryDemandRatio: z
    .number()
    .optional()
    .describe("Like `memoryRatio`, but memory that guests have not touched counts only in part. The score uses it."),
  uplinkRatio: z
    .number()
    .nullable()
    .describe(
      "Traffic of the VMs in the busier direction, divided by the capacity of the uplinks. null: capacity unknown.",
    ),
  score: points,
});
export interface Pressure extends RecordOf<typeof pressure> {}

const hostPressure = z.object({
  host: hostNameText,
  closed: z.string().nullable().describe("Why the host accepts no VMs. null: it accepts VMs."),
  slowDisks: z.string().optional().describe("Present if disk requests take much longer than on other hosts."),
  vms: z.object({ before: z.number(), after: z.number() }).describe("Number of running VMs."),
  before: pressure,
  after: pressure,
});
export interface HostPressure extends RecordOf<typeof hostPressure> {}

const recommendation = z.object({
  vm: vmIdText,
  name: z.string(),
  source: hostNameText,
  target: hostNameText,
  isTemporary: z.boolean().describe("A later migration of the plan takes the VM to its final host."),
  gain: z
    .number()
    .describe(
      "Total change of all VMs' scores, including the risk of bursts. Can be negative if a rule requires the migration.",
    ),
  cost: z
    .number()
    .describe(
      "Points for the impact on the VM during the migration, and for slower disks or a split between NUMA nodes afterwards.",
    ),
  mends: z.array(z.string()).describe("Names of the rules that the migration helps to satisfy."),
  level: balanceThresholdSchema.describe("Lowest threshold that recommends the migration."),
  predicted: predictionSchema,
  reason: z.string(),
  effect: linkEffectSchema
    .optional()
    .describe("After the earlier migrations of the plan. Absent: none, or no flows are known."),
});
export interface Recommendation extends RecordOf<typeof recommendation> {}

const ruleOutcome = z.object({
  name: z.string(),
  level: ruleLevelSchema,
  state: ruleStateSchema.describe("State after the migrations."),
  breaches: z.object({ before: z.number(), after: z.number() }).describe("VMs that would have to migrate."),
  why: z.array(z.string()),
});
export interface RuleOutcome extends RecordOf<typeof ruleOutcome> {}

const heldMove = z.object({
  host: hostNameText,
  move: z.object({ vm: vmIdText, name: z.string(), target: hostNameText, gain: z.number() }).nullable(),
  why: z.string(),
});
export interface HeldMove extends RecordOf<typeof heldMove> {}

const term = z.enum(["contention", "headroom"]);
export type BalanceTerm = z.output<typeof term>;

export const balancePlanSchema = record("BalancePlan", {
  threshold: balanceThresholdSchema,
  score: z.object({
    before: points,
    after: points,
    bound: z.number().describe("No placement of these VMs on these hosts has a higher score."),
  }),
  terms: z.array(z.object({ name: term, before: points, after: points })),
  network: z
    .object({ before: points, after: points })
    .optional()
    .describe("Points that the score loses for avoidable traffic. Absent: no gateways, sites or flows are known."),
  hosts: z.array(hostPressure),
  moves: z.array(recommendation).describe("Sorted so that each VM fits on its target when its turn comes."),
  rules: z.array(ruleOutcome).describe("Rules that are broken before or after the migrations, or suspended."),
  held: z.array(heldMove).describe("Hosts that stay under pressure, and why no VM leaves them."),
  isIncomplete: z
    .boolean()
    .optional()
    .describe("Busy guests are still being measured, so the plan may change. Absent: false."),
  leftAlone: z
    .array(z.object({ vms: z.number(), why: z.string() }))
    .optional()
    .describe("VMs that are not balanced because another system manages them. Absent: none."),
  movesByThreshold: z.array(z.number()).describe("Number of migrations at each threshold, 1 to 5, if all checks pass."),
});
export interface BalancePlan extends RecordOf<typeof balancePlanSchema> {}

export const rulePreviewSchema = record("RulePreview", {
  status: ruleStatusSchema,
  others: z.array(ruleStatusSchema).describe("Rules whose state changes because of the new rule."),
  plan: balancePlanSchema.describe("Recommended migrations with the new rule."),
  caused: z
    .array(vmIdText)
    .optional()
    .describe("VMs that would migrate because of the new rule. The plan recommends the others without the rule, too."),
});
export interface RulePreview extends RecordOf<typeof rulePreviewSchema> {}

const vmTarget = z.object({
  host: hostNameText,
  gain: z
    .number()
    .nullable()
    .describe("Change of the score. Negative: the current host is better. null: the VM cannot run there."),
  after: pressure.nullable(),
  obstacle: z.string().nullable(),
});
export interface VmTarget extends RecordOf<typeof vmTarget> {}

export const vmTargetsSchema = record("VmTargets", {
  vm: vmIdText,
  name: z.string(),
  host: hostNameText,
  here: pressure,
  why: z.array(z.string()),
  targets: z.array(vmTarget).describe("Possible targets, best first. Unsuitable hosts are last."),
  unknowns: unknownsField,
});
export interface VmTargets extends RecordOf<typeof vmTargetsSchema> {}
