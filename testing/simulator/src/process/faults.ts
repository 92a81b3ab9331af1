/** Points at which tests inject faults: each call before and after its effect, and each event. */
import type { VmId } from "@trunkline/model";
import type { HypervisorEvent } from "@trunkline/ports";

export type CallName =
  | "list"
  | "survey"
  | "domainState"
  | "describe"
  | "facts"
  | "offers"
  | "compare-cpu"
  | "progress"
  | "last-transfer"
  | "tune"
  | "measure-dirt"
  | "watch"
  | "announce"
  | "abort"
  | "pause-post-copy"
  | "resume"
  | "destroy"
  | "begin"
  | "prepare"
  | "perform"
  | "perform-peer-to-peer"
  | "permit"
  | "start-post-copy"
  | "finish"
  | "confirm"
  | "finish-cancelled"
  | "confirm-cancelled"
  | "autostart"
  | "define"
  | "undefine"
  | "start-vm"
  | "shut-down-vm"
  | "reboot-vm"
  | "reset-vm"
  | "power-off-vm"
  | "open-console"
  | "move-definition"
  | "start-disk-copy"
  | "disk-places"
  | "limit-disk-copy"
  | "cancel-disk-copy"
  | "switch-disk"
  | "store-disk"
  | "suspend"
  | "create-volume"
  | "remove-volume"
  | "copy-image"
  | `manager-${"read" | "locate" | "mark" | "start" | "find" | "follow" | "cancel"}`
  | "list-descriptions"
  | "forget-snapshot"
  | "restore-snapshot"
  | "restore-checkpoint"
  | "power-read"
  | "power-off"
  | "power-on"
  | "software"
  | "install"
  | "reboot-host";

export interface Call {
  readonly process: string;
  readonly name: CallName;
  readonly host: string;
  readonly vm: VmId | undefined;
  /** `before`: the call reaches the host. `after`: the host has executed it, but not answered yet. */
  readonly when: "before" | "after";
}

/** `lose` drops the request (before) or the answer (after). The caller then waits until its deadline. `repeat` delivers it twice. */
export type CallFault = "lose" | "repeat" | { readonly refuse: string } | { readonly delayMs: number };

export interface FaultHooks {
  /** Delays a call about the marks of controllers. */
  markDelayMs?: (() => number) | undefined;
  /** The hook may also cause other faults, for example kill the process or a daemon. */
  onCall?: (call: Call) => CallFault | undefined;
  onEvent?: (report: {
    readonly process: string;
    readonly host: string;
    readonly event: HypervisorEvent;
  }) => "lose" | { readonly delayMs: number } | undefined;
}
