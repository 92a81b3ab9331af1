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

it("a storage drain can be cancelled while the next controller is still starting", async () => {
  const killPoints = [{ kind: "record", number: 7 }, "cancellation"] as const;
  const { violations } = await taskRun(1858, { work: "storage drain", cancelsAfter: 8, killPoints });
  expect(violations).toEqual([]);
});

it("the cancellation of a storage drain that ends at the same moment is refused", async () => {
  const { violations, story } = await taskRun(355_194_878);
  expect(violations).toEqual([]);
  expect(story.join("\n")).toContain("the cancellation is refused");
});

it("finds a bulk task that continues because its cancellation was not stored", async () => {
  const { violations } = await taskRun(1, {
    work: "bulk power-off",
    cancelsAfter: 2,
    killPoints: ["cancellation"],
    forgets: true,
  });
  expect(violations.map(({ law }) => law)).toContain("after-cancel");
});

it("an update continues if the controller dies right after it has stored the return of the VMs", async () => {
  const { story } = await taskRun(1, { work: "update", killPoints: [] });
  const number = Number(/record (\d+): batch running/.exec(story.join("\n"))?.[1]);
  const { violations, hits } = await taskRun(1, { work: "update", killPoints: [{ kind: "record", number }] });
  expect([hits, violations]).toEqual([["record batch running"], []]);
});
