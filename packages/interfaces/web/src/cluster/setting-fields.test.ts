import { expect, test } from "vitest";
import { draftOf, fieldSpecs, valueOf } from "./setting-fields.ts";

const roundTrip = (path: string, value: number): readonly unknown[] => {
  const spec = fieldSpecs[path];
  if (spec === undefined) throw new Error(`${path} has no label`);
  const draft = draftOf({ value }, spec);
  return [draft, valueOf(draft, { usual: value }, spec)];
};

test("ratios are shown in percent and times in minutes, and are stored unchanged", () => {
  expect(roundTrip("power.lowRatio", 0.57)).toEqual(["57", 0.57]);
  expect(roundTrip("power.lowRatio", 0.07)).toEqual(["7", 0.07]);
  expect(roundTrip("power.sleepWindowMs", 2_400_000)).toEqual(["40", 2_400_000]);
  expect(roundTrip("power.sleepWindowMs", 10_000)[0]).toBe("0.167");
  expect(roundTrip("power.minHosts", 3)).toEqual(["3", 3]);
});

test("text that is not a number is sent as text, so that the service explains what it expects", () => {
  expect(valueOf("many", { usual: 3 }, { label: "Always on" })).toBe("many");
  expect(valueOf("", { usual: 3 }, { label: "Always on" })).toBe("");
});

test("yes and no are stored as booleans", () => {
  const spec = { label: "Delete old images" };
  expect([true, false].map((value) => valueOf(draftOf({ value }, spec), { usual: false }, spec))).toEqual([
    true,
    false,
  ]);
});
