import type { HostName } from "./ids.ts";

export interface FirstPlace {
  readonly best: HostName | null;
  /** Possible hosts for the VM, best first. The load ratios include the VM and can exceed 1. */
  readonly hosts: readonly { readonly host: HostName; readonly memoryRatio: number; readonly cpuRatio: number }[];
  readonly closed: readonly { readonly host: HostName; readonly why: string }[];
}
