import type { Drill, HostName, TaskRecord } from "@trunkline/model";

export interface DrillSpec {
  /** Empty: all libvirt hosts. */
  readonly hosts: readonly HostName[];
  readonly memoryMiB?: number | undefined;
}

export interface DrillPlane {
  /** False in a simulated cluster. */
  readonly isPossible: boolean;
  /** Changes nothing. @throws drill.refused, host.unknown. */
  plan(spec: DrillSpec, signal: AbortSignal): Promise<Drill>;
  /** Returns at once. @throws the errors of `plan`, store.failed. */
  start(spec: DrillSpec, actor: string, signal: AbortSignal): Promise<Drill>;
  /** @throws drill.unknown. */
  latest(): Drill;
  /** Also finds the drills of earlier processes. */
  lastTask(): Promise<TaskRecord | undefined>;
}
