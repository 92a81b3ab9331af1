import { describe, expect, test } from "vitest";
import { systemClock } from "@trunkline/adapters";
import { Reconciler } from "./reconciler.ts";
import type { AfterStep } from "./reconciler.ts";

interface Watched {
  readonly loop: Reconciler<string>;
  readonly steps: string[];
  readonly failures: string[];
  mostAtOnce: number;
}

/** Each step of a key returns the next of its answers, and `rest` after the last one. */
function watched(answers: Record<string, (AfterStep | Error)[]>, during?: (key: string) => void): Watched {
  let atOnce = 0;
  const observed: Watched = {
    steps: [],
    failures: [],
    mostAtOnce: 0,
    loop: new Reconciler<string>({
      clock: systemClock,
      step: async (key) => {
        atOnce += 1;
        observed.mostAtOnce = Math.max(observed.mostAtOnce, atOnce);
        observed.steps.push(key);
        during?.(key);
        await Promise.resolve();
        atOnce -= 1;
        const answer = answers[key]?.shift() ?? "rest";
        if (answer instanceof Error) throw answer;
        return answer;
      },
      onFailure: (key, error) => {
        observed.failures.push(`${key}: ${String(error)}`);
        return "rest";
      },
    }),
  };
  return observed;
}

describe("a reconciler", () => {
  test("repeats the steps of a key until one has nothing to do", async () => {
    const { loop, steps } = watched({ h1: ["again", { waitMs: 1 }] });
    await loop.reconcile("h1");
    expect(steps).toEqual(["h1", "h1", "h1"]);
  });

  test("runs one step of a key at a time, and one further step for all changes during the first", async () => {
    const observed = watched({}, (key) => {
      if (observed.steps.length > 1) return;
      void observed.loop.reconcile(key);
      void observed.loop.reconcile(key);
    });
    await observed.loop.reconcile("h1");
    expect(observed.steps).toEqual(["h1", "h1"]);
    expect(observed.mostAtOnce).toBe(1);
  });

  test("runs the steps of different keys independently", async () => {
    const { loop, steps } = watched({ h1: [{ waitMs: 60_000 }] });
    const slow = loop.reconcile("h1");
    await loop.reconcile("h2");
    expect(steps).toEqual(["h1", "h2"]);
    await loop.stop();
    await slow;
  });

  test("reports a failed step, and runs another step when something changes", async () => {
    const { loop, steps, failures } = watched({ h1: [new Error("the store is full")] });
    await loop.reconcile("h1");
    expect(failures).toEqual(["h1: Error: the store is full"]);
    await loop.reconcile("h1");
    expect(steps).toHaveLength(2);
  });

  test("runs no steps after it was stopped", async () => {
    const { loop, steps } = watched({ h1: ["again"] });
    await loop.stop();
    await loop.reconcile("h1");
    expect(steps).toEqual([]);
  });
});
