import { expect, test } from "vitest";
import { csvOf } from "./csv.ts";

test("quotes text, keeps numbers, and ends lines with CRLF", () => {
  expect(
    csvOf([
      ["a, b", 'say "hi"'],
      ["-3", "1.5"],
    ]),
  ).toBe('\uFEFF"a, b","say ""hi"""\r\n-3,1.5\r\n');
});

test.each([
  ["=1+1", "'=1+1"],
  ["+SUM(A1)", "'+SUM(A1)"],
  ["-2+3", "'-2+3"],
  ["@A1", "'@A1"],
  ["  =1", "'  =1"],
  ["＝1", "'＝1"],
  ["rack 1;=1+1", "rack 1;'=1+1"],
  ["a\n=1", "a\n'=1"],
  ["web-01 = db", "web-01 = db"],
])("%j stays text", (text, written) => {
  expect(csvOf([[text]])).toBe(`\uFEFF"${written}"\r\n`);
});
