import type { HostEntry, HostObservation, Snapshot, VmActivity, VmId, VmObservation } from "@trunkline/model";

export interface ActivityPlane {
  now(): ActivityView;
}

/** The work and the allowed actions of VMs and hosts at one moment. Do not keep a view across an `await`. */
export interface ActivityView {
  readonly snapshot: Snapshot;
  /** Returns the VMs of the snapshot. A migrating VM occurs only on the host where it runs. */
  vms(): readonly VmObservation[];
  /** Returns the copy on the host where the VM is. */
  copyOf(vm: VmId): VmObservation | undefined;
  hasTask(vm: VmObservation): boolean;
  ofVm(vm: VmObservation): VmActivity;
  ofHost(host: HostObservation): HostEntry;
}
