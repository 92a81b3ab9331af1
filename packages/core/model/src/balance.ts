import type { HostName, VmId } from "./ids.ts";
import type { Pressure } from "./records/balance.ts";

export interface VmTargets {
  readonly vm: VmId;
  readonly name: string;
  readonly host: HostName;
  readonly here: Pressure;
  readonly why: readonly string[];
  /** Possible targets, best first. Unsuitable hosts are last. */
  readonly targets: readonly VmTarget[];
}

export interface VmTarget {
  readonly host: HostName;
  /**
   * Change of all VMs' scores and of rule compliance. Negative: the current host is better. null: the VM cannot run
   * there.
   */
  readonly gain: number | null;
  readonly after: Pressure | null;
  readonly obstacle: string | null;
}

export interface FirstPlace {
  readonly best: HostName | null;
  /** Possible hosts for the VM, best first. The load ratios include the VM and can exceed 1. */
  readonly hosts: readonly { readonly host: HostName; readonly memoryRatio: number; readonly cpuRatio: number }[];
  readonly closed: readonly { readonly host: HostName; readonly why: string }[];
}
