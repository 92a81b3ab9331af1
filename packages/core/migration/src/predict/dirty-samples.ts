/**
 * Chooses how long to measure a guest's writes before a prediction.
 *
 * The rounds of a copy become shorter, down to a tenth of a second, and this decides whether it ends. So measurements
 * of all lengths are needed. The short ones are repeated, because they see few pages. For most guests, which do not
 * write much, one measurement is sufficient.
 */
import { assert } from "@trunkline/model";
import type { DirtySample } from "@trunkline/model";
import { dirtyCurve } from "./dirty-curve.ts";
import { cpuShareOf, predict } from "./predict.ts";
import type { PredictionInput } from "./predict.ts";
import { shareMs } from "./rate-shares.ts";

export const firstSampleMs = 1_000;
/** As long as the shortest round. */
export const shortSampleMs = shareMs;

/**
 * Duration of the second measurement: the writes within a second do not show the writes within a minute.
 *
 * @param totalMs duration of the copy, as predicted after the first measurement. @returns undefined for a short copy.
 */
export function longSampleMs(totalMs: number): number | undefined {
  const longMs = Math.min(totalMs / 3, longestMs);
  return longMs < 2 * firstSampleMs ? undefined : longMs;
}

/**
 * The worst case behind the measurements: the guest wrote everything in the shortest one within a tenth of a second,
 * and continues to do so. If its copy ends even then, no further measurements are needed.
 */
export function worstOf(samples: readonly DirtySample[]): DirtySample {
  const [shortest] = samples.toSorted((a, b) => a.overMs - b.overMs);
  assert(shortest !== undefined, "a guest needs at least one sample");
  return { overMs: Math.min(shareMs, shortest.overMs), bytes: shortest.bytes };
}

/** The worst that a long measurement could add: the guest keeps its rate, and never writes a page twice. */
export function withWorstLong(samples: readonly DirtySample[]): readonly DirtySample[] {
  const bytesPerMs = Math.max(...samples.map(({ bytes, overMs }) => bytes / overMs));
  return [...samples, worstOf(samples), { overMs: longestMs, bytes: bytesPerMs * longestMs }];
}

/**
 * If a guest rewrites its working set within the shortest possible measurement, it may be any faster, and throttling
 * then helps later than measured. Returns the samples with one for the highest rate at which the guest could write.
 */
export function withHiddenRate(samples: readonly DirtySample[]): readonly DirtySample[] {
  const [first, second] = dirtyCurve(samples).corners;
  if (first === undefined || second === undefined) return samples;
  if (first.overMs > 2 * shareMs || first.bytes < second.bytes * (1 - typicalError)) return samples;
  const cpuShare = Math.min(1, Math.max(...samples.map((sample) => sample.cpuShare ?? 1)));
  const overMs = first.bytes / (mostBytesPerMs * cpuShare);
  return overMs < first.overMs ? [{ overMs, bytes: first.bytes }, ...samples] : samples;
}

/**
 * Returns the samples of the worst guest that fits the measurements. After each sample, this guest keeps its rate until
 * it has dirtied the bytes of the next sample. After the last sample, it continues until all its memory is dirty.
 */
export function samplesAtKeptRates(input: PredictionInput): readonly DirtySample[] {
  const { corners } = dirtyCurve(input.dirtied ?? []);
  const cpuShare = cpuShareOf(input);
  const kept = corners.map((corner, at) => {
    const before = corners[at - 1] ?? { overMs: 0, bytes: 0 };
    const bytesPerMs = (corner.bytes - before.bytes) / (corner.overMs - before.overMs);
    const more = (corners[at + 1]?.bytes ?? input.memoryMiB * 2 ** 20) - corner.bytes;
    if (bytesPerMs === 0 || more <= 0) return { ...corner, cpuShare };
    return { overMs: corner.overMs + more / bytesPerMs, bytes: corner.bytes + more, cpuShare };
  });
  // The curve averages samples of similar times, so one with equal bytes would delay the one before it.
  return kept.filter(({ bytes }, at) => bytes !== kept[at - 1]?.bytes || at === kept.length - 1);
}

/** True if no sample proves a write: QEMU rounds down to whole MiB/s, and half of one is added to its figure. */
export const showsNoWrites = (samples: readonly DirtySample[]): boolean =>
  samples.every(({ bytes, overMs }) => (bytes * 1_000) / overMs < 2 ** 20);

/** The worst guest: it rewrites all its memory as fast as a processor can. */
export function fastestWrites(memoryMiB: number): DirtySample {
  const bytes = memoryMiB * 2 ** 20;
  return { overMs: bytes / mostBytesPerMs, bytes };
}

export function closerSamples(maxDowntimeMs: number, longMs: number): readonly number[] {
  const downtimeSampleMs = Math.min(Math.max(maxDowntimeMs, shareMs), firstSampleMs);
  return [
    ...Array.from({ length: shortSamples }, () => shareMs),
    ...Array.from(
      { length: Math.min(downtimeSamples, Math.ceil(downtimeSamplesMs / downtimeSampleMs)) },
      () => downtimeSampleMs,
    ),
    Math.sqrt(firstSampleMs * longMs),
  ];
}

/**
 * True if slightly more or fewer writes decide whether the copy ends. More measurements then improve the prediction.
 */
export function isOnEdge(input: PredictionInput): boolean {
  const endsWith = (factor: number): boolean => {
    const dirtied = input.dirtied?.map((sample) => ({ ...sample, bytes: sample.bytes * factor }));
    return predict({ ...input, ...(dirtied === undefined ? {} : { dirtied }) }).converges;
  };
  return endsWith(1 - typicalError) && !endsWith(1 + typicalError);
}

/** Assumed rate at which a busy guest can write to its memory: 10 GB/s. */
const mostBytesPerMs = 10e6;
const typicalError = 0.1;
/** Number of measurements that last as long as the shortest round. */
const shortSamples = 8;
/** Number of measurements that last as long as the allowed downtime. Long ones are limited by their total time. */
const downtimeSamples = 4;
const downtimeSamplesMs = 1_200;
const longestMs = 8_000;
