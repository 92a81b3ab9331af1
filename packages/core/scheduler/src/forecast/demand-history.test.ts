import { describe, expect, it } from "vitest";
import { DemandHistory } from "./demand-history.ts";

const settings = { stepMs: 300_000, keepMs: 15 * 86_400_000 };
const perDay = 288;

/** High by day and half as much at weekends, with a little noise that is the same in every run. */
const usual = (step: number): number => {
  const isWeekend = Math.floor(step / perDay) % 7 >= 5;
  const day = 100 - 60 * Math.cos((2 * Math.PI * step) / perDay);
  return day * (isWeekend ? 0.5 : 1) + 3 * Math.sin(step * 12.9898);
};

function watched(days: number, demand: (step: number) => number = usual): DemandHistory {
  const history = new DemandHistory(settings);
  // The last reading only ends the step before it.
  for (let step = 0; step <= days * perDay; step += 1) history.add(step * settings.stepMs, demand(step));
  return history;
}

describe("a forecast of demand", () => {
  it("is undefined before the first step has ended, and then has a margin of 50 %", () => {
    const history = new DemandHistory(settings);
    history.add(0, 10);
    expect(history.forecast(3_600_000, 0.01)).toBeUndefined();
    history.add(300_000, 10);
    const [first] = history.forecast(3_600_000, 0.01)?.steps ?? [];
    expect(first).toMatchObject({ afterMs: 300_000, value: 10, high: 15 });
  });

  it("follows yesterday after a few days, and last week after two weeks", () => {
    const days = watched(4).forecast(6 * 3_600_000, 0.01);
    expect(days?.weights.day).toBeGreaterThan(0.9);
    const weeks = watched(14).forecast(6 * 3_600_000, 0.01);
    expect(weeks?.weights.week).toBeGreaterThan(0.5);
    for (const { afterMs, value } of weeks?.steps ?? [])
      expect(Math.abs(value - usual(14 * perDay - 1 + afterMs / settings.stepMs))).toBeLessThan(15);
  });

  it("is exceeded about as often as the requested probability allows", () => {
    const history = watched(14);
    let exceeded = 0;
    const steps = 2 * perDay;
    for (let step = 14 * perDay + 1; step <= 14 * perDay + steps; step += 1) {
      const expected = history.forecast(3_600_000, 0.05)?.steps[11]?.high ?? 0;
      if (usual(step + 10) > expected) exceeded += 1;
      history.add(step * settings.stepMs, usual(step));
    }
    expect(exceeded / steps).toBeLessThan(0.1);
  });

  it("is the same after storing and loading, also with gaps in the readings", () => {
    const history = watched(9);
    history.add((9 * perDay + 30) * settings.stepMs, 80);
    history.add((9 * perDay + 31) * settings.stepMs, 80);
    const read = DemandHistory.from(history.store(), settings);
    const [one, other] = [history, read].map((each) => each.forecast(3_600_000, 0.01));
    expect(other?.weights.day).toBeCloseTo(one?.weights.day ?? Number.NaN, 2);
    expect(other?.steps[5]?.high).toBeCloseTo(one?.steps[5]?.high ?? Number.NaN, 0);
    expect(read.peak(3_600_000)).toBe(80);
  });

  it("includes the largest rise of demand within a time", () => {
    const spiky = watched(7, (step) => (step % 300 === 299 ? 150 : 100));
    expect(spiky.rise(300_000, 0.001)).toBe(50);
    expect(spiky.rise(300_000, 0.1)).toBe(0);
  });
});

it("expects smaller rises of a low demand, unless a low demand has multiplied before", () => {
  const spikesByDay = watched(3, (step) => (step % perDay < 144 ? 100 + step / 1e3 : step % 10 === 0 ? 150 : 100));
  expect(spikesByDay.rise(300_000, 0.001)).toBeCloseTo(50);
  expect(spikesByDay.rise(300_000, 0.001, 10)).toBeCloseTo(5);
  const jobs = watched(3, (step) => (step % 10 === 0 ? 50 : 0));
  expect([0, 1, 500].map((from) => jobs.rise(300_000, 0.001, from))).toEqual([50, 50, 50]);
});
