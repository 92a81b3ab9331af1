import type { HostName } from "@trunkline/model";

export interface CollectorStats {
  readonly questions: number;
  readonly failures: number;
  readonly cycleMs: number | null;
  readonly hosts: readonly HostLag[];
}

export interface HostLag {
  readonly host: HostName;
  readonly isUp: boolean;
  readonly lagMs: number | null;
  readonly questionMs: number;
}
