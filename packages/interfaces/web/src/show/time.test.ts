import { expect, test } from "vitest";
import { readersTime } from "./time.ts";

const winter = Date.parse("2026-12-21T23:30:05Z");

test("times are in the user's time zone, with its name", () => {
  const berlin = readersTime("Europe/Berlin");
  expect(berlin.moment(winter)).toBe("22 Dec 2026, 00:30:05 CET");
  expect([berlin.timeOfDay(winter), berlin.dayAndTime(winter)]).toEqual(["00:30:05", "22 Dec, 00:30"]);
  expect(berlin.dayAndClock(winter)).toBe("22 Dec, 00:30:05");
  expect(readersTime("UTC").moment(winter)).toBe("21 Dec 2026, 23:30:05 UTC");
  expect(readersTime("UTC").zone).toBe("UTC");
});
