import { unknown } from "../show/units.ts";

export function summaryOf(values: readonly (number | null)[], format: (value: number) => string): string {
  const known = values.filter((value) => value !== null);
  const last = known.at(-1);
  if (last === undefined) return unknown;
  const mean = known.reduce((sum, value) => sum + value, 0) / known.length;
  return `${format(last)} (average ${format(mean)}, maximum ${format(Math.max(...known))})`;
}
