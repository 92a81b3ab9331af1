import { expect, test } from "vitest";
import { chordsOf } from "./chords.ts";

const known = new Set(["g h", "g v", "?", "j"]);

test("two keys within the time limit are one shortcut; slower ones are not", () => {
  const chords = chordsOf(() => known, 1_000);
  expect([chords.press("g", 0), chords.press("h", 900)]).toEqual([undefined, "g h"]);
  expect([chords.press("g", 5_000), chords.press("h", 6_001)]).toEqual([undefined, undefined]);
});

test("a single key works immediately, even after the first key of an unknown sequence", () => {
  const chords = chordsOf(() => known, 1_000);
  expect([chords.press("?", 0), chords.press("g", 1), chords.press("j", 2), chords.press("v", 3)]).toEqual([
    "?",
    undefined,
    "j",
    undefined,
  ]);
});
