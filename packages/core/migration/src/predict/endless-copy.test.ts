import { expect, it } from "vitest";
import { EndlessWatch } from "./endless-copy.ts";

const minuteMs = 60_000;

it.each([
  ["it has sent its memory eleven times in six minutes", 6, 1_100, 100, true],
  ["it has just begun: its guest may still be throttled", 4, 1_100, 100, false],
  ["it is large and slow", 600, 900, 100, false],
  ["its first round has not ended", 600, 900, undefined, false],
] as const)("a copy: %s", (_, minutes, memorySentBytes, firstRoundBytes, expected) => {
  expect(new EndlessWatch().observe({ elapsedMs: minutes * minuteMs, memorySentBytes }, firstRoundBytes)).toBe(
    expected,
  );
});

it("a copy is not endless while its throttle rises", () => {
  const watch = new EndlessWatch();
  const after = (memorySentBytes: number, throttle: number): boolean =>
    watch.observe({ elapsedMs: 60 * minuteMs, memorySentBytes, throttle }, 100);
  expect([after(900, 90), after(1_500, 99), after(2_400, 99), after(2_600, 99)]).toEqual([false, false, false, true]);
});
