import type { ClusterEvent, TaskKindName, TaskRecord, VmId } from "@trunkline/model";

/** Tasks and events that are stored in one transaction with the record that they describe. */
export interface TaskChange {
  readonly tasks: readonly TaskRecord[];
  readonly events: readonly ClusterEvent[];
}

/** A record that has ended before the retention time. */
export interface ExpiredTask {
  /** ID of the task, also for records of versions without tasks. */
  readonly id: string;
  readonly endedAt: string;
  /** Only for migrations. */
  readonly vm?: VmId;
}

/**
 * Index of all long-running work. The journals of migrations and disk moves write their own tasks. A task keeps its
 * parent when it is replaced by one without a parent.
 */
export interface TaskRecords {
  /** Adds or replaces tasks that have no other record, or whose record is unchanged. */
  put(change: TaskChange): Promise<void>;
  /** Stores the user who cancels an open task. Later cancellations are ignored. */
  markCancelled(id: string, actor: string): Promise<void>;
  /** Omits unknown IDs. */
  find(ids: readonly string[]): Promise<readonly TaskRecord[]>;
  /** Running tasks before queued ones, each oldest first. Without a limit, returns all. */
  open(limit?: number): Promise<readonly TaskRecord[]>;
  /** Returns the task of this kind that was requested last. */
  newest(kind: TaskKindName): Promise<TaskRecord | undefined>;
  /** Oldest first. Without a limit, returns all. */
  children(parent: string, limit?: number): Promise<readonly TaskRecord[]>;
  /**
   * Deletes tasks that ended before a time, with their migrations, disk moves, batches, bulk tasks and update runs.
   * Uses many short transactions. @returns the number of deleted tasks.
   */
  prune(endedBefore: string, isNeeded: (task: ExpiredTask) => boolean, signal: AbortSignal): Promise<number>;
  /**
   * Reduces migrations that ended before a time to their summary. Skips those that an earlier version has stored.
   * @returns their number.
   */
  pruneDetails: TaskRecords["prune"];
}
