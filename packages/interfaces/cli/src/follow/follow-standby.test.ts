import { hostName } from "@trunkline/model";
import type { HostStandby } from "@trunkline/model";
import { neverSlept } from "@trunkline/scheduler";
import { expect, it } from "vitest";
import { isAsAsked } from "./follow-standby.ts";

it("a wake test does not pass because of an earlier wake-up", () => {
  const at = "2026-01-01T10:00:00.000Z";
  const woken: HostStandby = {
    ...neverSlept(hostName("h1"), at),
    lastExit: { outcome: "succeeded", at, tookMs: 95_000, method: "ipmi", why: null },
  };
  expect(isAsAsked(woken, "test-wake")).toBe(true);
  const later = { ...woken, since: "2026-01-02T10:00:00.000Z" };
  for (const why of ["not all of its VMs can leave", "cancelled by ann", null])
    expect(isAsAsked({ ...later, why }, "test-wake")).toBe(false);
  expect(isAsAsked(later, "wake")).toBe(true);
});
