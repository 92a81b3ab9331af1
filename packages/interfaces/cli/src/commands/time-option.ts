/// <reference lib="esnext.temporal" />
import { TrunklineError } from "@trunkline/model";

const unitsMs: Readonly<Record<string, number>> = { s: 1e3, m: 6e4, h: 3.6e6, d: 8.64e7, w: 6.048e8 };
const relative = /^(\d{1,5}(?:\.\d+)?|an?) ?(s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?|w|weeks?)(?: ago)?$/;
const dayAndClock =
  /^(?:(today|yesterday)|(\d{4}-\d\d-\d\d))?(?:(?:^|[ t])([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?)?$/;

/**
 * Reads a time as people write it. Times without a zone are local, and a day means its beginning.
 * @returns the time in UTC.
 * @throws usage.invalid
 */
export function timeOf(option: string, text: string, now = new Date()): string {
  try {
    return new Date(parse(text.trim().toLowerCase(), now).epochMilliseconds).toISOString();
  } catch (cause) {
    throw new TrunklineError("usage.invalid", `${option} "${text}" is not a time`, {
      hint: 'Write a time such as yesterday, 2h, "3 days ago", 14:30, 2026-03-01 or 2026-03-01T12:00:00Z.',
      cause,
    });
  }
}

/** @throws RangeError */
function parse(text: string, now: Date): Pick<Temporal.Instant, "epochMilliseconds"> {
  const instant = Temporal.Instant.fromEpochMilliseconds(now.getTime());
  if (text === "now") return instant;
  const [, count, unit = ""] = relative.exec(text) ?? [];
  if (count !== undefined) {
    const agoMs = (count.startsWith("a") ? 1 : Number(count)) * (unitsMs[unit.charAt(0)] ?? 0);
    return instant.subtract({ milliseconds: Math.round(agoMs) });
  }
  const match = text === "" ? null : dayAndClock.exec(text);
  if (match === null) return Temporal.Instant.from(text);
  const [, word, date, hour = "0", minute = "0", second = "0"] = match;
  const timeZone = Temporal.Now.timeZoneId();
  const today = instant.toZonedDateTimeISO(timeZone).toPlainDate();
  const day =
    date === undefined ? today.subtract({ days: Number(word === "yesterday") }) : Temporal.PlainDate.from(date);
  const plainTime = { hour: Number(hour), minute: Number(minute), second: Number(second) };
  return day.toZonedDateTime({ timeZone, plainTime });
}
