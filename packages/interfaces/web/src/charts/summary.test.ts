import { expect, test } from "vitest";
import { summaryOf } from "./summary.ts";

test("the summary ignores unknown values, and is a dash if all are unknown", () => {
  expect(summaryOf([1, null, 3, null], String)).toBe("3 (average 2, maximum 3)");
  expect(summaryOf([null], String)).toBe("–");
});
