import { hostName } from "@trunkline/model";
import type { VmPlace } from "@trunkline/model";
import { expect, test } from "vitest";
import { initialState } from "../machine/machine.ts";
import type { ManagedEvent, TaskObserved } from "../machine/state.ts";
import { managedStep } from "./machine.ts";
import type { ManagedStep } from "./machine.ts";

const move = { vmName: "db", source: hostName("pve1"), target: hostName("pve2") };
const marked: ManagedEvent = { kind: "marked", mark: "m" };
const started: ManagedEvent = { kind: "task-started", task: "t" };
const on = (host: string, more: Partial<VmPlace> = {}): VmPlace =>
  Object.assign({ kind: "present", host: hostName(host), power: "running" } as const, more);
const observed = (task: TaskObserved["task"], place: VmPlace, quietMs = 0): ManagedEvent => ({
  kind: "task-observed",
  task,
  place,
  quietMs,
});

const after = (...events: readonly ManagedEvent[]): ManagedStep =>
  events.reduce<ManagedStep>(({ state }, event) => managedStep(move, state, event), {
    state: initialState("manager"),
    effects: [],
  });

test.each([
  ["ended", on("pve2"), 0, { phase: "completed" }],
  ["unknown", on("pve2"), 0, { phase: "completed" }],
  ["ended", on("pve1"), 0, { phase: "failed", runsOn: "source" }],
  ["ended", on("pve3"), 0, { phase: "failed", runsOn: "unknown" }],
  ["ended", on("pve2", { power: "shutoff" }), 30_000, { phase: "failed", runsOn: "nowhere" }],
  ["ended", { kind: "absent" }, 0, { phase: "failed", runsOn: "nowhere" }],
  ["ended", on("pve1", { lock: "migrate" }), 5_000, { phase: "copying" }],
  ["waiting", on("pve1"), 60_000, { phase: "copying" }],
  ["unknown", on("pve1", { lock: "migrate" }), 600_000, { phase: "reconciling", step: "unsettled" }],
  ["missing", on("pve1", { lock: "migrate" }), 600_000, { phase: "failed", runsOn: "source" }],
  ["ended", { kind: "unknown", why: "no quorum" }, 30_000, { phase: "reconciling", step: "unsettled" }],
] as const)("a task that is %s with the VM at %o for %i ms gives %o", (task, place, quietMs, state) => {
  expect(after(marked, started, observed(task, place, quietMs)).state).toMatchObject(state);
});

test("a restart searches the task instead of starting another", () => {
  expect(after(marked).effects).toEqual([{ kind: "start" }]);
  for (const event of [{ kind: "restarted" } as const, marked])
    expect(after(marked, event).effects).toEqual([{ kind: "observe", start: { mark: "m" } }]);
});

test("a cancellation reaches the task, also after a lost answer or a restart", () => {
  const cancel = { kind: "cancel", task: "t" };
  expect(after(marked, { kind: "cancel-requested" }, started).effects).toContainEqual(cancel);
  expect(after(marked, started, { kind: "cancel-requested" }, { kind: "restarted" }).effects).toContainEqual(cancel);
});
