import type { TaskRecord } from "@trunkline/model";

export interface TaskPlane {
  /** Running tasks before queued ones, with their present progress. */
  open(limit: number): Promise<readonly TaskRecord[]>;
  /** @param id may lack its kind. @throws task.unknown. */
  find(id: string): Promise<TaskRecord>;
  /** Omits unknown IDs, and work that had ended before tasks were stored. */
  stored(ids: readonly string[]): Promise<readonly TaskRecord[]>;
  /** Oldest first. */
  children(id: string, limit: number): Promise<readonly TaskRecord[]>;
  /**
   * Resolves when the cancellation is stored. The task stays open until the work that has begun is over.
   * @throws task.unknown, task.over, task.not-cancellable, store.failed, and the errors of the kind's own cancellation.
   */
  cancel(id: string, actor: string): Promise<TaskRecord>;
}
