import type { CheckResult, ManagedHost, ManagedNic, ManagerReading } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";

/** Asks whether a NIC works on the target. If both hosts are the same, it asks for the present state. */
export interface Question {
  readonly index: FabricIndex;
  readonly reading: ManagerReading;
  readonly source: ManagedHost;
  readonly target: ManagedHost;
  readonly nic: ManagedNic;
}

/** A result that does not name the VM, so that all VMs of a network share it. */
export interface NicResult extends Omit<CheckResult, "message"> {
  readonly message: (vm: string) => string;
}
