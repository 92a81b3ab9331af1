import { expect, test } from "vitest";
import { isDoneWithin } from "./bounded.ts";
import { Tally } from "./tally.ts";

test("stops an endless loop and keeps its results", () => {
  let rounds = 0;
  const isDone = isDoneWithin(50, () => {
    for (;;) rounds += 1;
  });
  expect(isDone).toBe(false);
  expect(rounds).toBeGreaterThan(0);
});

test("returns true for completed work, and passes on its errors", () => {
  expect(isDoneWithin(10_000, () => undefined)).toBe(true);
  const failure = new TypeError("a defect");
  expect(() => {
    isDoneWithin(10_000, () => {
      throw failure;
    });
  }).toThrow(failure);
});

test("a packet is slow only if it is slow repeatedly", () => {
  const tally = new Tally();
  tally.time(80, 60, 1, () => 2);
  tally.time(7, 60, 2, () => 9);
  tally.time(6, 60, 3, () => 6);
  expect(tally.figures.slowest).toEqual({ ms: 7, bytes: 60, which: 2 });
});

test("counts all defects and keeps the first ones", () => {
  const tally = new Tally();
  for (let index = 0; index < 30; index += 1) tally.addDefect({ index, message: "broken", hex: "00" });
  expect(tally.figures.untypedErrors).toBe(30);
  expect(tally.defects.map(({ index }) => index)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
});
