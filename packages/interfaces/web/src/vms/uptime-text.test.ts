import { expect, it } from "vitest";
import { uptimeText } from "./uptime-text.ts";

it("uptimes have the precision that administrators need", () => {
  const minute = 60_000;
  expect([-5, 59_999, 12 * minute, 312 * minute, 48 * 60 * minute].map(uptimeText)).toEqual([
    "under 1 min",
    "under 1 min",
    "12 min",
    "5 h 12 min",
    "2 days",
  ]);
});
