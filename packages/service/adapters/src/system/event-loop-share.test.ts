import { setImmediate as turn } from "node:timers/promises";
import { expect, it } from "vitest";
import { EventLoopShare } from "./event-loop-share.ts";

it("starts a limited number of tasks per turn of the event loop, in order", async () => {
  const share = new EventLoopShare(2);
  const started: number[] = [];
  const begin = async (index: number): Promise<void> => {
    await share.begin();
    started.push(index);
  };
  const all = Promise.all([0, 1, 2, 3, 4].map(begin));
  const counts: number[] = [];
  while (started.length < 5) {
    await turn();
    counts.push(started.length);
  }
  await all;
  expect(started).toEqual([0, 1, 2, 3, 4]);
  expect(counts).toEqual([4, 5]);
  await turn();
  await begin(5);
  expect(started).toHaveLength(6);
});
