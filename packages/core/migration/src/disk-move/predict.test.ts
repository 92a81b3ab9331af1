import type { DiskMovePlan } from "@trunkline/model";
import { expect, test } from "vitest";
import { predictDiskMove } from "./predict.ts";
import type { FinishedDiskMove } from "./predict.ts";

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

const finished = (copyMs: number): FinishedDiskMove => ({ ...plan, plan, measured: { moveMs: copyMs + 300, copyMs } });

test.each([1_000, 5_000, 60_000])("a copy is predicted to take as long as the last one, %i ms", (copyMs) => {
  expect(predictDiskMove({ plan, history: [finished(copyMs)] })).toMatchObject({ copyMs, totalMs: copyMs + 300 });
});

test("spread copies of earlier releases do not make the storage seem slow", () => {
  const spread = { ...finished(2_200), predicted: { ...predictDiskMove({ plan, history: [] }), spreadMs: 2_200 } };
  expect(predictDiskMove({ plan, history: [spread, spread, finished(1_000)] })).toMatchObject({ copyMs: 1_000 });
});
