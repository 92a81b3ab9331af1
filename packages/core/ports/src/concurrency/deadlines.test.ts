import type { Clock } from "../clock.ts";
import { expect, test } from "vitest";
import { Deadlines } from "./deadlines.ts";

test("calls that begin at almost the same time share a timer, and cancelled calls get no timeout", () => {
  let nowMs = 0;
  const made: { readonly ms: number; readonly controller: AbortController }[] = [];
  const clock: Pick<Clock, "nowMs" | "deadline"> = {
    nowMs: () => nowMs,
    deadline: (ms) => {
      const controller = new AbortController();
      made.push({ ms, controller });
      return controller.signal;
    },
  };
  const deadlines = new Deadlines(
    { ...clock, timestamp: () => "", sleep: async () => {} },
    { afterMs: 50, momentMs: 10 },
  );
  const timedOut: string[] = [];
  const add = (name: string): (() => void) => deadlines.add(() => timedOut.push(name));
  add("first");
  nowMs = 10;
  add("second");
  const cancel = add("third");
  nowMs = 11;
  add("fourth");
  cancel();
  expect(made.map(({ ms }) => ms)).toEqual([60, 60]);
  made[0]?.controller.abort();
  expect(timedOut).toEqual(["first", "second"]);
  made[1]?.controller.abort();
  expect(timedOut).toEqual(["first", "second", "fourth"]);
});
