import { expect, it } from "vitest";
import { StallWatch } from "./stalled-copy.ts";

const secondMs = 1_000;

/** Samples the copy once per second. @returns the second in which it is cancelled. */
function cancelledAt(sentBytes: (second: number) => number): number | undefined {
  const watch = new StallWatch();
  for (let second = 0; second < 600; second += 1)
    if (watch.observe({ elapsedMs: second * secondMs, sentBytes: sentBytes(second) })) return second;
  return undefined;
}

it("cancels a copy after two minutes without progress", () => {
  expect(cancelledAt((second) => Math.min(second, 30))).toBe(151);
});

it("waits for a link that recovers in time, however often", () => {
  expect(cancelledAt((second) => Math.floor(second / 100))).toBeUndefined();
});

it("cancels a copy that never began", () => {
  expect(cancelledAt(() => 0)).toBe(121);
});
