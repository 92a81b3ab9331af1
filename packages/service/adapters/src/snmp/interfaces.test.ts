import { expect, it } from "vitest";
import { speedOf } from "./interfaces.ts";
import { toNumber } from "./row.ts";

it.each([
  ["ifSpeed if it can express the value", 1_000_000_000, 1_000, 1_000_000_000],
  ["ifHighSpeed above the maximum of ifSpeed", 4_294_967_295, 10_000, 10_000_000_000],
  ["ifHighSpeed if ifSpeed has wrapped around", 1_410_065_408, 10_000, 10_000_000_000],
  ["ifSpeed if ifHighSpeed is in bit/s", 100_000_000, 100_000_000, 100_000_000],
  ["ifSpeed if ifHighSpeed is zero", 1_000_000_000, 0, 1_000_000_000],
  ["unknown if ifSpeed is at its maximum and ifHighSpeed is zero", 4_294_967_295, 0, undefined],
  ["unknown if both are zero", 0, 0, undefined],
  ["unknown if ifHighSpeed is at its maximum", 0, 4_294_967_295, undefined],
])("the speed of a port is %s", (_, plain, high, speed) => {
  expect(speedOf(plain, high)).toBe(speed);
});

it("reads numbers in text form, and ignores other text", () => {
  const numbers = ["1000000000", "up", ""].map((text) => toNumber(new TextEncoder().encode(text)));
  expect(numbers).toEqual([1_000_000_000, undefined, undefined]);
});
