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

const finished = (copyMs: number, history: readonly FinishedDiskMove[] = []): FinishedDiskMove => ({
  ...plan,
  plan,
  predicted: predictDiskMove({ plan, history }),
  measured: { moveMs: copyMs + 300, copyMs },
});

test("a copy is spread if earlier moves show that it is short, unless it has a rate", () => {
  const history = [finished(1_000)];
  expect(predictDiskMove({ plan, history })).toMatchObject({ spreadMs: 2_200, totalMs: 2_500 });
  expect(predictDiskMove({ plan, history, maxRateBps: 80e9 }).spreadMs).toBeUndefined();
  expect(predictDiskMove({ plan, history: [finished(5_000)] }).spreadMs).toBeUndefined();
  expect(predictDiskMove({ plan, history: [] }).spreadMs).toBeUndefined();
});

test("spread copies do not make the storage seem slow for a large disk", () => {
  const first = [finished(1_000)];
  const history = [finished(2_200, first), finished(2_200, first), ...first];
  const large = { ...plan, capacityBytes: 200e9, allocatedBytes: 100e9 };
  expect(predictDiskMove({ plan: large, history })).toMatchObject({ copyMs: 102_000 });
});
