import { expect, onTestFinished, test, vi } from "vitest";
import { drawCases, firstSeed } from "./timed-cases.fixture.ts";

test.each([
  ["continues with the next seed until the time is over", 50, ["0a", "0b", "1a", "1b", "2a"]],
  ["draws the minimum although the time is over", 0, ["0a", "0b", "1a"]],
])("%s", (_, withinMs, expected) => {
  const drawn: string[] = [];
  const clock = vi.spyOn(performance, "now").mockImplementation(() => drawn.length * 10);
  onTestFinished(() => clock.mockRestore());
  for (const one of drawCases((seed) => [`${seed - firstSeed}a`, `${seed - firstSeed}b`], withinMs, 3)) drawn.push(one);
  expect(drawn).toEqual(expected);
});
