import { expect, it } from "vitest";
import { vmId } from "../ids.ts";
import { withoutMigrationCopies } from "./migration-copies.ts";

const running = {
  id: vmId("00000000-0000-4000-8000-000000000001"),
  power: "running",
  reason: "booted",
  isLastSeen: false,
} as const;
const arriving = { ...running, power: "paused", reason: "migration" } as const;

it("lists a migrating VM where it runs", () => {
  expect(withoutMigrationCopies([arriving, running])).toEqual([running]);
});

it.each([
  ["two running copies", [running, running]],
  ["a copy of a broken post-copy", [running, { ...arriving, reason: "postcopy-failed" }]],
  ["a copy whose source is silent", [{ ...running, isLastSeen: true }, arriving]],
  ["the only copy", [arriving]],
] as const)("keeps %s", (_, vms) => {
  expect(withoutMigrationCopies([...vms])).toEqual(vms);
});
