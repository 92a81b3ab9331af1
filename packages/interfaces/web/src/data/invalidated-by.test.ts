import { moveId } from "@trunkline/model";
import { expect, test } from "vitest";
import { invalidatedBy } from "./invalidated-by.ts";

test("a cancelled migration refreshes the previews, because its VM stays on the host", () => {
  const report = { kind: "move-reported", move: moveId("m1"), vmName: "web-01" } as const;
  expect(invalidatedBy({ ...report, outcome: "cancelled" })).toContain("preview");
  expect(invalidatedBy({ ...report, outcome: "completed" })).not.toContain("preview");
});
