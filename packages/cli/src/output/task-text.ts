import { underParents } from "@trunkline/api";
import type { Task, TaskDetails } from "@trunkline/api";
import { table } from "@trunkline/model";
import { localTime } from "./units.ts";

/** Children are indented below their parent. */
export const taskTable = (tasks: readonly Task[], verbose = false): string =>
  table(
    underParents(tasks),
    [
      { title: "TIME", value: ({ task }) => localTime(task.at) },
      { title: "TASK", value: ({ task, depth }) => `${depth === 0 ? "" : `${"  ".repeat(depth - 1)}- `}${task.title}` },
      { title: "OBJECT", value: ({ task }) => task.object?.name ?? "" },
      { title: "WHO", value: ({ task }) => task.by ?? "" },
      { title: "STATE", value: ({ task }) => stateText(task) },
      { title: "ID", value: ({ task }) => (task.taskKind === undefined ? "" : task.id), isDetail: true },
      { title: "DETAILS", value: ({ task }) => task.result },
    ],
    verbose,
  );

export function taskLine(task: Task): string {
  const { title, object, result } = task;
  return `${title}${object === null ? "" : ` ${object.name}`}: ${stateText(task)}${result === "" ? "" : `. ${result}`}`;
}

export function taskText({ children, ...task }: TaskDetails, verbose = false): string {
  const { id, by, requestedAt, parent, state, at } = task;
  return [
    taskLine(task),
    `  ID: ${id}`,
    `  requested by ${by ?? "an unknown user"} at ${localTime(requestedAt ?? at)}`,
    ...(parent === undefined ? [] : [`  part of: ${parent}`]),
    ...(state === "queued" || state === "running" ? [] : [`  ended at ${localTime(at)}`]),
    ...(children.length === 0 ? [] : ["", taskTable(children, verbose)]),
  ].join("\n");
}

function stateText({ state, isProblem, progress }: Task): string {
  if (state === null) return isProblem ? "problem" : "";
  return progress === null ? state : `${state} ${Math.floor(progress * 100)} %`;
}
