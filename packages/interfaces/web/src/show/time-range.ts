/** Periods for filters, in the time zone of the user. */
export const timeRanges = ["hour", "day", "night", "yesterday", "week"] as const;
export type TimeRange = (typeof timeRanges)[number];

export interface Period {
  readonly since: Date;
  /** undefined: until now. */
  readonly until?: Date;
}

/** Last night lasts from this hour of the previous day to the other hour of the current day. */
const night = { from: 18, to: 8 } as const;

export function periodOf(range: TimeRange, now: Date): Period {
  const at = (days: number, hour: number): Date =>
    new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, hour);
  switch (range) {
    case "hour":
      return { since: new Date(now.getTime() - 3_600_000) };
    case "day":
      return { since: new Date(now.getTime() - 86_400_000) };
    case "night": {
      const until = at(0, night.to);
      return { since: at(-1, night.from), until: until < now ? until : undefined };
    }
    case "yesterday":
      return { since: at(-1, 0), until: at(0, 0) };
    case "week":
      return { since: at(-7, 0) };
  }
}
