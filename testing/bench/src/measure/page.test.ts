import { expect, test } from "vitest";
import { withTables } from "./page.ts";

const page =
  "# Page\n\n## One\n\nBefore.\n\n| a |\n|---|\n| old |\n\nAfter.\n\n## Text\n\nNo table.\n\n## Two\n\n| b |\n|---|\n";

test("replaces only the table under the heading", () => {
  const rows = [
    ["work", "time"],
    ["$& copy", "2 s"],
  ];
  expect(withTables(page, { One: rows })).toBe(
    page.replace("| a |\n|---|\n| old |\n", () => "| work | time |\n|---|---:|\n| $& copy | 2 s |\n"),
  );
});

test.for(["Text", "Three"])("refuses the heading %s, which has no table", (heading) => {
  expect(() => withTables(page, { [heading]: [["a"]] })).toThrow(heading);
});
