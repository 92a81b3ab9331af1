import { z } from "zod";
import { hostNameText, record } from "./record.ts";
import type { RecordOf } from "./record.ts";

/** `unknown`: the data for the check could not be read, so it proves nothing. */
const severity = z.enum(["pass", "warn", "block", "unknown"]);
export type Severity = z.output<typeof severity>;

export const checkSchema = record("Check", {
  rule: z.string().describe("Stable name of the check, such as `vlan-trunked`. `trunkline help checks` lists them."),
  severity: severity.describe("`unknown`: the data for the check could not be read."),
  subject: z.string().describe("The affected VM, host or port (`switch/port`)."),
  message: z.string(),
  restsOn: z.string().optional().describe("For a pass with limited evidence: what was read, and what is not known."),
  fix: z.string().optional(),
});
export interface CheckResult extends RecordOf<typeof checkSchema> {}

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
