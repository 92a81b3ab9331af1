import { expect, it } from "vitest";
import { hostName, moveId, vmId } from "@trunkline/model";
import type { ClusterEvent, LoggedEvent } from "@trunkline/model";
import { groupEvents } from "./event-groups.ts";

const remark = (move: string): ClusterEvent => ({ kind: "move-remark", move: moveId(move), vmName: "vm1", text: "" });
const added: ClusterEvent = { kind: "host", host: hostName("h1"), change: "added" };

it("the events of a migration are grouped under the newest one; other events are separate", () => {
  const events = [remark("m2"), added, remark("m1"), remark("m2"), added].map((event, at): LoggedEvent => ({
    sequence: 9 - at,
    at: "",
    event,
  }));
  const sequences = groupEvents(events).map(({ last, others }) => [last, ...others].map(({ sequence }) => sequence));
  expect(sequences).toEqual([[9, 6], [8], [7], [5]]);
});

it("changes of the VM during a migration belong to it, but not later changes, changes on other hosts, or crashes", () => {
  const vm = vmId("11111111-1111-4111-8111-111111111111");
  const [source, target] = [hostName("h1"), hostName("h2")];
  const vmChange = (change: "appeared" | "gone" | "power", host = target, power: "running" | "crashed" = "running") =>
    ({ kind: "vm", vm, vmName: "vm1", host, change, power }) as const;
  const move = { kind: "move", move: moveId("m1"), vm, vmName: "vm1", source, target, step: null, why: null } as const;
  const events = (
    [
      [300, vmChange("power")],
      [62, vmChange("gone", source)],
      [61, { kind: "move-reported", move: moveId("m1"), vmName: "vm1", outcome: "completed" }],
      [60, vmChange("power", target, "crashed")],
      [50, vmChange("power", hostName("h3"))],
      [40, vmChange("appeared")],
      [30, { ...move, phase: "queued" }],
    ] satisfies [number, ClusterEvent][]
  ).map(([second, event], index): LoggedEvent => ({
    sequence: 10 - index,
    at: new Date(second * 1_000).toISOString(),
    event,
  }));
  const sequences = groupEvents(events).map(({ last, others }) => [last, ...others].map(({ sequence }) => sequence));
  expect(sequences).toEqual([[10], [8, 9, 5, 4], [7], [6]]);
});

it("a completed migration is shown by the event that names its hosts, not by the report after it", () => {
  const [source, target] = [hostName("h1"), hostName("h2")];
  const move = { move: moveId("m1"), vmName: "vm1" };
  const vm = vmId("11111111-1111-4111-8111-111111111111");
  const events: readonly LoggedEvent[] = [
    { sequence: 3, at: "", event: { kind: "move-reported", ...move, outcome: "completed" } },
    {
      sequence: 2,
      at: "",
      event: { kind: "move", ...move, vm, source, target, phase: "completed", step: null, why: null },
    },
    { sequence: 1, at: "", event: { kind: "move-remark", ...move, text: "" } },
  ];
  expect(groupEvents(events).map(({ last, others }) => [last, ...others].map(({ sequence }) => sequence))).toEqual([
    [2, 3, 1],
  ]);
});

it("an evacuation and a batch are one line each, with the newest state", () => {
  const evacuation = { host: hostName("h1"), requestedBy: "ann", requestedAt: "t", vms: [] };
  const events = (["done", "running", "running"] as const).map((state, at): LoggedEvent => ({
    sequence: 3 - at,
    at: "",
    event: { kind: "evacuation", evacuation: { ...evacuation, state } },
  }));
  expect(groupEvents(events).map(({ last, others }) => [last.sequence, others.length])).toEqual([[3, 2]]);
});
