import { expect, test } from "vitest";
import { withPlainNumbers } from "./plain-numbers.ts";

const converted = (column: readonly string[]) => withPlainNumbers(column.map((text) => [text])).flat();

test("moves the unit to the header", () => {
  expect(converted(["Size", "1,024 GiB", "", "0.25 GiB"])).toEqual(["Size (GiB)", "1024", "", "0.25"]);
  expect(converted(["Time", "950 ms", "12 min 34 s"])).toEqual(["Time (s)", "0.95", "754"]);
});

test.each(["web 1", "2 s", "2 GiB 4 GiB", "2 GiB free"])("keeps a column of sizes with the cell %j", (other) => {
  expect(converted(["Size", "1 GiB", other])).toEqual(["Size", "1 GiB", other]);
});
