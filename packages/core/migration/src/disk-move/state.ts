/** States, events and effects of a disk move. The journal stores states as JSON, so their names must not change. */
import type { MoveFailure } from "@trunkline/model";

export type DiskMoveState =
  | { readonly phase: "queued" }
  | DiskMoveUnderWay
  | { readonly phase: "completed"; readonly note: string | null }
  | { readonly phase: "failed"; readonly uses: DiskUse; readonly failure: MoveFailure }
  | { readonly phase: "cancelled" }
  | { readonly phase: "refused"; readonly failure: MoveFailure };

export type DiskMovePhase = DiskMoveState["phase"];
export type DiskUse = "old" | "new" | "unknown";

/**
 * `preparing`: the new image is created and the copy ordered. `switching`: the VM may use either image. `proving`: the
 * VM uses the new image, and its definitions are checked. `cleaning`: the VM does not use the new image. `unsettled`:
 * the host does not show which image the VM uses, or a person must decide.
 */
export interface DiskMoveUnderWay {
  readonly phase: "preparing" | "copying" | "switching" | "proving" | "cleaning" | "unsettled";
  /** `maybe`: the host did not confirm that it created the new image. `given`: a block device that existed before. */
  readonly volume: "maybe" | "ours" | "given";
  /**
   * Image with the newest data. `equal`: the guest is paused or off, so both have the same data. `either`: the VM was
   * switched without a pause.
   */
  readonly newest: "old" | "equal" | "either" | "new";
  /** The guest is to be paused for the switch. */
  readonly pauses: boolean;
  readonly isPausedByUs: boolean;
  readonly cancelRequested: boolean;
  /** Number of attempts to switch the disk, or to correct the stored definition. */
  readonly attempt: number;
  readonly failure: MoveFailure | null;
  readonly uses: DiskUse;
  readonly why: string | null;
  /** While `unsettled`: no copy runs, and a person must choose the image for the next start. */
  readonly needsPerson?: boolean;
  /** `due`: the copy is ended, and then begins again with synchronous writes. `used`: it has begun again. */
  readonly synchronousWrites?: "due" | "used";
  /** The effect `reopen` was ordered. */
  readonly wasReopened?: boolean;
}

export type ImageName = "old" | "new" | "other" | "none";

/** Answer of the host about the disk. The VM's present host answers if the VM has left its host. */
export type DiskObservation =
  | { readonly kind: "silent"; readonly why: string }
  /** No host has a VM with this disk. */
  | { readonly kind: "gone" }
  | {
      readonly kind: "present";
      readonly power: "running" | "paused" | "off";
      /** Image that the guest writes to. */
      readonly live: ImageName;
      /** Image that the next start uses. */
      readonly stored: ImageName;
      readonly copy: "none" | "running" | "ready";
      /** Only for the disk of a stopped VM: why no copy runs. */
      readonly whyNoCopy?: string | undefined;
      /** libvirt reports the old image, but QEMU uses the new one. */
      readonly isMisreported?: true;
      /** libvirt also lists the copy that has ended, and so refuses to save the VM. */
      readonly hasStaleCopy?: true | undefined;
    };

export type DiskMoveEvent =
  | { readonly kind: "start"; readonly volume: "new" | "given"; readonly pauses: boolean }
  | { readonly kind: "refused"; readonly failure: MoveFailure }
  | { readonly kind: "cancel-requested"; readonly failure?: MoveFailure }
  /** The guest writes so fast that the copy may never end. */
  | { readonly kind: "outrun" }
  | { readonly kind: "made" }
  | { readonly kind: "copy-started" }
  /** `isCertain`: the host reported the error, so the call had no effect. */
  | { readonly kind: "call-failed"; readonly failure: MoveFailure; readonly isCertain: boolean }
  /** `problem`: why the switch before this answer failed. */
  | { readonly kind: "sighted"; readonly sight: DiskObservation; readonly problem?: string }
  /** A call has ended, with or without an error. The host is asked again, because only its answer counts. */
  | { readonly kind: "tried" }
  | { readonly kind: "resumed" }
  | { readonly kind: "proved"; readonly sight: DiskObservation; readonly note: string | null }
  | { readonly kind: "cleaned" }
  | { readonly kind: "restarted" };

export type DiskMoveEffect =
  | { readonly kind: "make-volume" }
  | { readonly kind: "start-copy"; readonly synchronousWrites?: true }
  | { readonly kind: "look"; readonly afterMs: number }
  | { readonly kind: "end-copy" }
  /** Pauses the guest if `pauses` is set, and switches it to the new image. */
  | { readonly kind: "switch"; readonly pauses: boolean }
  | { readonly kind: "store-live" }
  /** Makes the stored definition name the new image, although libvirt reports that the guest uses the old one. */
  | { readonly kind: "store-new" }
  /** Saves the VM's memory, and restores it with the new image. */
  | { readonly kind: "reopen" }
  | { readonly kind: "resume" }
  /** Checks that everything names the new image, and records the old one as left behind. */
  | { readonly kind: "prove" }
  /** Removes the new image if nothing uses it. `removes: false` only records it as left behind. */
  | { readonly kind: "clean"; readonly removes: boolean };

export interface DiskMoveStepResult {
  readonly state: DiskMoveState;
  readonly effects: readonly DiskMoveEffect[];
}

export const isDiskMoveOver = ({ phase }: DiskMoveState): boolean =>
  phase === "completed" || phase === "failed" || phase === "cancelled" || phase === "refused";

/** True until the VM is switched to the new image. */
export const isDiskMoveCancellable = ({ phase }: DiskMoveState): boolean =>
  phase === "queued" || phase === "preparing" || phase === "copying";

/** True while the guest is paused for the switch, or may have been switched. A controller finishes this before it stops. */
export const isDiskMoveAtSwitch = (state: DiskMoveState): boolean =>
  "isPausedByUs" in state && (state.isPausedByUs || state.phase === "switching");

/** No copy runs, so this disk move does not use its storage pools. */
export const isDiskMoveInDoubt = (state: DiskMoveState): boolean =>
  state.phase === "unsettled" && state.needsPerson === true;
