/**
 * Timestamps label records with the time of day, which can step in both directions. So they are never subtracted or
 * compared directly. A timeline converts them to the monotonic time at which they were taken.
 */

export interface Timeline {
  /** Returns the time that has really passed between two past timestamps. Negative if `until` was taken first. */
  msBetween(from: string, until: string): number;
  /** Like `msBetween`, for a wait that must not end early. It begins again when a controller starts. */
  waitedMs(since: string, now: string): number;
  /** @param due a result of `timestampAfter`. */
  msUntil(due: string, now: string): number;
}

/** The present, as pure functions get it. */
export interface Moment {
  readonly at: string;
  readonly timeline: Timeline;
}

/** Returns the timeline of a process that has taken all timestamps itself. */
export function timelineBy(monotonicMsOf: (at: string) => number): Timeline {
  const msBetween = (from: string, until: string): number => monotonicMsOf(until) - monotonicMsOf(from);
  return { msBetween, waitedMs: msBetween, msUntil: (due, now) => msBetween(now, due) };
}

/** The timeline of a time of day that never steps, as in a saved snapshot. */
export const calendar: Timeline = timelineBy(Date.parse);

export const isBefore = (timeline: Timeline, one: string, other: string): boolean => timeline.msBetween(one, other) > 0;

/** Length of a timestamp up to its milliseconds. */
const millisecondsEnd = "2026-01-01T00:00:00.000".length;

/** After a step of the clock, the microseconds of each timestamp number that step. 0: taken before the first step. */
export const stepOf = (at: string): number => Number(at.slice(millisecondsEnd, -1));

export function timestampOf(timeOfDayMs: number, step: number): string {
  const plain = new Date(timeOfDayMs).toISOString();
  return step === 0 ? plain : `${plain.slice(0, -1)}${String(step).padStart(3, "0")}Z`;
}

/** Returns the timestamp that lies `ms` after `at` on every timeline, whatever steps happen in between. */
export const timestampAfter = (at: string, ms: number): string => timestampOf(Date.parse(at) + ms, stepOf(at));
