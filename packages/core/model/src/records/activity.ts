/** The current work of a VM or host, and the actions that are allowed now. Clients show these values unchanged. */
import { z } from "zod";
import type { ErrorCode } from "../errors.ts";
import { hostNameText, record } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { taskKindSchema } from "./task.ts";

const refusalSchema = record("Refusal", {
  kind: z
    .enum(["blocked", "inapplicable", "needless"])
    .describe(
      "`blocked`: the action fits the state, but something prevents it. `inapplicable`: it does not fit the state. `needless`: the request succeeds and changes nothing.",
    ),
  code: (z.string() as unknown as z.ZodType<ErrorCode>).describe("Error code with which the request fails."),
  summary: z.string().describe("The reason in a few words."),
  message: z.string(),
  hint: z.string().optional().describe("What to do next. Absent: the usual hint of the code."),
});
export interface Refusal extends RecordOf<typeof refusalSchema> {}

const currentTaskSchema = record("CurrentTask", {
  id: z.string().describe("ID for the routes of tasks."),
  kind: taskKindSchema,
  label: z.string().describe("One or two words for lists, such as `Migrating`."),
  text: z.string().describe("The work with its hosts, such as `Migrating from h1 to h2`."),
  isWaiting: z.boolean().describe("true: the task does not work on this VM or host at the moment."),
  why: z.string().nullable().describe("What the task waits for, or its problem. null: nothing to report."),
  progress: z.number().nullable().describe("Completed share from 0 to 1. null: unknown."),
});
export interface CurrentTask extends RecordOf<typeof currentTaskSchema> {}

/** An object instead of a record with fixed keys, so that clients accept the actions of later versions. */
function actionsOf<const Action extends string>(actions: readonly Action[]) {
  const refusal = refusalSchema.nullable();
  const shape = Object.fromEntries(actions.map((action) => [action, refusal])) as Record<Action, typeof refusal>;
  return z.object(shape).describe("Why each action is not allowed. null: it is allowed.");
}

export const vmActivitySchema = record("VmActivity", {
  host: hostNameText.describe("Host on which the VM runs, or has its definition. A migrating VM has only one."),
  task: currentTaskSchema.nullable(),
  actions: actionsOf([
    "start",
    "shutdown",
    "reboot",
    "reset",
    "suspend",
    "resume",
    "power-off",
    "autostart",
    "console",
    "migrate",
  ]),
});
export interface VmActivity extends RecordOf<typeof vmActivitySchema> {}
export type VmAction = keyof VmActivity["actions"];

export const hostActivitySchema = record("HostActivity", {
  state: z.enum([
    "connecting",
    "connected",
    "unreachable",
    "old-data",
    "quarantined",
    "evacuating",
    "evacuation-blocked",
    "maintenance",
    "updating",
    "update-failed",
    "entering-standby",
    "standby",
    "waking",
    "not-woken",
  ]),
  task: currentTaskSchema.nullable(),
  powerOff: z
    .object({ isSafe: z.boolean(), advice: z.string() })
    .describe("Whether an administrator can service the host or power it off now."),
  actions: actionsOf(["enter-maintenance", "exit-maintenance", "standby", "wake"]),
});
export interface HostActivity extends RecordOf<typeof hostActivitySchema> {}
export type HostAction = keyof HostActivity["actions"];
