import type { Task } from "@trunkline/api";
import { batchId, isTaskOpen, moveId, taskKey } from "@trunkline/model";
import type { TaskRecord } from "@trunkline/model";

const actorNames: ReadonlyMap<string, string> = new Map([
  ["drs", "DRS"],
  ["dpm", "DPM"],
  ["trunkline", "Trunkline"],
]);

export const actorName = (by: string): string => actorNames.get(by) ?? by;

/** Describes a task as an entry of the list of tasks and events. */
export function entryOf(task: TaskRecord): Task {
  const { id, kind, parent, title, object, actor, state, isProblem, progress, requestedAt, endedAt } = task;
  const cancelledBy = task.cancelledBy === null ? undefined : actorName(task.cancelledBy);
  const verb = state === "cancelled" ? "Cancelled" : isTaskOpen(task) ? "Being cancelled" : undefined;
  const cancellation = cancelledBy === undefined || verb === undefined ? "" : `${verb} by ${cancelledBy}`;
  return {
    id,
    kind: "task",
    taskKind: kind,
    parent: parent ?? undefined,
    title,
    object,
    by: actorName(actor),
    state,
    isProblem,
    isRefused: task.isRefused,
    result: [task.result, cancellation].filter((part) => part !== "").join(". "),
    progress,
    at: endedAt ?? requestedAt,
    requestedAt,
    durationMs: endedAt === null ? null : Math.max(0, Date.parse(endedAt) - Date.parse(requestedAt)),
    cancelledBy,
    move: kind === "move" ? moveId(taskKey(id)) : undefined,
    batch: kind === "batch" ? batchId(taskKey(id)) : undefined,
  };
}
