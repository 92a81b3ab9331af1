import { expect, it } from "vitest";
import { isSuccess } from "./migrate.ts";

it("a completed migration is no success if the VM is cut off, or if both hosts have run it", () => {
  const runsOnce = { rule: "runs-once", severity: "pass", subject: "vm1", message: "h1 has no copy" } as const;
  const splitBrain = { rule: "split-brain", severity: "block", subject: "vm1", message: "both hosts ran it" } as const;
  expect(isSuccess({ outcome: "completed", evidence: [runsOnce] })).toBe(true);
  expect(isSuccess({ outcome: "completed", evidence: [runsOnce], reached: false })).toBe(false);
  expect(isSuccess({ outcome: "completed", evidence: [splitBrain, runsOnce] })).toBe(false);
});
