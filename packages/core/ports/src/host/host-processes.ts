/** Reads which programs run on one host, independently of libvirt's daemon. */
import type { Known } from "@trunkline/migration";
import type { HostProcess, HostSockets, VmId } from "@trunkline/model";

/** Everything that shows whether other machines depend on a host. */
export interface ServiceFacts {
  /** Processes in the host's network namespace, including kernel threads and containers. */
  readonly processes: readonly HostProcess[];
  readonly sockets: Known<HostSockets>;
  readonly nfsExports: Known<readonly string[]>;
  readonly glusterVolumes: Known<readonly string[]>;
  /** Enabled iSCSI, Fibre Channel and NVMe targets of the kernel. */
  readonly targets: readonly string[];
  readonly isForwarding: boolean;
  readonly addresses: Known<readonly string[]>;
  readonly bootId: string | undefined;
  readonly networkNamespace: string | undefined;
}

export interface HostProcesses {
  /** Returns the ID of the QEMU process that runs a VM; undefined if there is none. */
  qemuPid(vm: VmId, signal: AbortSignal): Promise<Known<number | undefined>>;
  /** Returns the start of each VM's process by the VM's name: ISO 8601 in UTC, in whole seconds. */
  vmStartTimes(signal: AbortSignal): Promise<Known<ReadonlyMap<string, string>>>;
  /** Returns a text for each active VM, by its name, that changes whenever its live definition does. */
  vmRevisions(signal: AbortSignal): Promise<Known<ReadonlyMap<string, string>>>;
  /** Returns libvirt's word for the end of the VM's last process, such as `shutdown`. Null if its log shows no end. */
  lastVmEnd(vmName: string, signal: AbortSignal): Promise<Known<string | null>>;
  /** Unknown if the list of processes may be incomplete. */
  services(signal: AbortSignal): Promise<Known<ServiceFacts>>;
}
