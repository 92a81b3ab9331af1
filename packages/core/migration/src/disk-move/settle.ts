/**
 * The recovery table of disk moves: which image a VM uses, from the answer of its host and the journal. The files alone
 * do not show which one is newer.
 */
import type { DiskMoveUnderWay, DiskObservation } from "./state.ts";

export type DiskVerdict =
  | { readonly kind: "wait"; readonly why: string }
  | { readonly kind: "copying"; readonly isReady: boolean }
  /** `mayRemove`: no guest has ever used the new image. */
  | { readonly kind: "stayed"; readonly mayRemove: boolean; readonly why: string }
  | { readonly kind: "moved" }
  /** The guest uses the new image, but the next start would use another one. */
  | { readonly kind: "store-live" }
  /** A stopped VM was started from the old image at the switch, and its next start would use the outdated copy. */
  | { readonly kind: "store-old" }
  /** A start from either image could lose data, so a person must choose. */
  | { readonly kind: "doubt"; readonly why: string }
  /**
   * libvirt would start, migrate and copy the VM with the old image, which the guest no longer writes to. `remedy` is
   * the next step, and `why` tells a person what to do if that step is impossible.
   */
  | {
      readonly kind: "misreported";
      readonly remedy: "store-new" | "reopen" | undefined;
      /** The next start would use the new image, or there is no next start. */
      readonly mayRun: boolean;
      readonly why: string;
    }
  /** The disk was changed outside this disk move, so neither image is removed. */
  | { readonly kind: "changed"; readonly uses: "old" | "new" | "unknown"; readonly why: string };

export function settleDisk(observation: DiskObservation, { newest }: Pick<DiskMoveUnderWay, "newest">): DiskVerdict {
  if (observation.kind === "silent") return { kind: "wait", why: observation.why };
  if (observation.kind === "gone") return { kind: "changed", uses: "unknown", why: "no host has a VM with this disk" };
  const { power, live, stored, copy, whyNoCopy } = observation;
  if (power === "off") return settleOff(observation, newest);
  if (observation.isMisreported === true) return misreported(observation);
  if (live === "old" && newest === "new") return rolledBack;
  if (copy !== "none" && live === "old") return { kind: "copying", isReady: copy === "ready" };
  switch (live) {
    case "new":
      if (newest === "old")
        return { kind: "changed", uses: "new", why: "somebody else switched the VM to the new image" };
      return stored === "new" || stored === "none" ? { kind: "moved" } : { kind: "store-live" };
    case "old":
      if (newest === "either") return rolledBack;
      if (newest === "equal" && stored === "new") return { kind: "store-old" };
      // A guest that is still paused has used neither image since the pause.
      return stayed(newest === "old" || power === "paused", whyNoCopy ?? "the copy ended early");
    case "other":
    case "none":
      return {
        kind: "changed",
        uses: "unknown",
        why: "the VM uses another image, because somebody else changed the disk",
      };
  }
}

/** A loss of power can undo a switch that the controller has not seen, even after the guest has used the new image. */
const stayed = (mayRemove: boolean, why: string): DiskVerdict => ({
  kind: "stayed",
  mayRemove,
  why: mayRemove ? why : `${why}. If the VM ran and its host then lost power, the new image may have newer data`,
});

const missedSwitch = "QEMU uses the new image, but libvirt has missed the switch and reports the old one";

/** libvirt learns of the new image only with a new QEMU process. Saving a VM without a definition would remove it. */
function misreported({ stored, hasStaleCopy }: Extract<DiskObservation, { kind: "present" }>): DiskVerdict {
  const mayRun = stored === "new" || stored === "none";
  const canSave = stored === "new" && hasStaleCopy !== true;
  const advice =
    stored === "new"
      ? "Shut it down and start it again"
      : "Shut it down, give its definition the new image, and start it";
  return {
    kind: "misreported",
    remedy: stored === "old" ? "store-new" : canSave ? "reopen" : undefined,
    mayRun,
    why: `${missedSwitch}, which is outdated. Do not migrate or save the VM. ${advice}`,
  };
}

const rolledBack: DiskVerdict = {
  kind: "changed",
  uses: "old",
  why: "the VM started again from the old image, and the new one may have newer data",
};

function settleOff(
  { stored, copy, whyNoCopy = "the VM was powered off" }: Extract<DiskObservation, { kind: "present" }>,
  newest: DiskMoveUnderWay["newest"],
): DiskVerdict {
  const isComplete = newest !== "old";
  if (stored === "new" && isComplete) return { kind: "moved" };
  if (stored !== "old")
    return { kind: "changed", uses: "unknown", why: "the VM is off, and somebody else changed its stored definition" };
  if (newest === "old" || newest === "equal")
    return copy === "none" ? stayed(newest === "old", whyNoCopy) : { kind: "copying", isReady: copy === "ready" };
  return {
    kind: "doubt",
    why: "the VM is off, and its definition contains the old image, but the new one may have newer data",
  };
}
