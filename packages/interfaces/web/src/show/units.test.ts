import { expect, test } from "vitest";
import { ago, duration, gibibytes, megabits, percent, plural, dataSize } from "./units.ts";

test("counts have the right noun and thousands separators", () => {
  expect([0, 1, 36_815].map((count) => plural(count, "VLAN"))).toEqual(["0 VLANs", "1 VLAN", "36,815 VLANs"]);
  expect(plural(2, "entry", "entries")).toBe("2 entries");
});

test("unknown values are a dash, never zero", () => {
  expect([percent(null), gibibytes(undefined), megabits(null), duration(null)]).toEqual(["–", "–", "–", "–"]);
  expect([percent(0), gibibytes(0), megabits(0), duration(0)]).toEqual(["0 %", "0 GiB", "0 Mbit/s", "0 ms"]);
});

test("each quantity has one unit; durations have the most readable one", () => {
  expect([percent(0.426), gibibytes(4_608), megabits(1_234_000_000)]).toEqual(["43 %", "4.5 GiB", "1,234 Mbit/s"]);
  expect([dataSize(3 * 2 ** 29), dataSize(null)]).toEqual(["1.5 GiB", "–"]);
  expect([999, 12_340, 754_000, 7_500_000].map(duration)).toEqual(["999 ms", "12.3 s", "12 min 34 s", "2 h 5 min"]);
  expect([400, 59_999, 60_000, 3_600_000, 172_800_000].map(ago)).toEqual([
    "now",
    "59 s ago",
    "1 min ago",
    "1 h ago",
    "2 days ago",
  ]);
});

test("small sizes remain distinguishable", () => {
  expect([120, 145, 256, 512].map(gibibytes)).toEqual(["0.12 GiB", "0.14 GiB", "0.25 GiB", "0.5 GiB"]);
});
