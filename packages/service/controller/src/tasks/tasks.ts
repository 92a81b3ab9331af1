/** Finds, lists and cancels tasks of every kind. `task-kinds.ts` has what differs between the kinds. */
import { TrunklineError, commandLine, isTaskOpen, newTask, taskKey } from "@trunkline/model";
import type { TaskKindName, TaskRecord } from "@trunkline/model";
import type { Clock, TaskRecords } from "@trunkline/ports";
import type { TaskPlane } from "../plane/task-plane.ts";
import type { TaskLog } from "../state/task-log.ts";

export interface UnfinishedTask {
  readonly task: TaskRecord;
  /** IDs of the tasks that this one requested. Records of earlier versions do not name their parent. */
  readonly children?: readonly string[];
}

export interface TaskKind {
  /**
   * Describes the open work in the kind's own records. `rows`: the tasks are the only record, and continue after a
   * restart. Absent: the work ends with its process.
   */
  readonly unfinished?: (() => Promise<readonly UnfinishedTask[]>) | "rows";
  /** Describes a record that has no task, because an earlier version wrote it. @param key the ID without its kind. */
  readonly find?: (key: string) => Promise<TaskRecord | undefined>;
  /** Adds progress that only this process knows to an open task. */
  readonly live?: (task: TaskRecord) => TaskRecord;
  /** Stores the cancellation before it resolves. A text instead says why tasks of this kind cannot be cancelled. */
  readonly cancel: ((task: TaskRecord, actor: string) => Promise<unknown>) | string;
}

export type TaskKinds = Readonly<Record<TaskKindName, TaskKind>>;

export interface TasksOptions {
  readonly store: TaskRecords;
  readonly clock: Clock;
  readonly taskLog: TaskLog;
  readonly kinds: TaskKinds;
}

export class Tasks implements TaskPlane {
  readonly #options: TasksOptions;
  readonly #kinds: ReadonlyMap<string, TaskKind>;
  #isLoaded = false;

  constructor(options: TasksOptions) {
    this.#options = options;
    this.#kinds = new Map(Object.entries(options.kinds));
  }

  /** Makes the tasks match the records, which an earlier version may have written. Call this before any work starts. */
  async load(): Promise<void> {
    const { store, taskLog } = this.#options;
    const stored = await store.open();
    taskLog.restore(stored);
    const corrections = await this.#corrections(stored);
    if (corrections.length > 0) await taskLog.write({ tasks: corrections });
    // A parent can end before its queued children are withdrawn.
    const parents = new Set([...stored, ...corrections].flatMap(({ parent }) => parent ?? []));
    taskLog.restore(await store.find([...parents]));
    if (corrections.length > 0) taskLog.restore(await store.open());
    this.#isLoaded = true;
  }

  async open(limit: number): Promise<readonly TaskRecord[]> {
    const { store } = this.#options;
    if (this.#isLoaded) return (await store.open(limit)).map((task) => this.#live(task));
    // A process that only reads cannot store the corrections.
    const stored = await store.open();
    const corrections = await this.#corrections(stored, "keep-interrupted");
    const byId = new Map([...stored, ...corrections].map((task) => [task.id, task]));
    return [...byId.values()].filter(isTaskOpen).slice(0, limit);
  }

  async find(id: string): Promise<TaskRecord> {
    // Commands such as `migrate --no-wait` print only the UUID.
    const ids = id.includes(":") ? [id] : [...this.#kinds.keys()].map((kind) => `${kind}:${id}`);
    let [task] = await this.#options.store.find(ids);
    for (const one of ids) task ??= await this.#findRecord(one);
    if (task === undefined && !this.#isLoaded) task = (await this.open(Infinity)).find((open) => open.id === id);
    if (task !== undefined) return this.#live(task);
    throw new TrunklineError("task.unknown", `there is no task ${id}`);
  }

  async stored(ids: readonly string[]): Promise<readonly TaskRecord[]> {
    return await this.#options.store.find(ids);
  }

  async children(id: string, limit: number): Promise<readonly TaskRecord[]> {
    return (await this.#options.store.children(id, limit)).map((task) => this.#live(task));
  }

  async cancel(id: string, actor: string): Promise<TaskRecord> {
    const task = await this.find(id);
    if (!isTaskOpen(task))
      throw new TrunklineError("task.over", `the task ${id} is ${task.state} and can no longer be cancelled`);
    const { cancel = "this version of Trunkline does not know its kind" } = this.#kinds.get(task.kind) ?? {};
    if (typeof cancel === "string") throw notCancellable(task, cancel);
    await cancel(task, actor);
    return await this.find(task.id);
  }

  /** Returns the open work that has no task yet, and the end of tasks whose work is no longer open. */
  async #corrections(stored: readonly TaskRecord[], interrupted?: "keep-interrupted"): Promise<readonly TaskRecord[]> {
    const known = new Set(stored.map(({ id }) => id));
    const unfinished: UnfinishedTask[] = [];
    for (const kind of this.#kinds.values())
      if (typeof kind.unfinished === "function") for (const one of await kind.unfinished()) unfinished.push(one);
    const added = unfinished.filter(({ task }) => !known.has(task.id));
    const corrections = new Map(added.map(({ task }) => [task.id, task]));
    for (const { task, children = [] } of added)
      for (const id of children) {
        const child = corrections.get(id) ?? (await this.#options.store.find([id]))[0] ?? (await this.#findRecord(id));
        if (child === undefined || child.parent !== null) continue;
        const cancelledBy = child.cancelledBy ?? (child.state === "queued" ? task.cancelledBy : null);
        corrections.set(id, { ...child, parent: task.id, cancelledBy });
      }
    const open = new Set(unfinished.map(({ task }) => task.id));
    for (const task of stored) {
      if (open.has(task.id) || this.#kinds.get(task.kind)?.unfinished === "rows") continue;
      const found = await this.#findRecord(task.id);
      if (found === undefined && interrupted === undefined) corrections.set(task.id, this.#interrupted(task));
      if (found !== undefined && !isTaskOpen(found))
        corrections.set(task.id, { ...found, cancelledBy: found.cancelledBy ?? task.cancelledBy });
    }
    return [...corrections.values()];
  }

  #interrupted(task: TaskRecord): TaskRecord {
    const result = "The controller stopped before the result was known";
    return newTask({ ...task, state: "failed", isProblem: true, result }, this.#options.clock.timestamp());
  }

  async #findRecord(id: string): Promise<TaskRecord | undefined> {
    return await this.#kinds.get(id.split(":", 1)[0] ?? "")?.find?.(taskKey(id));
  }

  #live(task: TaskRecord): TaskRecord {
    return isTaskOpen(task) ? (this.#kinds.get(task.kind)?.live?.(task) ?? task) : task;
  }
}

export const notCancellable = ({ id }: Pick<TaskRecord, "id">, why: string, hint?: string): TrunklineError =>
  new TrunklineError("task.not-cancellable", `the task ${id} cannot be cancelled: ${why}`, {
    hint: hint ?? `Wait for its end with: ${commandLine`trunkline task wait ${id}`}`,
  });
