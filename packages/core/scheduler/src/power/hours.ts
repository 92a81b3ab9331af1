/** Hours in which hosts may sleep, such as `mon-fri 19:00-07:00` or `sat-sun`. Outside of them all hosts stay awake. */
/// <reference lib="esnext.temporal" />

const days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"] as const;
const form = /^(?<first>[a-z]{3})(?:-(?<last>[a-z]{3}))?(?: (?<from>\d\d:\d\d)-(?<until>\d\d:\d\d))?$/;

interface Hours {
  readonly first: number;
  readonly last: number;
  /** Minutes since midnight. An `until` before `from` is on the next day. */
  readonly from: number;
  readonly until: number;
}

export function parseHours(text: string): Hours | undefined {
  const { first = "", last = first, from = "00:00", until = "24:00" } = form.exec(text.trim())?.groups ?? {};
  const [begins, ends] = [first, last].map((day) => days.findIndex((known) => known === day));
  const minutes = [from, until].map((time) => Number(time.slice(0, 2)) * 60 + Number(time.slice(3)));
  const [fromMinute = -1, untilMinute = -1] = minutes;
  if (begins === undefined || ends === undefined || begins < 0 || ends < 0) return undefined;
  if (fromMinute >= dayMinutes || untilMinute > dayMinutes) return undefined;
  return { first: begins, last: ends, from: fromMinute, until: untilMinute };
}

/** @param hours empty: hosts may always sleep. @returns why all hosts must be awake; null: they may sleep. */
export function whyAllAwake(hours: readonly string[], timeZone: string, at: string): string | null {
  return isWithinHours(hours, timeZone, at)
    ? null
    : `hosts may be in standby only at ${hours.join(", ")} (${timeZone})`;
}

/** @param hours empty: always. */
export function isWithinHours(hours: readonly string[], timeZone: string, at: string): boolean {
  if (hours.length === 0) return true;
  const { dayOfWeek, hour, minute } = Temporal.Instant.from(at).toZonedDateTimeISO(timeZone);
  return hours.some((text) => {
    const parsed = parseHours(text);
    return parsed !== undefined && covers(parsed, dayOfWeek - 1, hour * 60 + minute);
  });
}

function covers({ first, last, from, until }: Hours, day: number, minute: number): boolean {
  const isDay = (each: number): boolean =>
    first <= last ? each >= first && each <= last : each >= first || each <= last;
  if (from < until) return isDay(day) && minute >= from && minute < until;
  return (isDay(day) && minute >= from) || (isDay((day + 6) % 7) && minute < until);
}

const dayMinutes = 1_440;
