import { calendar } from "@trunkline/model";
import type { Timeline, Moment } from "@trunkline/model";

/**
 * Time source. `nowMs` never runs backwards. `sleep` rejects with the signal's reason when aborted. `deadline` does not
 * keep the process alive.
 */
export interface Clock {
  /** Milliseconds on a monotonic scale, with fractions. */
  nowMs(): number;
  /** Time of day, ISO 8601 in UTC. It can step, so only `timelineOf` and `msSince` calculate with it. */
  timestamp(): string;
  /** Set by `steadyClock`. */
  readonly timeline?: Timeline;
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  deadline(ms: number): AbortSignal;
}

export const timelineOf = (clock: Pick<Clock, "timeline">): Timeline => clock.timeline ?? calendar;

export const momentOf = (clock: Pick<Clock, "timeline" | "timestamp">): Moment => ({
  at: clock.timestamp(),
  timeline: timelineOf(clock),
});

/** Returns the monotonic time since the clock gave this timestamp. */
export const msSince = (clock: Pick<Clock, "timeline" | "timestamp">, at: string): number =>
  timelineOf(clock).msBetween(at, clock.timestamp());
