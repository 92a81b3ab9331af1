import type { LoadFigures, LoadSample } from "./records/load.ts";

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

export const loadFigureNames = [
  "cpuRatio",
  "memoryRatio",
  "rxBps",
  "txBps",
  "cpuWaitRatio",
  "diskLatencyMs",
] as const satisfies readonly (keyof LoadFigures)[];
export type LoadFigureName = (typeof loadFigureNames)[number];

export const loadFiguresOf = (of: (name: LoadFigureName) => number | null): LoadFigures => ({
  cpuRatio: of("cpuRatio"),
  memoryRatio: of("memoryRatio"),
  rxBps: of("rxBps"),
  txBps: of("txBps"),
  cpuWaitRatio: of("cpuWaitRatio"),
  diskLatencyMs: of("diskLatencyMs"),
});

/** What migrations sent over one direction of a link within a slot. */
export interface MigratedLoad {
  readonly bytes: number;
  /** Their part of the slot's peak. */
  readonly atPeakBps: number;
}

export interface SlotLoad extends Omit<LoadSample, "at"> {
  /** Only for links. */
  readonly migrated?: { readonly rxBps: MigratedLoad; readonly txBps: MigratedLoad } | undefined;
}

export interface TimedLoad extends SlotLoad {
  readonly at: string;
}

/** Joins two parts of one slot. Keeps the averages of the first part, because the lengths of the parts are unknown. */
export function joinedLoad(first: SlotLoad, second: SlotLoad): SlotLoad {
  const peakOf = (load: SlotLoad, name: LoadFigureName): number | null => load.peak?.[name] ?? null;
  const migratedIn = (name: "rxBps" | "txBps"): MigratedLoad => {
    const heightOf = (load: SlotLoad): number => peakOf(load, name) ?? load.migrated?.[name].atPeakBps ?? 0;
    const higher = heightOf(second) > heightOf(first) ? second : first;
    return {
      bytes: (first.migrated?.[name].bytes ?? 0) + (second.migrated?.[name].bytes ?? 0),
      atPeakBps: higher.migrated?.[name].atPeakBps ?? 0,
    };
  };
  return {
    ...loadFiguresOf((name) => first[name] ?? second[name] ?? null),
    peak: loadFiguresOf((name) => {
      const known = [peakOf(first, name), peakOf(second, name)].filter((value) => value !== null);
      return known.length === 0 ? null : Math.max(...known);
    }),
    ...((first.migrated ?? second.migrated) && {
      migrated: { rxBps: migratedIn("rxBps"), txBps: migratedIn("txBps") },
    }),
  };
}

/** Adds a sample without values for each missing slot, so that no chart connects the times around it. */
export function withGaps(samples: readonly TimedLoad[], slotMs: number): readonly TimedLoad[] {
  return samples.flatMap((sample, index) => {
    const [atMs, nextMs] = [Date.parse(sample.at), Date.parse(samples[index + 1]?.at ?? sample.at)];
    const gap = Array.from({ length: Math.max(0, Math.round((nextMs - atMs) / slotMs) - 1) }, (_, slot) => ({
      at: new Date(atMs + (slot + 1) * slotMs).toISOString(),
      ...loadFiguresOf(() => null),
    }));
    return [sample, ...gap];
  });
}

export const slotText = (slotMs: number): string =>
  slotMs < 60 * minuteMs ? `${slotMs / minuteMs} minutes` : `${slotMs / (60 * minuteMs)} hours`;
