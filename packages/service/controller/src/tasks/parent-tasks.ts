/** Tasks that request all their children at once and then only wait for them, such as the drain of a storage pool. */
import { TrunklineError, isTaskOpen, newTask, withReason } from "@trunkline/model";
import type { TaskFields, TaskRecord } from "@trunkline/model";
import type { Clock, ServiceLog, TaskRecords } from "@trunkline/ports";
import type { TaskLog } from "../state/task-log.ts";
import { TaskRunner } from "./runner.ts";

const limits = {
  retryMs: 5_000,
} as const;

export interface ParentTasksOptions {
  readonly store: TaskRecords;
  readonly clock: Clock;
  readonly log: ServiceLog;
  readonly taskLog: TaskLog;
}

export class ParentTasks {
  readonly #options: ParentTasksOptions;
  readonly #open = new Map<string, TaskRecord>();
  /** Tasks whose children this process is still requesting. */
  readonly #requesting = new Set<string>();
  readonly #runner: TaskRunner<string, TaskRecord>;

  constructor(options: ParentTasksOptions) {
    const { store, clock, log } = options;
    this.#options = options;
    this.#runner = new TaskRunner({
      clock,
      log,
      retryMs: limits.retryMs,
      subject: (id) => `the task ${id}`,
      current: (id) => (this.#requesting.has(id) ? undefined : this.#open.get(id)),
      decide: async (task) => ({
        next: withChildren(task, await store.children(task.id), clock.timestamp()),
        act: () => "rest",
      }),
      save: async (task) => await this.#save(task),
    });
  }

  async load(): Promise<void> {
    for (const task of await this.#options.store.open())
      if (task.plannedChildren !== undefined && !this.#open.has(task.id)) this.#open.set(task.id, task);
  }

  async stop(): Promise<void> {
    await this.#runner.stop();
  }

  /**
   * @param request creates the child tasks. If the controller dies during this call, the parent task fails after its
   * children have ended.
   */
  async begin<Result>(
    fields: TaskFields & { readonly plannedChildren: number },
    request: () => Promise<Result>,
  ): Promise<Result> {
    this.#requesting.add(fields.id);
    try {
      await this.#save(newTask({ ...fields, result: countsText(0, fields.plannedChildren) }, fields.requestedAt));
      return await request();
    } finally {
      this.#requesting.delete(fields.id);
      this.#runner.wake(fields.id);
    }
  }

  async cancel(id: string, actor: string): Promise<void> {
    await this.#runner.change(async () => {
      // A cancellation can arrive while the controller starts, before `load`.
      const task = this.#open.get(id) ?? (await this.#options.store.find([id])).find(isTaskOpen);
      if (task === undefined)
        throw new TrunklineError("task.over", `the task ${id} has ended and can no longer be cancelled`);
      if (task.cancelledBy === null) await this.#save({ ...task, cancelledBy: actor });
    });
    this.#runner.wake(id);
  }

  pump(): void {
    for (const id of this.#open.keys()) this.#runner.wake(id);
  }

  async #save(task: TaskRecord): Promise<void> {
    await this.#options.taskLog.write({ tasks: [task] });
    if (isTaskOpen(task)) this.#open.set(task.id, task);
    else this.#open.delete(task.id);
  }
}

function withChildren(task: TaskRecord, children: readonly TaskRecord[], at: string): TaskRecord {
  const { plannedChildren: planned = children.length, cancelledBy } = task;
  const completed = children.filter(({ state }) => state === "completed").length;
  const ended = children.filter((child) => !isTaskOpen(child)).length;
  const failed = children.find(({ state }) => state === "failed");
  const isOver = ended === children.length;
  const state = !isOver
    ? "running"
    : completed >= planned
      ? "completed"
      : cancelledBy === null
        ? "failed"
        : "cancelled";
  const missing = children.length < planned ? `${planned - children.length} could not be requested` : undefined;
  const why = failed === undefined ? missing : `${failed.object?.name ?? failed.title}: ${failed.result}`;
  const result = withReason(countsText(completed, planned), why);
  return newTask({ ...task, state, isProblem: state === "failed", result, progress: ended / planned }, at);
}

const countsText = (completed: number, planned: number): string => `${completed} of ${planned} done`;
