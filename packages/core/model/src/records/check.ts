import { z } from "zod";
import type { CheckRule } from "../check-tables/rules.ts";
import type { ErrorCode } from "../errors.ts";
import { hostNameText, record } from "./record.ts";
import type { RecordOf } from "./record.ts";

/** `unknown`: the data for the check could not be read, so it proves nothing. */
const severity = z.enum(["pass", "warn", "block", "unknown"]);
export type Severity = z.output<typeof severity>;

/** The code can report only declared rules and errors. Records of other versions may have other names. */
const ruleName = z.string() as unknown as z.ZodType<CheckRule | ErrorCode>;

export const checkSchema = record("Check", {
  rule: ruleName.describe("Stable name of the check, such as `vlan-trunked`. `trunkline help checks` lists them."),
  severity: severity.describe("`unknown`: the data for the check could not be read."),
  subject: z.string().describe("The affected VM, host or port (`switch/port`)."),
  message: z.string(),
  restsOn: z.string().optional().describe("For a pass with limited evidence: what was read, and what is not known."),
  fix: z.string().optional(),
  isPrecaution: z.boolean().optional().describe("The block is only a risk that automation does not take."),
  isLocalDisk: z.boolean().optional().describe("The block is about a file on a local file system of the source."),
  isAccepted: z.boolean().optional().describe("The warning is a block that a person has accepted."),
});
export interface CheckResult extends RecordOf<typeof checkSchema> {}

const finding = checkSchema.pick({ rule: true, subject: true });
export interface Finding extends RecordOf<typeof finding> {}

export const acceptedField = z
  .array(finding)
  .optional()
  .describe("The findings that `accept` covered at the time of the request. Absent: those at the start.");

const unknown = z.object({
  topic: z
    .enum(["network", "data", "other"])
    .describe("`network`: whether the VMs are reachable on their target. `data`: whether the target has their data."),
  rules: z.array(z.string()).describe("Names of the checks."),
  vms: z.array(z.string()).describe("Names of the affected VMs."),
});
export interface Unknown extends RecordOf<typeof unknown> {}

export const unknownsField = z
  .array(unknown)
  .optional()
  .describe("Checks of the migrations whose result is unknown. They block nothing, and they prove nothing.");

const obstacle = z.object({
  rule: z.string().describe("Name of the check."),
  severity: severity.exclude(["pass"]),
  message: z.string().describe("Result for the first affected VM."),
  fix: z.string().optional(),
  vms: z.array(z.string()).describe("Names of the affected VMs."),
});
export interface Obstacle extends RecordOf<typeof obstacle> {}

export const compatibilitySchema = record("HostCompatibility", {
  host: hostNameText,
  other: hostNameText,
  vms: z.number().describe("Running VMs of `host`."),
  movable: z.number().describe("VMs that `other` can take. Each VM is checked as if it moved alone."),
  obstacles: z.array(obstacle).describe("Checks that block, warn or are unknown. One entry per check, worst first."),
  unknowns: unknownsField,
});
export interface HostCompatibility extends RecordOf<typeof compatibilitySchema> {}
