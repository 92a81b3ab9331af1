/** IDs and common fields of tasks. The other files of this folder describe the records of each kind as tasks. */
import type { HostName, VmId } from "../ids.ts";
import type { TaskKindName, TaskObject, TaskRecord } from "../records/task.ts";

export const taskId = (kind: TaskKindName, ...key: readonly string[]): string => [kind, ...key].join(":");

/** Returns the part of a task's ID that follows its kind. */
export const taskKey = (id: string): string => id.slice(id.indexOf(":") + 1);

export const isTaskOpen = ({ state }: { readonly state: string | null }): boolean =>
  state === "queued" || state === "running";

export const vmObject = (id: VmId, name: string): TaskObject => ({ kind: "vm", id, name });
export const hostObject = (name: HostName): TaskObject => ({ kind: "host", id: name, name });

export type TaskFields = Pick<TaskRecord, "id" | "kind" | "actor" | "title" | "requestedAt"> & Partial<TaskRecord>;

/** Fills in the defaults of a task. @param at time of the last change, which is the end of a task that is not open. */
export function newTask(fields: TaskFields, at: string): TaskRecord {
  const { state = "running", parent = null, object = null, result = "", cancelledBy = null } = fields;
  const isOpen = isTaskOpen({ state });
  const { isProblem = state === "failed", progress = null } = fields;
  const course = { state, isProblem, result, progress: isOpen ? progress : null, endedAt: isOpen ? null : at };
  return { ...fields, parent, object, cancelledBy, ...course };
}

/** Reasons can also begin with a name, which must stay as it is. */
const firstWord = /^(?:an?|look|no|only|the|there|this)\b/;

export const asSentence = (reason: string): string =>
  reason.replace(firstWord, (word) => `${word.charAt(0).toUpperCase()}${word.slice(1)}`);

export const withReason = (text: string, reason: string | null | undefined): string =>
  reason === null || reason === undefined ? text : `${text}. ${asSentence(reason)}`;
