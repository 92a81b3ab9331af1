import { expect, it } from "vitest";
import { quantitiesIn } from "./number-text.ts";

const valuesOf = (text: string): readonly number[] => quantitiesIn(text).map(({ value }) => value);

it.each([
  ["16384", [16_384]],
  ["-3", [-3]],
  ["16,384.5", [16_384.5]],
  ["16.384,5", [16_384.5]],
  ["1'234'567", [1_234_567]],
  ["1 234 567", [1_234_567]],
  ["1.234.567", [1_234_567]],
  ["12,5", [12.5]],
  ["0.75", [0.75]],
  ["1,6384E+04", [16_384]],
  ["16.384", [16_384, 16.384]],
  ["16,384", [16_384, 16.384]],
  ["", []],
  ["-", []],
  ["1.2.3", []],
  ["1,23,456", []],
  ["12,5.5,5", []],
  ["#N/A", []],
  ["2026-01-02", []],
] as const)("the text %j can mean %j", (text, values) => {
  expect(valuesOf(text)).toEqual(values);
});

it("recognises units with and without a space", () => {
  expect(quantitiesIn("16 GB")).toEqual([{ value: 16, unit: "gb" }]);
  expect(quantitiesIn("35%")).toEqual([{ value: 35, unit: "%" }]);
});
