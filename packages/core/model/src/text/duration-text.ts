/** 950 → "950 ms", 11_576 → "11.6 s", 754_000 → "12 min 34 s", 5_400_000 → "1 h 30 min". */
export function durationText(ms: number): string {
  if (Math.round(ms) < 1_000) return `${Math.round(ms)} ms`;
  const tenths = Math.round(ms / 100);
  if (tenths < 600) return `${tenths / 10} s`;
  const seconds = Math.round(ms / 1_000);
  const minutes = Math.floor(seconds / 60);
  return minutes < 60 ? `${minutes} min ${seconds % 60} s` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

const unitsMs: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** Reads `300ms` or `1.5 h` as milliseconds. @param unit of a number without a unit. Default: a unit is required. */
export function parseDuration(text: string, unit?: "ms" | "s"): number | undefined {
  const [, count, typed = unit] = /^(\d+(?:\.\d+)?) ?(ms|s|min|m|h|d)?$/.exec(text) ?? [];
  const factor = unitsMs[typed ?? ""];
  return count === undefined || factor === undefined ? undefined : Math.round(Number(count) * factor);
}
