/** What all long-running work has in common. The records of migrations, batches and other kinds stay authoritative. */
import { z } from "zod";
import { record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";

export const taskKindSchema = z.enum([
  "move",
  "disk-move",
  "batch",
  "bulk",
  "evacuation",
  "standby",
  "update",
  "failover",
  "lease",
  "storage-drain",
  "storage-balance",
  "drill",
]);
export type TaskKindName = z.output<typeof taskKindSchema>;

export const taskStateSchema = z.enum(["queued", "running", "completed", "failed", "cancelled"]);
export type TaskState = z.output<typeof taskStateSchema>;

export const taskObjectSchema = z.object({
  kind: z.enum(["vm", "host", "rule", "pool", "other"]),
  id: z.string().describe("UUID of a VM, otherwise the name."),
  name: z.string(),
});
export interface TaskObject extends RecordOf<typeof taskObjectSchema> {}

export const taskRecordSchema = record("TaskRecord", {
  id: z.string().describe("The kind, a colon, and a key within the kind, such as `batch:ID`."),
  kind: taskKindSchema,
  parent: z.string().nullable().describe("ID of the task that requested this one. null: none."),
  actor: z.string().describe("User or automation that requested the task."),
  title: z.string(),
  object: taskObjectSchema.nullable(),
  state: taskStateSchema,
  isProblem: z.boolean(),
  isRefused: z.literal(true).optional().describe("A failed migration or disk move was refused, and changed nothing."),
  result: z.string().describe("Result, progress or cause."),
  progress: z.number().nullable().describe("Completed share from 0 to 1. null: unknown, or not running."),
  requestedAt: timestamp,
  endedAt: timestamp.nullable(),
  cancelledBy: z.string().nullable().describe("User or automation that requested the cancellation. null: nobody."),
  plannedChildren: z.number().optional().describe("For tasks that consist only of their children: how many are due."),
});
export interface TaskRecord extends RecordOf<typeof taskRecordSchema> {}
