import type { DiskMovePlan } from "@trunkline/model";
import { expect, test } from "vitest";
import { predictDiskMove } from "./predict.ts";

const plan: DiskMovePlan = {
  from: { pool: "slow", kind: "file", path: "/slow/web.qcow2", format: "qcow2" },
  to: { pool: "fast", kind: "file", path: "/fast/web.qcow2", format: "qcow2" },
  capacityBytes: 10e9,
  allocatedBytes: 1e9,
};

test.each([
  ["the whole disk with an unknown QEMU", undefined, 1_002_000],
  ["the whole disk with QEMU 10.0", { major: 10, minor: 0, patch: 13 }, 1_002_000],
  ["only the data with QEMU 10.1", { major: 10, minor: 1, patch: 0 }, 102_000],
])("a rate limit counts %s", (_, qemu, totalMs) => {
  expect(predictDiskMove({ plan, maxRateBps: 80e6, qemu, history: [] })).toMatchObject({
    totalMs,
    limitedBy: "the requested rate",
  });
});
