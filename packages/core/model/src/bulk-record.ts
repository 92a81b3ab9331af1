import type { MoveId, VmId } from "./ids.ts";
import type { BulkTask } from "./records/bulk-task.ts";
import type { MoveOptions } from "./records/move.ts";

/** Stored state of a task on many VMs. The list of its VMs is stored separately, because it never changes. */
export interface BulkRecord {
  readonly task: BulkTask;
  readonly options: MoveOptions;
  readonly mayVanish: boolean;
  /** Number of VMs that were begun. They are begun in the order of the list. */
  readonly next: number;
  /** VMs that were begun and have no result yet. */
  readonly open: readonly BulkStep[];
}

export interface BulkStep {
  readonly vm: VmId;
  readonly name: string;
  /** Chosen before the migration is requested, so that a restarted controller finds the migration. */
  readonly move?: MoveId;
  /** When the guest was asked to shut down. The step then only waits until the VM is off. */
  readonly askedAt?: string;
}
