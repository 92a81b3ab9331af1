import { expect, it } from "vitest";
import { snapshotOf } from "../snapshots.fixture.ts";
import { askHosts } from "./ask-hosts.ts";
import { factLimits } from "./limits.ts";

it("queries of several hosts pause after each answer for longer than it took, but not after the last one", async () => {
  let nowMs = 0;
  const pauses: number[] = [];
  const clock = {
    nowMs: () => nowMs,
    timestamp: () => "",
    deadline: () => new AbortController().signal,
    sleep: async (ms: number) => {
      pauses.push(ms);
      await Promise.resolve();
    },
  };
  const answersMs = [10, 5_000, 10];
  const ask = async (): Promise<void> => {
    nowMs += answersMs.shift() ?? 0;
    await Promise.resolve();
  };
  await askHosts(snapshotOf(3, 3).vms, { hostsAtOnce: 1, clock }, ask, new AbortController().signal);
  expect(pauses).toEqual([10 * factLimits.askRests, factLimits.askPauseMaxMs]);
});
