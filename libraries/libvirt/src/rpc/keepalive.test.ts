import { expect, test } from "vitest";
import { SilenceCounter } from "./keepalive.ts";

test("an active peer gets no pings", () => {
  const silence = new SilenceCounter(2);
  for (let tick = 0; tick < 10; tick++) {
    silence.heard();
    expect(silence.tick()).toBe("rest");
  }
});

test("a silent peer counts as dead after the maximum number of pings", () => {
  const silence = new SilenceCounter(2);
  expect([1, 2, 3, 4].map(() => silence.tick())).toEqual(["rest", "ping", "ping", "dead"]);
});

test("any received data resets the counter", () => {
  const silence = new SilenceCounter(2);
  expect([1, 2, 3].map(() => silence.tick())).toEqual(["rest", "ping", "ping"]);
  silence.heard();
  expect([1, 2, 3, 4].map(() => silence.tick())).toEqual(["rest", "ping", "ping", "dead"]);
});
