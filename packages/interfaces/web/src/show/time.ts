/** Formats times in the time zone of the user. Data is in UTC. */

type Fields = Readonly<Pick<Intl.DateTimeFormatOptions, "year" | "month" | "day" | "hour" | "minute" | "second">>;

const day = { day: "numeric", month: "short" } as const;
const clock = { hour: "2-digit", minute: "2-digit" } as const;

export interface ReadersTime {
  /** "21 Dec 2026, 15:10:02 CET" */
  readonly moment: (ms: number) => string;
  /** "21 Dec 2026" */
  readonly date: (ms: number) => string;
  /** "15:10:02" */
  readonly timeOfDay: (ms: number) => string;
  /** "21 Dec, 15:10" */
  readonly dayAndTime: (ms: number) => string;
  /** "21 Dec, 15:10:02" */
  readonly dayAndClock: (ms: number) => string;
  readonly zone: string;
}

/** @param timeZone default: the browser's time zone. */
export function readersTime(timeZone?: string): ReadersTime {
  const format = (fields: Fields, isNamed = false): Intl.DateTimeFormat =>
    new Intl.DateTimeFormat("en-GB", {
      ...fields,
      hourCycle: "h23",
      ...(isNamed ? { timeZoneName: "short" } : {}),
      timeZone,
    });
  const moment = format({ ...day, year: "numeric", ...clock, second: "2-digit" }, true);
  const date = format({ ...day, year: "numeric" });
  const timeOfDay = format({ ...clock, second: "2-digit" });
  const dayAndTime = format({ ...day, ...clock });
  const dayAndClock = format({ ...day, ...clock, second: "2-digit" });
  return {
    moment: (ms) => moment.format(ms),
    date: (ms) => date.format(ms),
    timeOfDay: (ms) => timeOfDay.format(ms),
    dayAndTime: (ms) => dayAndTime.format(ms),
    dayAndClock: (ms) => dayAndClock.format(ms),
    zone: moment.formatToParts(Date.now()).find(({ type }) => type === "timeZoneName")?.value ?? "UTC",
  };
}

export const { moment, date, timeOfDay, dayAndTime, dayAndClock, zone } = readersTime();
