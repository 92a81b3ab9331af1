import type { HostName, UpdateOptions, UpdatePlan, UpdateRun } from "@trunkline/model";

export interface UpdateSpec {
  readonly hosts: readonly HostName[];
  readonly options: UpdateOptions;
}

export interface UpdatePlane {
  preview(spec: UpdateSpec, signal: AbortSignal): Promise<UpdatePlan>;
  begin(spec: UpdateSpec, actor: string): Promise<UpdateRun>;
  proceed(id: string, actor: string): Promise<UpdateRun>;
  stop(id: string, actor: string): Promise<UpdateRun>;
  /** @throws update.unknown. */
  find(id: string): Promise<UpdateRun>;
  /** Newest first. */
  list(limit: number): Promise<readonly UpdateRun[]>;
}
