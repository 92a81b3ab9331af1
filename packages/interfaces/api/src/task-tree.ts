import type { Task } from "./tasks.ts";

export interface NestedTask {
  readonly task: Task;
  /** Number of ancestors in the same list. */
  readonly depth: number;
}

/** Puts each task below its parent, and otherwise keeps the order. A task whose parent is not listed stays in place. */
export function underParents(tasks: readonly Task[]): readonly NestedTask[] {
  const listed = new Set(tasks.map(({ id }) => id));
  const byParent = Map.groupBy(tasks, ({ parent }) => (parent !== undefined && listed.has(parent) ? parent : ""));
  const below = (parent: string, depth: number): readonly NestedTask[] =>
    (byParent.get(parent) ?? []).flatMap((task) => [{ task, depth }, ...below(task.id, depth + 1)]);
  return below("", 0);
}
