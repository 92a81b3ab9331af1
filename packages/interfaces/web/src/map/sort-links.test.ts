import { expect, test } from "vitest";
import { sortLinks } from "./sort-links.ts";

const link = (id: string, out: number | null, back: number | null) => ({
  id,
  a: "a",
  b: "b",
  isUp: true,
  capacityBps: 1e9,
  aToB: { bps: null, ratio: out },
  bToA: { bps: null, ratio: back },
});
const links = [link("unknown", null, null), link("low", 0.1, 0.2), link("full", 0.1, 0.9), link("half", 0.5, null)];
const idsBy = (by: string, isDescending: boolean) =>
  sortLinks(links, new Map(), { by, isDescending }).map(({ id }) => id);

test("the fullest link comes first, in whichever direction, and unknown ones last", () => {
  expect(idsBy("load", true)).toEqual(["full", "half", "low", "unknown"]);
  expect(idsBy("outbound", false)).toEqual(["full", "low", "half", "unknown"]);
  expect(idsBy("name", false)).toEqual(["full", "half", "low", "unknown"]);
});
