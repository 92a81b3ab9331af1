/** Decides what each reason of a pause means. Pure. */
import type { PowerReason, VmSummary } from "../records/vm.ts";

type PauseKind =
  /** A person or the guest has asked for it. */
  | "requested"
  /** A job of libvirt ends it. */
  | "passing"
  /** The copy waits for its memory, or has handed it over. A resume could make the VM run twice. */
  | "in-transit"
  | "disk-error"
  /** The guest stays paused until a person acts. */
  | "fault";

const kinds: Readonly<Record<PowerReason, PauseKind | undefined>> = {
  user: "requested",
  sleeping: "requested",
  job: "passing",
  stopping: "passing",
  migration: "in-transit",
  "starting-up": "in-transit",
  postcopy: "in-transit",
  "postcopy-failed": "in-transit",
  "io-error": "disk-error",
  watchdog: "fault",
  panicked: "fault",
  "api-error": "fault",
  // QEMU has stopped the guest without libvirt, for example after an internal error of KVM.
  other: "fault",
  // A paused VM never has the following reasons.
  booted: undefined,
  migrated: undefined,
  unpaused: undefined,
  "migration-canceled": undefined,
  shutdown: undefined,
  destroyed: undefined,
  crashed: undefined,
  saved: undefined,
  failed: undefined,
  "migrated-away": undefined,
};

/** Undefined: the VM is not paused. */
export const pauseKindOf = ({ power, reason }: Pick<VmSummary, "power" | "reason">): PauseKind | undefined =>
  power === "paused" ? kinds[reason] : undefined;

const causes: Partial<Record<PowerReason, string>> = {
  "io-error": "after a disk error",
  watchdog: "by its watchdog",
  panicked: "after a panic",
  "api-error": "after a failed call of libvirt",
  job: "by a job of libvirt",
};

/** For example "paused by its watchdog". */
export const pausedText = (reason: PowerReason): string =>
  causes[reason] === undefined ? "paused" : `paused ${causes[reason]}`;
