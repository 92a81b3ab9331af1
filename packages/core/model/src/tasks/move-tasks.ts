/** Describes migrations and disk moves as tasks. */
import type { DiskMoveReport, DiskMoveRequest } from "../records/disk-move.ts";
import type { MoveReport } from "../records/move-report.ts";
import type { MoveRequest } from "../records/move.ts";
import type { TaskRecord, TaskState } from "../records/task.ts";
import { newTask, taskId, vmObject, withReason } from "./task.ts";

interface Journaled<Request, Report> {
  readonly request: Request;
  readonly state: { readonly phase: string };
  readonly report: Report | null;
  readonly createdAt: string;
  readonly changedAt: string;
}

/** A migration ends with its report. An unsettled migration stays open until its hosts have answered. */
export function taskOfMove(move: Journaled<MoveRequest, MoveReport>): TaskRecord {
  const { request, report } = move;
  const { id, vm, vmName, source, target, asked } = request;
  const state = stateOf(move);
  return newTask(
    {
      id: taskId("move", id),
      kind: "move",
      parent: asked.parent,
      actor: asked.by,
      title: "Migrate",
      object: vmObject(vm, vmName),
      state,
      isProblem: state === "failed" || report?.reached === false || report?.outcome === "unsettled",
      ...(report?.outcome === "refused" && { isRefused: true }),
      result: withReason(`From ${source} to ${target}`, (report === null ? undefined : problemOf(report)) ?? asked.why),
      requestedAt: move.createdAt,
    },
    move.changedAt,
  );
}

export function taskOfDiskMove(move: Journaled<DiskMoveRequest, DiskMoveReport>): TaskRecord {
  const { id, vm, vmName, disk, to, asked } = move.request;
  const state = stateOf(move);
  return newTask(
    {
      id: taskId("disk-move", id),
      kind: "disk-move",
      parent: asked.parent,
      actor: asked.by,
      title: "Move disk",
      object: vmObject(vm, vmName),
      state,
      isProblem: state === "failed" || move.state.phase === "unsettled",
      ...(move.report?.outcome === "refused" && { isRefused: true }),
      result: withReason(`${disk} to ${to}`, move.report?.failure?.message),
      requestedAt: move.createdAt,
    },
    move.changedAt,
  );
}

const endStates: ReadonlyMap<string, TaskState> = new Map([
  ["completed", "completed"],
  ["cancelled", "cancelled"],
  ["failed", "failed"],
  ["refused", "failed"],
]);

function stateOf({ state, report }: Journaled<unknown, { readonly outcome: string }>): TaskState {
  if (report === null) return state.phase === "queued" ? "queued" : "running";
  // The report of an unsettled migration is replaced only after its last state.
  return endStates.get(report.outcome === "unsettled" ? state.phase : report.outcome) ?? "running";
}

function problemOf({ reached, failure, outcome, checks }: MoveReport): string | undefined {
  if (reached === false) return "the network does not reach the VM there";
  const block = outcome === "refused" ? checks.find(({ severity }) => severity === "block") : undefined;
  return failure?.message ?? block?.message;
}

/** Share of the guest's memory that has been copied. It can decrease between rounds because the guest keeps writing. */
export function copiedRatio(
  progress: { readonly memoryTotalBytes: number; readonly memoryRemainingBytes: number } | null,
): number | null {
  if (progress === null || progress.memoryTotalBytes === 0) return null;
  return 1 - progress.memoryRemainingBytes / progress.memoryTotalBytes;
}
