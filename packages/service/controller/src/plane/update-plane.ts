import type { HostName, PendingUpdates, UpdateOptions, UpdatePlan, UpdateRun } from "@trunkline/model";

export interface UpdateSpec {
  /** In the order of their update. Empty: all hosts that answer. */
  readonly hosts: readonly HostName[];
  readonly options: UpdateOptions;
}

export interface UpdatePlane {
  /** Returns the results of earlier checks. */
  pending(): PendingUpdates;
  /** Changes nothing but package lists. @throws host.unknown. */
  preview(spec: UpdateSpec, signal: AbortSignal): Promise<UpdatePlan>;
  /** @throws host.unknown, update.refused, update.running, store.failed. */
  begin(spec: UpdateSpec, actor: string): Promise<UpdateRun>;
  /** Continues a paused or stopped run. @throws update.unknown, update.over, store.failed. */
  proceed(id: string, actor: string): Promise<UpdateRun>;
  /** @throws update.unknown, update.over, store.failed. */
  stop(id: string, actor: string): Promise<UpdateRun>;
  /** @throws update.unknown. */
  find(id: string): Promise<UpdateRun>;
  /** Newest first. */
  list(limit: number): Promise<readonly UpdateRun[]>;
}
