import type { SpaceSample } from "@trunkline/model";

const dayMs = 86_400_000;

const limits = {
  /** A new disk changes one day. With fewer days, the median would take this jump for growth. */
  observedMs: 3 * dayMs,
  windowMs: 7 * dayMs,
  /** Shortest and longest time between two compared samples. */
  shortestMs: dayMs - 3_600_000,
  longestMs: dayMs + 3 * 3_600_000,
} as const;

/** @returns the median growth per day in the last week, or null if the samples cover less than three days. */
export function growthPerDay(samples: readonly SpaceSample[], nowMs: number): number | null {
  const recent = samples
    .map(({ at, usedBytes }) => ({ atMs: Date.parse(at), usedBytes }))
    .filter(({ atMs }) => nowMs - atMs <= limits.windowMs);
  const [first, last] = [recent[0], recent.at(-1)];
  if (first === undefined || last === undefined || last.atMs - first.atMs < limits.observedMs) return null;
  const changes = recent.flatMap((sample) => {
    const before = recent.findLast(({ atMs }) => sample.atMs - atMs >= limits.shortestMs);
    const spanMs = before === undefined ? 0 : sample.atMs - before.atMs;
    if (before === undefined || spanMs > limits.longestMs) return [];
    return [((sample.usedBytes - before.usedBytes) * dayMs) / spanMs];
  });
  const sorted = changes.toSorted((one, other) => one - other);
  return sorted[Math.floor(sorted.length / 2)] ?? null;
}

export function fullAt(freeBytes: number, growth: number | null, nowMs: number): string | null {
  if (growth === null || growth <= 0) return null;
  const days = freeBytes / growth;
  return days > maxForecastDays ? null : new Date(nowMs + days * dayMs).toISOString();
}

/** Maximum range of a forecast. One week of samples says nothing beyond a year. */
const maxForecastDays = 365;
