import type { DiskMoveRequest } from "@trunkline/model";
import type { DiskCopyProgress, World } from "@trunkline/ports";
import { expect, test } from "vitest";
import { DiskCopyPace } from "./disk-copy-pace.ts";

const never = new AbortController().signal;

/** Copies 1 GB per second. @returns the first order, and the limits that follow. */
async function limitsWith(flushesMs: readonly number[]) {
  const rates: number[] = [];
  let nowMs = 0;
  const flushes = { count: 0, totalMs: 0 };
  const host = {
    limitDiskCopy: async (_vm: string, _disk: string, rateBps: number) => void rates.push(rateBps),
    diskFlushes: async () => flushes,
  };
  const world = { clock: { nowMs: () => nowMs }, hypervisor: () => host } as unknown as World;
  const pace = new DiskCopyPace(world, { plan: { allocatedBytes: 9e9 } } as DiskMoveRequest, false);
  const { order } = pace;
  for (const flushMs of flushesMs) {
    flushes.count += 1;
    flushes.totalMs += flushMs;
    await pace.observe({ totalBytes: 9e9, copiedBytes: nowMs * 1e6, isReady: false } as DiskCopyProgress, never);
    nowMs += 1_000;
  }
  return { order, rates };
}

test("a copy has no limit while the guest's flushes are fast", async () => {
  expect(await limitsWith([1, 1, 1, 1])).toEqual({ order: { rateBps: undefined }, rates: [] });
});

test("a copy slows down for slow flushes, but keeps 60 % of its full speed", async () => {
  expect((await limitsWith([1, 50, 50, 50])).rates).toEqual([5_333_333_333, 4.8e9]);
});
