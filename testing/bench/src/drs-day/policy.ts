/** A balancing policy. It is only called while none of its moves is running. */
import type { Snapshot, VmId } from "@trunkline/model";
import type { BalanceInput } from "@trunkline/scheduler";
import type { Departure, Move, Reading } from "./world.ts";

export interface Policy {
  readonly name: string;
  readonly everyMinutes: number;
  readonly reads: Reading;
  plan(input: PolicyInput): readonly Move[];
}

export interface PolicyInput {
  readonly snapshot: Snapshot;
  /** VMs that must not be moved: too new or recently moved, with the reason. */
  readonly resting: ReadonlyMap<VmId, string>;
  readonly bursts: BalanceInput["bursts"];
  readonly departures: readonly Departure[];
}
