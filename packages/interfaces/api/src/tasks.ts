/** One list of tasks and events: who did what, when, and with which result. A task is one entry while it runs. */
import { z } from "zod";
import { batchIdText, record, taskKindSchema, taskObjectSchema, taskStateSchema } from "@trunkline/model/records";
import type { RecordOf } from "@trunkline/model/records";
import { changeSchema } from "./audit.ts";
import { limits } from "./limits.ts";
import { moveIdText, plainText, timestamp } from "./names.ts";
import { pageOf, pageQuery, time } from "./paging.ts";

export const taskSchema = record("Task", {
  id: z.string().describe("Identifies the task while it runs and after its end."),
  kind: z.enum(["task", "event"]).describe("`task`: a user or an automation requested it. `event`: it was observed."),
  title: z.string().describe("What was done or happened, such as `Migrate`."),
  object: taskObjectSchema.nullable(),
  by: z.string().nullable().describe("User or automation. null: unknown, or nobody."),
  state: taskStateSchema.nullable().describe("null: an event, which has no course."),
  isProblem: z.boolean(),
  isRefused: z.literal(true).optional().describe("A failed migration or disk move was refused, and changed nothing."),
  result: z.string().describe("Result, progress or cause."),
  progress: z.number().nullable().describe("Completed share from 0 to 1. null: unknown, or not running."),
  at: timestamp.describe("When the task ended or the event occurred. For running tasks: when it was requested."),
  durationMs: z.number().nullable().describe("null: unknown, or still running."),
  taskKind: taskKindSchema
    .optional()
    .describe("Kind of long-running work. Absent: an event or a short action, which `tasks.show` does not know."),
  parent: z.string().optional().describe("ID of the task that requested this one. Absent: none."),
  requestedAt: timestamp.optional().describe("Present with `taskKind`."),
  cancelledBy: z.string().optional().describe("Who requested the cancellation. Absent: nobody, or unknown."),
  move: moveIdText.optional(),
  batch: batchIdText.optional(),
  changes: z.array(changeSchema).optional().describe("Old and new values."),
});
export interface Task extends RecordOf<typeof taskSchema> {}

export const taskDetailsSchema = record("TaskDetails", {
  ...taskSchema.shape,
  children: z.array(taskSchema).describe("The first 1,000 tasks below this one, including those of its children."),
});
export interface TaskDetails extends RecordOf<typeof taskDetailsSchema> {}

export const taskListQuery = z.strictObject({
  kind: taskSchema.shape.kind.optional(),
  problems: z.enum(["only"]).optional().describe("`only`: failed tasks and events that report a problem."),
  about: plainText(limits.nameChars).optional().describe("Name of a host or VM, UUID of a VM, or ID of a migration."),
  by: plainText(limits.nameChars).optional().describe("User or automation."),
  names: z.enum(["parts"]).optional().describe("`parts`: `about` and `by` may be parts of names."),
  words: plainText(limits.nameChars).optional().describe("Words that must all occur in the entry. Case is ignored."),
  since: time.optional().describe("Only entries from this time on, such as 2026-03-01T12:00:00Z."),
  until: time.optional().describe("Only entries before this time."),
  ...pageQuery,
});

export const taskListSchema = pageOf(taskSchema);
