import { expect, it } from "vitest";
import { domainState, lifecycleDetail, shutoffReason } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import { reasonOf } from "./domain-state.ts";
import { StopReasons } from "./stop-reasons.ts";

const vm = vmId("00000000-0000-4000-8000-000000000001");
const { resumed, shutdown, started, stopped } = lifecycleDetail;
const signal = ["shutdown", shutdown.host] as const;
const arrival = ["started", started.migrated] as const;

// Sequences of libvirt 9.0.
it.each([
  ["a guest that turns itself off", [["shutdown", shutdown.guest]], stopped.shutdown, "shutdown"],
  ["SIGTERM", [signal], stopped.shutdown, "crashed"],
  ["SIGKILL", [], stopped.failed, "crashed"],
  ["virsh destroy", [signal], stopped.destroyed, "destroyed"],
  ["virsh managedsave", [], stopped.saved, "saved"],
  ["a migration to another host", [], stopped.migrated, "migrated-away"],
  ["a failed incoming migration", [arrival], stopped.failed, "failed"],
  ["SIGKILL after an incoming migration", [arrival, ["resumed", resumed.migrated]], stopped.failed, "crashed"],
] as const)("reports the reason of a stop by %s", (_cause, earlier, detail, reason) => {
  const stops = new StopReasons();
  for (const [event, earlierDetail] of earlier) stops.record(vm, event, earlierDetail);
  expect(stops.take(vm, detail)).toBe(reason);
});

it("a signal does not affect the next stop of the VM", () => {
  const stops = new StopReasons();
  stops.record(vm, ...signal);
  stops.take(vm, stopped.destroyed);
  expect(stops.take(vm, stopped.shutdown)).toBe("shutdown");
});

it("only libvirt's unknown reason of a stopped VM becomes other", () => {
  const lost = Object.entries(shutoffReason).filter(([, reason]) => reasonOf(domainState.shutoff, reason) === "other");
  expect(lost.map(([name]) => name)).toEqual(["unknown"]);
});
