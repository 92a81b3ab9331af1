import type { HostName } from "./ids.ts";
import type { VmSummary } from "./records/vm.ts";

/**
 * `off`: failed hosts are only shown. `manual`: VMs restart after a person has confirmed that their host is off.
 * `automatic`: Trunkline turns the host off first.
 */
export const failoverAutomations = ["off", "manual", "automatic"] as const;
export type FailoverAutomation = (typeof failoverAutomations)[number];

/**
 * Whether the host's power controls can be trusted once it is silent. Stored for a controller that starts after the
 * failure.
 */
export interface PowerTrust {
  readonly host: HostName;
  readonly isTrusted: boolean;
  /** UUID that the host's libvirt reports; null: unknown. */
  readonly hostUuid: string | null;
  /** What an administrator should correct, even if another power control works. */
  readonly problem?: string;
}

/** The last known state of a VM. A controller that starts after the host's failure has no other data about it. */
export interface LastSeenVm extends VmSummary {
  readonly vcpus: number;
  /**
   * The VM should start with its host. The controller starts it instead of the host, because after a failure the VM
   * may run elsewhere.
   */
  readonly startsWithHost: boolean;
  /** The host's own autostart is still enabled for the VM. */
  readonly hostStartsIt: boolean;
  /**
   * The record may have missed changes: it comes from a backup, failover was off, or the host was not in the inventory.
   * The next observation of the VM ends this.
   */
  readonly isUnverified?: boolean;
}
