import { describe, expect, it } from "vitest";
import { isOnEdge } from "./dirty-samples.ts";
import { assumedPace } from "./pace.ts";
import type { PredictionInput } from "./predict.ts";

const mib = 1024 * 1024;
/** A copy at 10 MiB/s. The guest constantly writes to new memory at the given rate. */
const writing = (mibPerS: number): PredictionInput => ({
  memoryInUseBytes: 200 * mib,
  memoryMiB: 1024,
  history: [],
  pace: assumedPace,
  rateBps: 10 * 8 * mib,
  maxDowntimeMs: 300,
  dirtied: [100, 1000, 8000].map((overMs) => ({ overMs, bytes: (mibPerS * mib * overMs) / 1000 })),
});

describe("isOnEdge", () => {
  it("is true if small changes decide whether the copy ends", () => {
    expect([1, 8, 10, 12, 30].filter((mibPerS) => isOnEdge(writing(mibPerS)))).toEqual([10]);
  });
});
