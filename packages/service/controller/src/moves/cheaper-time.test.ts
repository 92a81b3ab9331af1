import { expect, it } from "vitest";
import { loadGrains, vmId } from "@trunkline/model";
import type { LoadSample, Prediction, StoredSpan } from "@trunkline/model";
import { cheaperTimeOf } from "./cheaper-time.ts";

const nowMs = Date.parse("2026-03-10T14:00:00Z");
const vm = { id: vmId("1".repeat(32)), cpuUsedRatio: 0.8 };

/** @param ratioAt the load by hour of the day. */
function samplesOf(span: StoredSpan, ratioAt: (hour: number) => number): readonly LoadSample[] {
  const { slotMs, slots } = loadGrains[span];
  return Array.from({ length: slots }, (_, slot) => {
    const at = new Date(nowMs - (slots - 1 - slot) * slotMs);
    const cpuRatio = ratioAt(at.getUTCHours() + at.getUTCMinutes() / 60);
    return { at: at.toISOString(), cpuRatio, memoryRatio: null, rxBps: null, txBps: null };
  });
}

const predictWith = (share: number): Prediction => ({
  totalMs: 4_000 + 36_000 * share,
  downtimeMs: 100,
  bytes: 0,
  rounds: 3,
  converges: true,
  basis: "made up",
});

const cheaper = async (day: (hour: number) => number, week = day, predicted = predictWith(1)) =>
  await cheaperTimeOf(
    { of: async (_, span) => await Promise.resolve(samplesOf(span, span === "day" ? day : week)) },
    vm,
    { predicted, predictWith },
    nowMs,
  );

const quietAtNight = (hour: number): number => (hour >= 2 && hour < 6 ? 0.08 : 0.8);

it("names the beginning of the quiet hours, with the duration of a migration then", async () => {
  expect(await cheaper(quietAtNight)).toMatchObject({ at: "2026-03-11T02:00:00.000Z", totalMs: 7_600 });
});

it("skips hours that were busy a week ago, and a single quiet quarter of an hour", async () => {
  const withDip = (hour: number): number => (hour === 20 ? 0 : quietAtNight(hour));
  const withJob = (hour: number): number => (hour === 2 ? 0.9 : 0);
  expect(await cheaper(withDip, withJob)).toMatchObject({ at: "2026-03-11T04:00:00.000Z" });
});

it("names no time if the VM is always about as busy, unless only then the copy would end", async () => {
  expect(await cheaper(() => 0.7)).toBeUndefined();
  const endless = { ...predictWith(1), converges: false };
  expect(await cheaper(() => 0.7, undefined, endless)).toMatchObject({ at: "2026-03-10T14:15:00.000Z" });
});
