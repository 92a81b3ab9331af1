/**
 * A clock that knows the monotonic time of each timestamp that it has given.
 *
 * Between two steps, the time of day and the monotonic time differ by a constant, because NTP slews both alike. So one
 * offset for each step is enough. After a step back, the same time of day occurs twice; the number of the step in the
 * timestamp tells the two apart.
 */
import { stepOf, timestampOf, timelineBy } from "@trunkline/model";
import type { Clock } from "./clock.ts";
import { timelineOf } from "./clock.ts";

const limits = {
  /** Smaller changes of the offset are errors of rounding. */
  leastStepMs: 50,
  /** Number of steps that three digits tell apart. */
  steps: 999,
  /** Number of remembered timestamps that an earlier controller has left in the future. */
  futureTimestamps: 100_000,
} as const;

/** The time from one step to the next. */
interface Period {
  readonly step: number;
  /** Time of day minus monotonic time. */
  readonly offsetMs: number;
}

/** The store, the adapters and the controller compare their timestamps, so each clock has only one steady clock. */
const steadyClocks = new WeakMap<Clock, Clock>();

export function steadyClock(clock: Clock): Clock {
  const steady = steadyClocks.get(clock) ?? withTimeline(clock);
  steadyClocks.set(clock, steady).set(steady, steady);
  return steady;
}

/**
 * Returns the steady clock of a controller that starts now, and finds the timestamps of earlier ones in its store.
 * Their offsets are unknown, so their age counts by the time of day. That age may be too long, so `waitedMs` counts from
 * the start. A timestamp in the future counts as taken just before the start.
 */
export function controllerClock(clock: Clock): Clock {
  const steady = steadyClock(clock);
  const own = timelineOf(steady);
  const startedAt = steady.timestamp();
  const future = new Set<string>();
  let latestMs = 0;

  const sinceStartMs = (at: string): number => {
    const ms = own.msBetween(startedAt, at);
    if (ms > latestMs) latestMs = own.msBetween(startedAt, steady.timestamp());
    if (ms > latestMs && future.size < limits.futureTimestamps) future.add(at);
    return ms > latestMs || future.has(at) ? -1 : ms;
  };

  return {
    ...steady,
    timestamp: () => {
      const at = steady.timestamp();
      future.delete(at);
      return at;
    },
    timeline: {
      ...timelineBy(sinceStartMs),
      waitedMs: (since, now) => sinceStartMs(now) - Math.max(0, sinceStartMs(since)),
      msUntil: (due, now) => own.msUntil(due, now),
    },
  };
}

function withTimeline(clock: Clock): Clock {
  const periods = new Map<number, Period>();
  let current: Period | undefined;
  let last = { timeOfDayMs: -Infinity, text: "" };

  const timestamp = (): string => {
    // The process may be suspended between the readings, so they give a range for the offset.
    const [beforeMs, text, afterMs] = [clock.nowMs(), clock.timestamp(), clock.nowMs()];
    const timeOfDayMs = Date.parse(text);
    const [leastMs, mostMs] = [timeOfDayMs - afterMs, timeOfDayMs - beforeMs];
    const fits = ({ offsetMs }: Period): boolean =>
      offsetMs > leastMs - limits.leastStepMs && offsetMs < mostMs + limits.leastStepMs;
    if (current === undefined || !fits(current)) {
      // The first number depends on the time, so that it rarely equals a number in the records of an earlier process.
      const step = current === undefined ? 0 : 1 + ((current.step || Math.abs(timeOfDayMs)) % limits.steps);
      current = { step, offsetMs: Math.round(leastMs) };
      periods.set(step, current);
    } else if (timeOfDayMs <= last.timeOfDayMs) return last.text;
    last = { timeOfDayMs, text: current.step === 0 ? text : timestampOf(timeOfDayMs, current.step) };
    return last.text;
  };

  const monotonicMs = (at: string): number => {
    const period = periods.get(stepOf(at)) ?? periods.get(0);
    return Date.parse(at) - (period?.offsetMs ?? 0);
  };

  return {
    nowMs: () => clock.nowMs(),
    timestamp,
    timeline: timelineBy(monotonicMs),
    sleep: (ms, signal) => clock.sleep(ms, signal),
    deadline: (ms) => clock.deadline(ms),
  };
}
