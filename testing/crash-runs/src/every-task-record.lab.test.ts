/** Kills the controller at every record of every kind of task, with and without a cancellation. Takes minutes. */
import { describe, expect, it } from "vitest";
import { taskRun } from "./task-run.ts";
import type { TaskPlan } from "./task-run.ts";
import { workNames } from "./task-scenario.ts";

const timeoutMs = 900_000;

async function recordsOf(plan: TaskPlan): Promise<readonly number[]> {
  const { violations, seen } = await taskRun(1, plan);
  expect(violations).toEqual([]);
  expect(seen["record"]).toBeGreaterThan(1);
  return Array.from({ length: seen["record"] ?? 0 }, (_, at) => at + 1);
}

async function violationsOf(plans: readonly TaskPlan[]): Promise<readonly unknown[]> {
  const found: unknown[] = [];
  for (const plan of plans)
    found.push(...(await taskRun(1, plan)).violations.map((violation) => ({ plan, ...violation })));
  return found;
}

describe.each(workNames)("%s", (work) => {
  it.each([undefined, 3])(
    "survives a kill at every record; cancelled after record %s",
    async (cancelsAfter) => {
      const records = await recordsOf({ work, cancelsAfter, killPoints: [] });
      const plans = records.map((number): TaskPlan => ({
        work,
        cancelsAfter,
        killPoints: [{ kind: "record", number }],
      }));
      expect(await violationsOf(plans)).toEqual([]);
    },
    timeoutMs,
  );

  it(
    "survives a kill right after a cancellation at every record",
    async () => {
      const records = await recordsOf({ work, killPoints: [] });
      const plans = records.map((cancelsAfter): TaskPlan => ({ work, cancelsAfter, killPoints: ["cancellation"] }));
      expect(await violationsOf(plans)).toEqual([]);
    },
    timeoutMs,
  );
});
