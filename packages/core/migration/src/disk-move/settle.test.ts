import { expect, it } from "vitest";
import { settleDisk } from "./settle.ts";
import type { DiskMoveUnderWay, DiskObservation } from "./state.ts";

type Present = Extract<DiskObservation, { readonly kind: "present" }>;
type Row = readonly [
  Present["power"],
  Present["live"],
  Present["stored"],
  Present["copy"],
  DiskMoveUnderWay["newest"],
  string,
];

const rows: readonly Row[] = [
  ["running", "old", "old", "running", "old", "copying"],
  ["paused", "old", "old", "ready", "equal", "copying"],
  ["running", "old", "old", "none", "old", "stayed"],
  ["paused", "old", "old", "none", "equal", "stayed"],
  ["running", "old", "old", "none", "equal", "stayed, keeps the new image"],
  ["running", "old", "old", "none", "either", "changed"],
  ["running", "old", "old", "none", "new", "changed"],
  ["running", "new", "new", "none", "equal", "moved"],
  ["running", "new", "none", "none", "new", "moved"],
  ["paused", "new", "old", "none", "equal", "store-live"],
  ["running", "new", "new", "none", "old", "changed"],
  ["running", "other", "other", "none", "new", "changed"],
  ["running", "old", "new", "none", "equal", "store-old"],
  ["off", "none", "old", "running", "old", "copying"],
  ["off", "none", "old", "ready", "equal", "copying"],
  ["off", "none", "new", "ready", "equal", "moved"],
  ["off", "none", "new", "running", "old", "changed"],
  ["off", "none", "new", "none", "equal", "moved"],
  ["off", "none", "new", "none", "old", "changed"],
  ["off", "none", "old", "none", "old", "stayed"],
  ["off", "none", "old", "none", "equal", "stayed, keeps the new image"],
  ["off", "none", "old", "none", "either", "doubt"],
  ["off", "none", "old", "none", "new", "doubt"],
  ["off", "none", "none", "none", "old", "changed"],
];

it.each(rows)(
  "%s VM, uses the %s image, next start uses the %s one, copy: %s, newest data: %s → %s",
  (power, live, stored, copy, newest, expected) => {
    const verdict = settleDisk({ kind: "present", power, live, stored, copy }, { newest });
    const isKept = verdict.kind === "stayed" && !verdict.mayRemove;
    expect(`${verdict.kind}${isKept ? ", keeps the new image" : ""}`).toBe(expected);
  },
);

it("waits for a silent host, and gives up if the VM is gone", () => {
  expect(settleDisk({ kind: "silent", why: "no route" }, { newest: "new" })).toEqual({ kind: "wait", why: "no route" });
  expect(settleDisk({ kind: "gone" }, { newest: "old" }).kind).toBe("changed");
});

it.each([
  ["paused", "equal", "equal"],
  ["running", "equal", "new"],
  ["paused", "new", "new"],
  ["running", "either", "new"],
] as const)(
  "a %s VM whose switch libvirt has missed waits for a person; newest data: %s → %s",
  (power, newest, after) => {
    const observation = {
      kind: "present",
      power,
      live: "old",
      stored: "old",
      copy: "none",
      isMisreported: true,
    } as const;
    expect(settleDisk(observation, { newest })).toMatchObject({ kind: "misreported", newest: after });
  },
);

it("does not advise to save a VM whose copy libvirt still lists", () => {
  const observation = { kind: "present", power: "paused", live: "old", stored: "old", copy: "none" } as const;
  const verdict = settleDisk({ ...observation, isMisreported: true, hasStaleCopy: true }, { newest: "equal" });
  expect(verdict).toMatchObject({ newest: "new", why: expect.stringContaining("choose the new image") as string });
});
