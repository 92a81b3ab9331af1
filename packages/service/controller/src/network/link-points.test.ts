import { expect, it } from "vitest";
import { linkPoints } from "./link-points.ts";
import type { Reading } from "./link-points.ts";

const capacityBps = 10e9;
const all = { fromMs: 0, toMs: 600_000 };

/** A migration of 8 Gbit/s from second 20 to second 24. */
const copy = {
  fromMs: 20_000,
  toMs: 24_000,
  bytesBetween: (fromMs: number, toMs: number) => 1e6 * Math.max(0, Math.min(toMs, 24_000) - Math.max(fromMs, 20_000)),
};

const pointsOf = (...readings: readonly Reading[]) =>
  linkPoints({ readings, streams: [copy], copies: [copy], capacityBps }, all).map(
    ({ fromMs, toMs, otherBps, migrationsBps }) => [fromMs / 1_000, toMs / 1_000, otherBps, migrationsBps],
  );

it("a short migration keeps its rate within a long reading of a switch", () => {
  expect(pointsOf({ fromMs: 0, toMs: 16_000, bps: 1e9 }, { fromMs: 16_000, toMs: 48_000, bps: 2e9 })).toEqual([
    [0, 16, 1e9, 0],
    [16, 20, 1e9, 0],
    [20, 22, 1e9, 8e9],
    [22, 24, 1e9, 8e9],
    [24, 48, 1e9, 0],
  ]);
});

it("the headers of a migration are not taken for other traffic", () => {
  const quiet = { fromMs: 0, toMs: 20_000, bps: 0.5e9 };
  expect(pointsOf(quiet, { fromMs: 20_000, toMs: 24_000, bps: 8.8e9 }).at(-1)).toEqual([20, 24, 0.5e9, 8.3e9]);
  expect(pointsOf(quiet, { fromMs: 20_000, toMs: 24_000, bps: 8.1e9 }).at(-1)).toEqual([20, 24, 0.1e9, 8e9]);
});

it("without counters, the other traffic is unknown, and the time around a migration is a gap", () => {
  expect(pointsOf()).toEqual([
    [20, 22, null, 8e9],
    [22, 24, null, 8e9],
  ]);
});
