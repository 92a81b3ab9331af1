import { expect, it } from "vitest";
import { taskRun } from "./task-run.ts";
import { workNames } from "./task-scenario.ts";

const uncancellable = new Set(["wake-up", "failover", "lease setup"]);
const timeoutMs = 120_000;

it.each(workNames.filter((name) => !uncancellable.has(name)))(
  "a cancelled %s begins no new work if the controller dies right after the cancellation",
  async (work) => {
    const { violations, hits, outcomes } = await taskRun(1, { work, cancelsAfter: 3, killPoints: ["cancellation"] });
    expect(violations).toEqual([]);
    expect(hits).toEqual(["cancellation"]);
    expect(Object.keys(outcomes)).toEqual([expect.stringMatching(/ (cancelled|failed)$/)]);
  },
  timeoutMs,
);

it("finds a bulk task that continues because its cancellation was not stored", async () => {
  const { violations } = await taskRun(1, {
    work: "bulk power-off",
    cancelsAfter: 2,
    killPoints: ["cancellation"],
    forgets: true,
  });
  expect(violations.map(({ law }) => law)).toContain("after-cancel");
});
