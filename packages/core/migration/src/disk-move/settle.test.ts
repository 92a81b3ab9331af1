import { expect, it } from "vitest";
import { stepDiskMove } from "./machine.ts";
import { settleDisk } from "./settle.ts";
import type { DiskMoveEvent, DiskMoveState, DiskMoveUnderWay, DiskObservation } from "./state.ts";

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

/** Plays a disk move from the moment at which libvirt has missed the switch of its paused guest. */
function repair(stored: Present["stored"], trouble?: "stale copy" | "store-new" | "reopen"): readonly string[] {
  let sight: Present = { kind: "present", power: "paused", live: "old", stored, copy: "none", isMisreported: true };
  if (trouble === "stale copy") sight = { ...sight, hasStaleCopy: true };
  const begun = stepDiskMove({ phase: "queued" }, { kind: "start", volume: "given", pauses: true }).state;
  let state = { ...begun, phase: "switching", newest: "equal", isPausedByUs: true, attempt: 1 } as DiskMoveState;
  let event: DiskMoveEvent = { kind: "sighted", sight };
  const done = new Set<string>();
  for (let turn = 0; turn < 100 && state.phase !== "completed" && state.phase !== "unsettled"; turn += 1) {
    const taken = stepDiskMove(state, event);
    const kind = taken.effects[0]?.kind ?? "look";
    state = taken.state;
    if (kind !== "look") done.add(kind);
    if (kind === "store-new" && trouble !== kind) sight = { ...sight, stored: "new" };
    if (kind === "reopen" && trouble !== kind)
      sight = { kind: "present", power: "paused", live: "new", stored: "new", copy: "none" };
    if (kind === "resume") sight = { ...sight, power: "running" };
    event = kind === "prove" ? { kind: "proved", sight, note: null } : { kind: "sighted", sight };
  }
  return [...done, state.phase];
}

it.each([
  ["old", undefined, ["store-new", "reopen", "resume", "prove", "completed"]],
  ["old", "stale copy", ["store-new", "resume", "unsettled"]],
  ["old", "reopen", ["store-new", "reopen", "resume", "unsettled"]],
  ["old", "store-new", ["store-new", "unsettled"]],
  ["none", undefined, ["resume", "unsettled"]],
  ["other", undefined, ["unsettled"]],
] as const)("after a missed switch with the stored image %s and the trouble %s: %j", (stored, trouble, steps) => {
  expect(repair(stored, trouble)).toEqual(steps);
});
