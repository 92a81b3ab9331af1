import { expect, test } from "vitest";
import { isTypeScript, readFiles } from "./repository.ts";
import { exceptions, timeOfDayUsesOf, usesIn } from "./time-of-day.ts";

const usesOf = (text: string) => timeOfDayUsesOf({ path: "packages/service/controller/src/a.ts", text });

test.each([
  "const ms = Date.parse(now) - 5;",
  "const isOld = reading.readAt < limit;",
  "const isLater = first >= stop.at;",
  "const order = one.since.localeCompare(other);",
])("refused: %s", (text) => {
  expect(usesOf(text)).toHaveLength(1);
});

test.each([
  "const isOld = msSince(clock, readAt) > limits.freshMs;",
  "for (let at = 0; at < count; at += 1) visit(at);",
  "const times = all.map((one) => one.readAt); // Date",
])("allowed: %s", (text) => {
  expect(usesOf(text)).toEqual([]);
});

const files = readFiles(isTypeScript);

test("no decision calculates with the time of day", () => {
  expect(files.flatMap(timeOfDayUsesOf)).toEqual([]);
});

test("each exception is needed", () => {
  const isNeeded = (path: string): boolean =>
    files.some((file) => file.path.endsWith(`/${path}`) && usesIn(file).length > 0);
  expect(
    Object.values(exceptions)
      .flat()
      .filter((path) => !isNeeded(path)),
  ).toEqual([]);
});
