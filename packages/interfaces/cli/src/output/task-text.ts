import { underParents } from "@trunkline/api";
import type { Task, TaskDetails } from "@trunkline/api";
import { actorText, tableLines } from "@trunkline/model";
import { localTime } from "./units.ts";
import { columnsOf, narrowestColumn } from "./wrap.ts";
import type { Lines } from "./lines.ts";
import { linesOf } from "./lines.ts";

/** Children are indented below their parent. Details get their own line if a terminal has no room for their column. */
export function taskTable(tasks: readonly Task[], verbose = false, columns = columnsOf(process.stdout)): Lines {
  const rows = underParents(tasks);
  const wide = tableOf(rows, verbose, true);
  const [head = "", ...lines] = linesOf(tableOf(rows, verbose, false));
  if (columns === undefined || (linesOf(wide)[0] ?? "").indexOf("DETAILS") + narrowestColumn <= columns) return wide;
  const indent = " ".repeat(head.indexOf("TASK") + 2);
  const details = rows.map(({ task }) => (task.result === "" ? [] : `${indent}${task.result}`));
  return [head, ...lines.map((line, at) => [line, details[at] ?? []])];
}

const tableOf = (rows: readonly { task: Task; depth: number }[], verbose: boolean, hasDetails: boolean): Lines =>
  tableLines(
    rows,
    [
      { title: "TIME", value: ({ task }) => localTime(task.at) },
      { title: "TASK", value: ({ task, depth }) => `${depth === 0 ? "" : `${"  ".repeat(depth - 1)}- `}${task.title}` },
      { title: "OBJECT", value: ({ task }) => task.object?.name ?? "" },
      { title: "WHO", value: ({ task }) => actorText(task.by ?? "") },
      { title: "STATE", value: ({ task }) => stateText(task) },
      { title: "ID", value: ({ task }) => (task.taskKind === undefined ? "" : task.id), isDetail: true },
      ...(hasDetails ? [{ title: "DETAILS", value: ({ task }: { task: Task }) => task.result }] : []),
    ],
    verbose,
  );

export function taskLine(task: Task): string {
  const { title, object, result } = task;
  return `${title}${object === null ? "" : ` ${object.name}`}: ${stateText(task)}${result === "" ? "" : `. ${result}`}`;
}

export function taskText({ children, ...task }: TaskDetails, verbose = false): Lines {
  const { id, by, requestedAt, parent, state, at } = task;
  return [
    taskLine(task),
    `  ID: ${id}`,
    `  requested by ${by ?? "an unknown user"} at ${localTime(requestedAt ?? at)}`,
    ...(parent === undefined ? [] : [`  part of: ${parent}`]),
    ...(state === "queued" || state === "running" ? [] : [`  ended at ${localTime(at)}`]),
    ...(children.length === 0 ? [] : ["", taskTable(children, verbose)]),
  ];
}

function stateText({ state, isProblem, isRefused, progress }: Task): string {
  if (isRefused === true) return "refused";
  if (state === null) return isProblem ? "problem" : "";
  return progress === null ? state : `${state} ${Math.floor(progress * 100)} %`;
}
