import type { MoveId, WaitReason } from "@trunkline/model";
import type { MoveInFlight, MoveWaiting } from "@trunkline/scheduler";

/** Work on VMs that waits in the queue of migrations, because a VM has one job at a time. */
export interface OtherWork {
  waiting(): readonly MoveWaiting[];
  inFlight(): readonly MoveInFlight[];
  /** @returns false if the work has another owner. */
  start(id: MoveId, rateBps: number | undefined): boolean;
  setWaitReasons(id: MoveId, waitsFor: readonly WaitReason[]): void;
}
