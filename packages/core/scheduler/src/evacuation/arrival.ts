import type { MoveRequest, Outcome, VmObservation } from "@trunkline/model";

/** A move to the target that is queued or running, or whose result is unknown. */
export type Arrival = Pick<MoveRequest, "vm" | "target" | "memoryMiB"> &
  // Needed only for a VM that the snapshot lacks.
  Pick<VmObservation, "hasHugePages" | "hugePageKiB">;

export interface MoveEnd {
  readonly outcome: Exclude<Outcome, "unsettled">;
  /** ISO 8601 in UTC. Observations of the VM from before this time are outdated. */
  readonly at: string;
  readonly why: string | null;
  /** The VM runs on the target, but the network cannot reach it. No further VM should move there. */
  readonly isCutOff?: true;
  /** User who cancelled this migration of an evacuation or a batch. The VM is not tried again. */
  readonly skippedBy?: string;
}

/** A VM that is off needs no memory on its next host until it starts there. */
export const withoutRoom = (vm: VmObservation): VmObservation =>
  vm.power === "shutoff" ? { ...vm, memoryMiB: 0 } : vm;
