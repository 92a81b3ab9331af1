/** Finds the time within the next day at which a VM is usually least busy, and so cheapest to migrate. Pure. */
import { loadGrains } from "@trunkline/model";
import type { LoadSample } from "@trunkline/model";

export interface QuietTime {
  readonly at: string;
  readonly cpuRatio: number;
}

const dayMs = 86_400_000;
/** Loads that differ by less are equal, so that the earliest of them is chosen. */
const equalRatio = 0.02;

/**
 * A time counts with the highest of three loads: yesterday, a quarter of an hour later yesterday, and a week ago.
 * @returns undefined without loads of yesterday.
 */
export function quietTimeOf(
  past: { readonly day: readonly LoadSample[]; readonly week: readonly LoadSample[] },
  nowMs: number,
): QuietTime | undefined {
  const [day, week] = [ratiosOf(past.day), ratiosOf(past.week)];
  const weekSlotMs = loadGrains.week.slotMs;
  let best: QuietTime | undefined;
  for (const [startMs, ratio] of day) {
    const atMs = startMs + dayMs;
    const next = day.get(startMs + loadGrains.day.slotMs);
    if (atMs <= nowMs || next === undefined) continue;
    const weekAgo = week.get(Math.floor((atMs - 7 * dayMs) / weekSlotMs) * weekSlotMs);
    const cpuRatio = Math.max(ratio, next, weekAgo ?? 0);
    if (cpuRatio < (best?.cpuRatio ?? Infinity) - equalRatio) best = { at: new Date(atMs).toISOString(), cpuRatio };
  }
  return best;
}

const ratiosOf = (samples: readonly LoadSample[]): ReadonlyMap<number, number> =>
  new Map(samples.flatMap(({ at, cpuRatio }) => (cpuRatio === null ? [] : [[Date.parse(at), cpuRatio]])));
