import { expect, test } from "vitest";
import { periodOf } from "./time-range.ts";

test("last night lasts from the evening to the morning, or until now", () => {
  const evening = new Date(2026, 11, 22, 18);
  expect(periodOf("night", new Date(2026, 11, 23, 9, 30))).toEqual({
    since: evening,
    until: new Date(2026, 11, 23, 8),
  });
  expect(periodOf("night", new Date(2026, 11, 23, 2))).toEqual({ since: evening, until: undefined });
});

test("yesterday is a calendar day, also on the first day of a month", () => {
  expect(periodOf("yesterday", new Date(2027, 0, 1, 12))).toEqual({
    since: new Date(2026, 11, 31),
    until: new Date(2027, 0, 1),
  });
});
