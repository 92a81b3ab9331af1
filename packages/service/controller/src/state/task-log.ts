/**
 * Writes tasks to the store, and keeps their cancellations in memory. The queues ask here before they start a migration
 * or a disk move, so that no cancelled task begins new work, also after a restart.
 */
import { isTaskOpen, messageOf, newTask, withReason } from "@trunkline/model";
import type { ClusterEvent, TaskFields, TaskKindName, TaskRecord } from "@trunkline/model";
import type { Clock, ServiceLog, TaskChange, TaskRecords } from "@trunkline/ports";
import { Signal } from "../concurrency/signal.ts";

const limits = {
  /** Cancellations in memory. A cancellation matters only until the queued children of its task are withdrawn. */
  cancellations: 20_000,
} as const;

/** Kinds whose own events report their end. All others get the event `task`. */
const withOwnEvents: ReadonlySet<TaskKindName> = new Set(["move", "disk-move", "batch", "bulk", "evacuation"]);

export interface TaskLogOptions {
  readonly store: TaskRecords;
  readonly clock: Clock;
  readonly log: ServiceLog;
}

export class TaskLog {
  /** Sent after the cancellation of a task was stored. */
  readonly cancelled = new Signal<void>();
  readonly #options: TaskLogOptions;
  readonly #cancelled = new Set<string>();
  /** Parents of the tasks that were queued at the start. Requests of earlier versions do not name their parent. */
  readonly #parents = new Map<string, string>();
  /** Open tasks that get the event `task` at their end. */
  readonly #open = new Map<string, TaskRecord>();

  constructor(options: TaskLogOptions) {
    this.#options = options;
  }

  /** @param tasks the open tasks of an earlier process, and their parents. */
  restore(tasks: readonly TaskRecord[]): void {
    for (const task of tasks) {
      this.#note(task);
      if (task.state === "queued" && task.parent !== null) this.#parents.set(task.id, task.parent);
    }
  }

  /** Returns the open tasks of a kind that has no events of its own. */
  openOf(kind: TaskKindName): readonly TaskRecord[] {
    return [...this.#open.values()].filter((task) => task.kind === kind);
  }

  /** True if the task or its parent is cancelled. */
  isCancelled(id: string, parent = this.#parents.get(id)): boolean {
    return this.#cancelled.has(id) || (parent !== undefined && this.#cancelled.has(parent));
  }

  /**
   * @param save stores the change in one transaction with the record that the tasks describe. Default: no record.
   * @throws store.failed.
   */
  async write(
    { tasks, events = [] }: Pick<TaskChange, "tasks"> & Partial<TaskChange>,
    save = async (change: TaskChange): Promise<void> => await this.#options.store.put(change),
  ): Promise<void> {
    const ended = tasks.filter((task) => !isTaskOpen(task) && this.#open.has(task.id));
    await save({ tasks, events: [...events, ...ended.map((task): ClusterEvent => ({ kind: "task", task }))] });
    const isNewlyCancelled = tasks.some(({ id, cancelledBy }) => cancelledBy !== null && !this.#cancelled.has(id));
    for (const task of tasks) this.#note(task);
    if (isNewlyCancelled) this.cancelled.emit();
  }

  /**
   * Stores the cancellation of a migration or disk move, whose journals do not contain it. Never rejects, because a
   * failed store must not keep a user from ending a copy.
   */
  async markCancelled(id: string, actor: string): Promise<void> {
    await this.#options.store.markCancelled(id, actor).catch((error: unknown) => {
      this.#options.log.warn(`could not store the cancellation of ${id}: ${messageOf(error)}`);
    });
  }

  /** Runs work that has no steps to continue. If the controller dies first, the next one reports the task as failed. */
  async run<Result>(fields: TaskFields, work: () => Promise<Result>): Promise<Result> {
    const { clock, log } = this.#options;
    await this.write({ tasks: [newTask(fields, fields.requestedAt)] });
    const end = async (how: Partial<TaskFields>): Promise<void> => {
      await this.write({ tasks: [newTask({ ...fields, ...how }, clock.timestamp())] }).catch((error: unknown) => {
        log.warn(`could not store the end of ${fields.id}: ${messageOf(error)}`);
      });
    };
    try {
      const result = await work();
      await end({ state: "completed" });
      return result;
    } catch (error) {
      await end({ state: "failed", result: withReason("Not completed", messageOf(error)) });
      throw error;
    }
  }

  #note(task: TaskRecord): void {
    const { id, kind, cancelledBy } = task;
    if (isTaskOpen(task) && !withOwnEvents.has(kind)) this.#open.set(id, task);
    else this.#open.delete(id);
    if (cancelledBy === null) this.#cancelled.delete(id);
    else this.#cancelled.add(id);
    const [oldest] = this.#cancelled;
    if (oldest !== undefined && this.#cancelled.size > limits.cancellations) this.#cancelled.delete(oldest);
  }
}
