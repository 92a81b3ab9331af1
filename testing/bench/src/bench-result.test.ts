import { expect, it } from "vitest";
import { atLeast, atMost, exitCodeOf, slowExitCode } from "./bench-result.ts";

it("distinguishes exceeded speed limits from wrong results", () => {
  const [slow, wrong] = [atMost("duration", 2, "s", 1), atMost("events lost", 1, "", 0)];
  expect(exitCodeOf([atLeast("rate", 2, "", 1)])).toBe(0);
  expect(exitCodeOf([slow])).toBe(slowExitCode);
  expect(exitCodeOf([slow, wrong])).toBe(1);
  expect(exitCodeOf([atMost("events lost", Number.NaN, "", 0)])).toBe(1);
});
