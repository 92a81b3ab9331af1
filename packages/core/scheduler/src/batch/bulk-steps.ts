/**
 * State machine for a running action on many VMs. Pure.
 *
 * DUTIES OF THE CALLER
 * 1. Store the returned record before any of its open steps begins.
 * 2. Begin each open step once.
 *
 * INVARIANTS
 * - After the task is cancelled, no further VM is added to the open steps.
 * - The task ends when no step is open and no VM is due.
 */
import type { BulkFailure, BulkRecord, BulkStep, VmId } from "@trunkline/model";

const limits = {
  migrationsAtOnce: 32,
  /** Maximum number of parallel power actions. Starting many VMs at the same time would slow down all of them. */
  powerActionsAtOnce: 16,
  /** Guests that may be shutting down at the same time. The stored record lists each of them. */
  stoppingGuests: 1_000,
  failures: 200,
} as const;

export const bulkMigrationsAtOnce = limits.migrationsAtOnce;

/** null: the VM has reached the requested state. A text says why it has not. */
export type BulkResult =
  | string
  | null
  | { readonly kind: "skipped"; readonly by: string }
  /** The guest was asked to shut down, and still runs. */
  | { readonly kind: "asked"; readonly at: string };

export type BulkResults = ReadonlyMap<VmId, BulkResult>;

export interface BulkStatus {
  readonly at: string;
  readonly results: BulkResults;
  /** Makes the steps for the task's VMs from one position up to another, which is excluded. */
  readonly stepsOf: (from: number, until: number) => readonly BulkStep[];
}

export function nextBulkStep(before: BulkRecord, { at, results, stepsOf }: BulkStatus): BulkRecord {
  const record = withBulkResults(before, results);
  const { task, next, open } = record;
  const atOnce = task.action === "migrate" ? limits.migrationsAtOnce : limits.powerActionsAtOnce;
  const working = open.filter(({ askedAt }) => askedAt === undefined).length;
  const free = task.cancelledBy === undefined ? Math.min(atOnce - working, limits.stoppingGuests - open.length) : 0;
  const begun = free > 0 ? stepsOf(next, next + free) : [];
  if (open.length + begun.length > 0) return { ...record, next: next + begun.length, open: [...open, ...begun] };
  const withoutFailure = task.skippedBy === undefined ? "completed" : "cancelled";
  const state = task.cancelledBy !== undefined ? "cancelled" : task.failed > 0 ? "failed" : withoutFailure;
  return { ...record, task: { ...task, state, endedAt: at } };
}

export function withBulkResults(record: BulkRecord, results: BulkResults): BulkRecord {
  const open: BulkStep[] = [];
  const failures: BulkFailure[] = [];
  let { task } = record;
  for (const step of record.open) {
    const result = results.get(step.vm);
    if (result === undefined) open.push(step);
    else if (result === null) task = { ...task, done: task.done + 1 };
    else if (typeof result === "string") failures.push({ vm: step.vm, name: step.name, why: result });
    else if (result.kind === "asked") open.push({ ...step, askedAt: result.at });
    else task = { ...task, skipped: (task.skipped ?? 0) + 1, skippedBy: task.skippedBy ?? result.by };
  }
  const allFailures = [...task.failures, ...failures].slice(0, limits.failures);
  return { ...record, open, task: { ...task, failed: task.failed + failures.length, failures: allFailures } };
}
