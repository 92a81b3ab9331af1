import { expect, it } from "vitest";
import { hostFieldLines } from "./host-profile-text.ts";

it("the fields of a host have plain titles, units and rounded ratios", () => {
  expect(hostFieldLines({ cpuUsedRatio: 0.6265602221613303, memoryMiB: 2048, memoryFreeMiB: null })).toEqual([
    "CPU used       63 %",
    "memory         2048 MiB",
    "free memory    –",
  ]);
});
