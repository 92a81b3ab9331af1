import type { HostName } from "../ids.ts";
import type { VmSummary } from "../records/vm.ts";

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
   * The record may have missed changes: it comes from a backup, or the host was not in the inventory. The next
   * observation of the VM ends this.
   */
  readonly isUnverified?: boolean;
  /** Absent if the VM runs, or if its stop was planned. */
  readonly stop?: VmStop | undefined;
  /** When a user asked Trunkline to stop the VM, which still ran afterwards. */
  readonly stopRequestedAt?: string | undefined;
  /** The last crash of the VM and the crashes in the hour before, oldest first. */
  readonly crashes?: readonly string[] | undefined;
  /** The host has returned without the VM's definition, for example after a new installation. */
  readonly isMissing?: boolean | undefined;
  /** The VM ran on this host when the host fell silent, and then appeared on another one. It may run on both. */
  readonly earlierHost?: HostName | undefined;
  /** Somebody has paused a second copy while the first was active. It does not replace the first if that is lost. */
  readonly secondCopy?:
    | {
        readonly host: HostName;
        readonly firstHost: HostName;
        /** Since when the first copy is shut down or saved on a host that still answers. */
        readonly stoppedAt?: string | undefined;
      }
    | undefined;
  /** The VM ran twice, and Trunkline ended the stale copy on this host. */
  readonly endedCopy?: { readonly host: HostName; readonly at: string } | undefined;
}

/** A stop that is not known to be planned. */
export interface VmStop {
  /**
   * `orderly`: the guest was shut down or saved, which counts as planned once its host has stayed up. `crash`: QEMU was
   * killed, or the guest panicked. `host`: the VM stopped with its host. `unknown`: libvirt has no reason, or the VM may
   * have stopped with its host.
   */
  readonly cause: "orderly" | "crash" | "host" | "unknown";
  /** The host on which the VM ran. */
  readonly host: HostName;
  /** When the controller noticed the stop. */
  readonly at: string;
}
