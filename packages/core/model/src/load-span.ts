export const loadSpans = ["hour", "day", "week", "month"] as const;
export type LoadSpan = (typeof loadSpans)[number];

/** Spans that are stored. The last hour is only in memory, with every sample. */
export type StoredSpan = Exclude<LoadSpan, "hour">;

export interface LoadGrain {
  readonly slotMs: number;
  /** Number of slots: the whole span, and the slot that has just begun. */
  readonly slots: number;
}

const minuteMs = 60_000;

/** Each slot length is a multiple of the one before it, so that slots can be merged. */
export const loadGrains: Readonly<Record<StoredSpan, LoadGrain>> = {
  day: { slotMs: 15 * minuteMs, slots: 97 },
  week: { slotMs: 120 * minuteMs, slots: 85 },
  month: { slotMs: 480 * minuteMs, slots: 94 },
};
