import { TrunklineError } from "@trunkline/model";

const unitsMs: Readonly<Record<string, number>> = { s: 1e3, m: 6e4, h: 3.6e6, d: 8.64e7, w: 6.048e8 };
const relative = /^(\d{1,5}(?:\.\d+)?|an?) ?(s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?|w|weeks?)(?: ago)?$/;
const dayAndClock =
  /^(?:(today|yesterday)|(\d{4})-(\d\d)-(\d\d))?(?:(?:^|[ t])([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?)?$/;
const withZone = /^\d{4}-\d\d-\d\dt\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:z|[+-]\d\d:\d\d)$/;

/**
 * Reads a time as people write it. Times without a zone are local, and a day means its beginning.
 * @returns the time in UTC.
 * @throws usage.invalid
 */
export function timeOf(option: string, text: string, now = new Date()): string {
  const time = parse(text.trim().toLowerCase(), now);
  if (time !== undefined && !Number.isNaN(time.getTime())) return time.toISOString();
  throw new TrunklineError("usage.invalid", `${option} "${text}" is not a time`, {
    hint: 'Write a time such as yesterday, 2h, "3 days ago", 14:30, 2026-03-01 or 2026-03-01T12:00:00Z.',
  });
}

function parse(text: string, now: Date): Date | undefined {
  if (text === "now") return now;
  if (withZone.test(text)) return parse(text.slice(0, "2026-03-01".length), now) && new Date(text.toUpperCase());
  const [, count, unit = ""] = relative.exec(text) ?? [];
  if (count !== undefined)
    return new Date(now.getTime() - (count.startsWith("a") ? 1 : Number(count)) * (unitsMs[unit.charAt(0)] ?? 0));
  const match = text === "" ? null : dayAndClock.exec(text);
  if (match === null) return undefined;
  const [, word, year, month, day, hour = "0", minute = "0", second = "0"] = match;
  const time =
    year === undefined
      ? new Date(now.getFullYear(), now.getMonth(), now.getDate() - (word === "yesterday" ? 1 : 0))
      : new Date(Number(year), Number(month) - 1, Number(day));
  // Date turns 30 February into a day of March.
  if (year !== undefined && time.getMonth() !== Number(month) - 1) return undefined;
  time.setHours(Number(hour), Number(minute), Number(second));
  return time;
}
