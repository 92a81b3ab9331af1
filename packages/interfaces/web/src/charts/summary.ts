import { unknown } from "../show/units.ts";

/** @param peaks the highest samples behind the values, if these are averages. */
export function summaryOf(
  values: readonly (number | null)[],
  format: (value: number) => string,
  peaks: readonly (number | null)[] = [],
): string {
  const known = values.filter((value) => value !== null);
  const last = known.at(-1);
  if (last === undefined) return unknown;
  const mean = known.reduce((sum, value) => sum + value, 0) / known.length;
  return `${format(last)} (average ${format(mean)}, maximum ${format(Math.max(...known, ...peaks.filter((peak) => peak !== null)))})`;
}
