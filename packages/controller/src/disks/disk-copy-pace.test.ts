import type { DiskMovePrediction, DiskMoveRequest } from "@trunkline/model";
import type { DiskCopyProgress, World } from "@trunkline/ports";
import { expect, test } from "vitest";
import { DiskCopyPace } from "./disk-copy-pace.ts";

const never = new AbortController().signal;

/** @returns the first order of a copy of 1 GB that is spread over 2 s, and the rates after looks at 0, 1 and 2 s. */
async function spread(remainingBytes: readonly number[]) {
  const rates: number[] = [];
  let nowMs = 0;
  const host = { limitDiskCopy: async (_vm: string, _disk: string, rateBps: number) => void rates.push(rateBps) };
  const world = { clock: { nowMs: () => nowMs }, hypervisor: () => host } as unknown as World;
  const request = { plan: { allocatedBytes: 1e9 } } as DiskMoveRequest;
  const pace = new DiskCopyPace(world, request, { spreadMs: 2_000 } as DiskMovePrediction);
  const { order } = pace;
  for (const bytes of remainingBytes) {
    await pace.observe({ totalBytes: 20e9, copiedBytes: 20e9 - bytes, isReady: false } as DiskCopyProgress, never);
    nowMs += 1_000;
  }
  return { order, rates };
}

test("a spread copy begins with a rate and a small buffer, and keeps its rate while it is in time", async () => {
  expect(await spread([20e9, 0.5e9])).toEqual({ order: { rateBps: 4e9, bufferBytes: 2 ** 20 }, rates: [] });
});

test("a spread copy speeds up if its rate counts the empty parts of the disk", async () => {
  expect((await spread([20e9, 19.5e9, 5e9])).rates).toEqual([156e9, 400e9]);
});
