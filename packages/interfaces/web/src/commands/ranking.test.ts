import { expect, test } from "vitest";
import { distanceOf, wordsOf } from "./ranking.ts";

const names = ["Go to Hosts", "Migrate db-01", "old-db", "db-01", "webdb", "db"];
const found = (typed: string): readonly string[] =>
  names
    .map((name) => ({ name, distance: distanceOf([name], wordsOf(typed)) }))
    .filter(({ distance }) => distance < Infinity)
    .toSorted((one, other) => one.distance - other.distance)
    .map(({ name }) => name);

test("sorts by exact match, beginning of the name, beginning of a word, other matches", () => {
  expect(found("DB")).toEqual(["db", "db-01", "Migrate db-01", "old-db", "webdb"]);
});

test("all words must match, in any order", () => {
  expect(found("db mig")).toEqual(["Migrate db-01"]);
  expect(found("db hosts")).toEqual([]);
});

test("matches inside a word can be ignored", () => {
  expect(distanceOf(["Change the theme"], ["ha"])).toBeLessThan(Infinity);
  expect(distanceOf(["Change the theme"], ["ha"], Infinity)).toBe(Infinity);
});

test("the best of several names counts", () => {
  expect(distanceOf(["Go to Recommendations", "DRS"], wordsOf("drs"))).toBe(0);
});
