import { expect, test } from "vitest";
import type { MoveState } from "@trunkline/migration";
import { phasesOf } from "./phases.ts";
import type { Transition } from "./phases.ts";

const startMs = Date.parse("2026-01-01T00:00:00Z");
const driver = "client";
const preparing: MoveState = { phase: "preparing", driver, step: "begin", cancelRequested: false };
const copying: MoveState = { phase: "copying", driver, cancelRequested: false };
const completed: MoveState = { phase: "completed", alarm: null, note: null };

const journal = (...entries: readonly (readonly [number, MoveState])[]): readonly Transition[] =>
  entries.map(([afterMs, state], sequence) => ({
    sequence,
    at: new Date(startMs + afterMs).toISOString(),
    event: null,
    state,
  }));

test("a running migration has completed, current and pending phases", () => {
  const transitions = journal([0, { phase: "queued", driver }], [2_000, preparing], [2_500, copying]);
  expect(phasesOf(transitions, startMs + 6_500)).toEqual([
    { title: "Queued", is: "done", ms: 2_000 },
    { title: "Prepare", is: "done", ms: 500 },
    { title: "Copy", is: "now", ms: 4_000 },
    { title: "Switch over", is: "to-come", ms: null },
    { title: "Verify", is: "to-come", ms: null },
  ]);
});

test("a phase before the current one that was never entered is skipped", () => {
  const transitions = journal([0, { phase: "queued", driver }], [100, copying]);
  expect(phasesOf(transitions, startMs + 200).map(({ is }) => is)).toEqual([
    "done",
    "skipped",
    "now",
    "to-come",
    "to-come",
  ]);
});

test("a cancelled migration stops in its last phase, whose time does not increase", () => {
  const transitions = journal([0, { phase: "queued", driver }], [100, copying], [900, { phase: "cancelled" }]);
  const steps = phasesOf(transitions, startMs + 1e9);
  expect(steps.map(({ is }) => is)).toEqual(["done", "skipped", "broke", "to-come", "to-come"]);
  expect(steps[2]?.ms).toBe(800);
});

test("a recovered migration has an additional phase, and a completed one has no failed phase", () => {
  const reconciling: MoveState = {
    phase: "reconciling",
    cause: { kind: "restart", phase: "copying" },
    step: "ask",
    attempt: 0,
    watched: 0,
    mayRunOnTarget: false,
    ranOnTarget: false,
    transferIsOurs: true,
    why: "",
    alarm: null,
  };
  const steps = phasesOf(journal([0, copying], [5, reconciling], [25, completed]), startMs);
  expect(steps.at(-1)).toEqual({ title: "Recover", is: "done", ms: 20 });
  expect(phasesOf([], startMs)).toEqual([]);
});
