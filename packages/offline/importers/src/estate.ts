import type { PowerState } from "@trunkline/model";

export interface Estate {
  readonly system: "vSphere" | "Proxmox VE" | "OpenStack";
  readonly hosts: readonly EstateHost[];
  readonly vms: readonly EstateVm[];
}

export interface EstateHost {
  readonly name: string;
  /** Unique in the estate. VMs move only between hosts of the same cluster. */
  readonly cluster: string;
  /** The host is in no cluster, so `cluster` is its own name. */
  readonly isSingleHost?: true;
  readonly threads: number;
  readonly memoryMiB: number;
  readonly isInMaintenance: boolean;
}

export interface EstateVm {
  /** Unique in the estate. The UUID if the list has it. */
  readonly key: string;
  /** The ID to which rules of the system refer, such as `100` or `vm-12`. */
  readonly id: string;
  readonly name: string;
  readonly cluster: string;
  /** Empty: unknown, or the VM has no host while it is off. */
  readonly host: string;
  readonly power: PowerState;
  readonly vcpus: number;
  readonly memoryMiB: number;
  readonly memoryInUseMiB: number | null;
  readonly cpuUsedRatio: number | null;
  readonly networks: readonly EstateNetwork[];
  readonly tags: readonly string[];
  readonly rules?: readonly ClusterRule[];
}

/** A vSphere rule that includes the VM. */
export interface ClusterRule {
  readonly name: string;
  readonly kind: string;
}

export interface EstateNetwork {
  readonly name: string;
  /** A number, ranges such as `10-19,30`, or `all`. 0: without a tag. Empty: unknown. */
  readonly vlan: string;
}

export const holdsMemory = ({ power }: { readonly power: PowerState }): boolean =>
  power === "running" || power === "paused";
