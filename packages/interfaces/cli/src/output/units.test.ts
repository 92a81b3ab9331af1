import { afterEach, expect, it, vi } from "vitest";
import { duration, localTime, memory, percent, rate, roughly, size } from "./units.ts";

afterEach(() => vi.unstubAllEnvs());

it.each([
  [duration(999.6), "1 s"],
  [duration(11_576), "11.6 s"],
  [duration(59_990), "1 min 0 s"],
  [duration(5_400_000), "1 h 30 min"],
  [duration(undefined), "–"],
  [roughly(9_120.4), "9.1 s"],
  [roughly(74_101), "74 s"],
  [roughly(120_000), "2 min"],
  [percent(0.25650736611147745), "26 %"],
  [percent(-0.0001), "0 %"],
  [memory(4_096), "4 GiB"],
  [memory(256), "256 MiB"],
  [size(1.5 * 2 ** 30), "1.5 GiB"],
  [rate(9_236e6), "9.24 Gbit/s"],
  [rate(64e6), "64 Mbit/s"],
  [rate(null), "–"],
])("prints %s", (text, expected) => {
  expect(text).toBe(expected);
});

it("prints times in the zone of the user", () => {
  vi.stubEnv("TZ", "Europe/Berlin");
  expect(localTime("2026-07-01T22:30:05.123Z")).toBe("2026-07-02 00:30:05");
});
