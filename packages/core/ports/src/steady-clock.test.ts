import { expect, it } from "vitest";
import { isBefore, timestampAfter } from "@trunkline/model";
import { msSince, timelineOf } from "./clock.ts";
import { steadyClock, controllerClock } from "./steady-clock.ts";

function stage() {
  const time = { nowMs: 0, offsetMs: Date.parse("2027-01-01T12:00:00Z") };
  const plain = {
    nowMs: () => time.nowMs,
    timestamp: () => new Date(time.nowMs + time.offsetMs).toISOString(),
    sleep: async () => undefined,
    deadline: () => AbortSignal.abort(),
  };
  return { time, plain, clock: steadyClock(plain) };
}

it("without a step, the timestamps are those of the clock", () => {
  const { time, plain, clock } = stage();
  const first = clock.timestamp();
  time.nowMs += 1_500;
  expect([clock.timestamp(), msSince(clock, first)]).toEqual([plain.timestamp(), 1_500]);
  expect([steadyClock(plain), steadyClock(clock)]).toEqual([clock, clock]);
});

it.each([[[3_600_000]], [[-3_600_000]], [[-2_000]], [[-5_000, 5_000, -1_000]]])(
  "steps of %j ms change the labels, but neither durations nor order",
  (stepsMs) => {
    const { time, plain, clock } = stage();
    const taken: string[] = [];
    const tick = (): void => {
      for (let count = 0; count < 5; count += 1) {
        time.nowMs += 1_000;
        taken.push(clock.timestamp());
        expect(Date.parse(clock.timestamp())).toBe(Date.parse(plain.timestamp()));
      }
    };
    tick();
    const due = timestampAfter(clock.timestamp(), 7_000);
    for (const stepMs of stepsMs) {
      time.offsetMs += stepMs;
      tick();
    }
    expect(taken.map((at) => msSince(clock, at))).toEqual(taken.map((_, at) => (taken.length - 1 - at) * 1_000));
    expect(taken.filter((at) => isBefore(timelineOf(clock), at, due))).toEqual(taken.slice(0, 11));
  },
);

it("a process that is suspended while it reads the clock sees no step", () => {
  const { time, plain } = stage();
  let pauseMs = 0;
  const clock = steadyClock({ ...plain, timestamp: () => ((time.nowMs += pauseMs), plain.timestamp()) });
  clock.timestamp();
  pauseMs = 5_000;
  expect(clock.timestamp()).toBe("2027-01-01T12:00:05.000Z");
});

it.each([3_600_000, 0, -3_600_000])(
  "a wait begins again in a controller that starts after a step of %i ms",
  (stepMs) => {
    const { time, plain, clock: earlier } = stage();
    const stored = earlier.timestamp();
    time.nowMs += 20_000;
    time.offsetMs += stepMs;
    const clock = controllerClock({ ...plain });
    const [timeline, startedAt] = [timelineOf(clock), clock.timestamp()];
    for (const waitedMs of [5_000, 7_200_000]) {
      time.nowMs = 20_000 + waitedMs;
      expect(timeline.waitedMs(stored, clock.timestamp())).toBe(waitedMs);
      expect(isBefore(timeline, stored, startedAt)).toBe(true);
    }
  },
);
