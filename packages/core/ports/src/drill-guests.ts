import type { DrillGuest, HostName, VmId } from "@trunkline/model";

export interface DrillVm extends DrillGuest {
  readonly id: VmId;
  readonly name: string;
}

/** The throw-away VM of a drill. It has no disk, NIC or stored definition. All methods throw host.unreachable or host.failed. */
export interface DrillGuests {
  /**
   * Puts the guest's program on a host. The host deletes it, and ends its copy of the VM, when the result is called or
   * this process dies. The result never rejects.
   */
  place(host: HostName, vm: DrillVm, signal: AbortSignal): Promise<() => Promise<void>>;
  start(host: HostName, vm: DrillVm, signal: AbortSignal): Promise<void>;
  /** Lets the guest verify all its memory. */
  isIntact(host: HostName, vm: DrillVm, signal: AbortSignal): Promise<boolean>;
}
