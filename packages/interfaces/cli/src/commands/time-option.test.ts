import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { timeOf } from "./time-option.ts";

const now = new Date("2026-03-10T12:00:00Z");
beforeEach(() => void vi.stubEnv("TZ", "Europe/Berlin"));
afterEach(() => vi.unstubAllEnvs());

it.each([
  ["yesterday", "2026-03-08T23:00"],
  ["Today", "2026-03-09T23:00"],
  ["yesterday 18:30", "2026-03-09T17:30"],
  ["9:15", "2026-03-10T08:15"],
  ["2h", "2026-03-10T10:00"],
  ["90 min", "2026-03-10T10:30"],
  ["3 days ago", "2026-03-07T12:00"],
  ["an hour ago", "2026-03-10T11:00"],
  ["2026-07-01", "2026-06-30T22:00"],
  ["2026-03-01 14:05:00", "2026-03-01T13:05"],
  ["2026-03-01T12:00:00Z", "2026-03-01T12:00"],
  ["2026-03-01T12:00:00.000+02:00", "2026-03-01T10:00"],
])("%s is %s in UTC", (text, time) => {
  expect(timeOf("--since", text, now)).toBe(`${time}:00.000Z`);
});

it.each(["", "soon", "5", "2 months", "25:00", "2026-02-30", "2026-02-30T12:00:00Z"])(
  "%j is refused with the option",
  (text) => {
    expect(() => timeOf("--since", text, now)).toThrow(`--since "${text}" is not a time`);
  },
);
