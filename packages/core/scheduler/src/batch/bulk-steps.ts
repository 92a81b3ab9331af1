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
  failures: 200,
} as const;

export const bulkMigrationsAtOnce = limits.migrationsAtOnce;

/** Results of open steps that have ended. null: the VM has reached the requested state. A text says why it has not. */
export type BulkResults = ReadonlyMap<VmId, string | null>;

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
  const free = task.cancelledBy === undefined ? atOnce - open.length : 0;
  const begun = free > 0 ? stepsOf(next, next + free) : [];
  if (open.length + begun.length > 0) return { ...record, next: next + begun.length, open: [...open, ...begun] };
  const state = task.cancelledBy !== undefined ? "cancelled" : task.failed > 0 ? "failed" : "completed";
  return { ...record, task: { ...task, state, endedAt: at } };
}

export function withBulkResults(record: BulkRecord, results: BulkResults): BulkRecord {
  const { task, open } = record;
  const ended = open.filter(({ vm }) => results.has(vm));
  const failures = ended.flatMap(({ vm, name }): readonly BulkFailure[] => {
    const why = results.get(vm);
    return typeof why === "string" ? [{ vm, name, why }] : [];
  });
  return {
    ...record,
    open: open.filter(({ vm }) => !results.has(vm)),
    task: {
      ...task,
      done: task.done + ended.length - failures.length,
      failed: task.failed + failures.length,
      failures: [...task.failures, ...failures].slice(0, limits.failures),
    },
  };
}
