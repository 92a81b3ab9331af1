/**
 * How much memory a guest dirties within a given time. A page that is written twice counts once.
 *
 * The curve starts at zero and becomes flatter, because later writes increasingly hit dirty pages. It is stored as
 * the corners of a line, from measurements over different times. It is unknown whether the guest writes to new memory
 * after the last corner, so half of the previous slope is assumed.
 */
import { assert } from "@trunkline/model";
import type { DirtySample } from "@trunkline/model";

export interface DirtyCurve {
  /** Corners of the curve. Time and bytes increase from corner to corner, and the slope decreases. */
  readonly corners: readonly DirtySample[];
}

/**
 * Fits the samples with a curve that rises and becomes flatter. Samples over similar times are averaged. Then, slopes
 * that increase are levelled out (pool adjacent violators; Barlow et al., "Statistical Inference under Order
 * Restrictions", 1972). The order of the samples has no effect.
 */
export function dirtyCurve(samples: readonly DirtySample[]): DirtyCurve {
  const slopes: Slope[] = [];
  let [lastMs, lastBytes] = [0, 0];
  for (const { overMs, bytes } of averaged(samples)) {
    let slope: Slope = { ms: overMs - lastMs, bytes: bytes - lastBytes };
    [lastMs, lastBytes] = [overMs, bytes];
    for (;;) {
      const before = slopes.at(-1);
      if (before === undefined || slope.bytes * before.ms <= before.bytes * slope.ms) break;
      slopes.pop();
      slope = { ms: before.ms + slope.ms, bytes: before.bytes + slope.bytes };
    }
    slopes.push(slope);
  }
  const corners: DirtySample[] = [];
  let [overMs, dirtied] = [0, 0];
  for (const { ms, bytes } of slopes) {
    overMs += ms;
    // Ignore decreases, which are measurement errors: dirty memory stays dirty.
    dirtied += Math.max(0, bytes);
    corners.push({ overMs, bytes: dirtied });
  }
  return { corners };
}

/**
 * Adds the writes of an idle guest's kernel, which always hit the same few pages, if the first sample is too long to
 * show them. They can decide whether the copy of a small working set ends.
 */
export function withPulse(curve: DirtyCurve): DirtyCurve {
  const [first] = curve.corners;
  if (first === undefined || first.overMs <= idleWrites.overMs * sameTimeFactor) return curve;
  const own = Math.min(first.bytes, idleWrites.bytes);
  const rest = ((first.bytes - own) * idleWrites.overMs) / first.overMs;
  return { corners: [{ overMs: idleWrites.overMs, bytes: own + rest }, ...curve.corners] };
}

/** @returns bytes, which never decrease with time. */
export function dirtiedWithin({ corners }: DirtyCurve, ms: number): number {
  assert(ms >= 0, "time does not run backwards");
  let before: DirtySample = { overMs: 0, bytes: 0 };
  for (const [index, corner] of corners.entries()) {
    const isLast = index === corners.length - 1;
    if (ms <= corner.overMs || isLast) {
      const slope = (corner.bytes - before.bytes) / (corner.overMs - before.overMs);
      const beyondMs = Math.max(0, ms - corner.overMs);
      return before.bytes + slope * (ms - before.overMs - beyondMs * (1 - slopeBeyondLast));
    }
    before = corner;
  }
  return 0;
}

export const scaledCurve = ({ corners }: DirtyCurve, factor: number): DirtyCurve => ({
  corners: corners.map(({ overMs, bytes }) => ({ overMs, bytes: bytes * factor })),
});

interface Slope {
  readonly ms: number;
  readonly bytes: number;
}

function averaged(samples: readonly DirtySample[]): readonly DirtySample[] {
  const groups: DirtySample[][] = [];
  const usable = samples.filter(({ overMs, bytes }) => overMs > 0 && bytes >= 0);
  for (const sample of usable.toSorted((a, b) => a.overMs - b.overMs || a.bytes - b.bytes)) {
    const group = groups.at(-1);
    if (group?.[0] !== undefined && sample.overMs <= group[0].overMs * sameTimeFactor) group.push(sample);
    else groups.push([sample]);
  }
  return groups.map((group) => ({
    overMs: mean(group.map(({ overMs }) => overMs)),
    bytes: mean(group.map(({ bytes }) => bytes)),
  }));
}

const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;

/** An idle Linux guest with one processor, measured with `calc-dirty-rate` of QEMU 10.0. */
const idleWrites = { overMs: 50, bytes: 184 * 1024 } as const;
/**
 * Assumed slope after the last corner, relative to the slope before it. 1: the guest writes only to new memory. 0:
 * never.
 */
const slopeBeyondLast = 0.5;
const sameTimeFactor = 1.5;
