import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, it } from "vitest";
import { systemClock } from "./system-clock.ts";

it("a combined deadline fires even after garbage collection", async () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const either = AbortSignal.any([new AbortController().signal, systemClock.deadline(50)]);
  const fired = new Promise<string>((resolve) => {
    either.addEventListener("abort", () => {
      resolve((either.reason as Error).name);
    });
  });
  // A weak reference keeps its target until the current task ends, so only a later collection can lose the deadline.
  const keepsProcessAlive = setInterval(collect, 5);
  expect(await fired).toBe("TimeoutError");
  clearInterval(keepsProcessAlive);
});

it("a sleep ends with the reason of its signal, even if the signal was aborted before", async () => {
  const [early, late] = [new AbortController(), new AbortController()];
  const reason = new Error("something happened");
  early.abort(reason);
  const sleeps = [early, late].map(async ({ signal }) => await systemClock.sleep(1_000_000, signal));
  late.abort(reason);
  const ends = await Promise.allSettled(sleeps);
  expect(ends.map((end) => end.status === "rejected" && end.reason === reason)).toEqual([true, true]);
  await systemClock.sleep(1, new AbortController().signal);
});
