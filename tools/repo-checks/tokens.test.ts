import { expect, test } from "vitest";
import { codeOf, scan } from "./tokens.ts";

const words = (source: string): readonly string[] =>
  codeOf(source).flatMap((token) => (token.kind === "word" ? [token.text] : []));

test("recognizes comments and strings that contain each other's delimiters", () => {
  expect(words(`a; // any "b\n/* c // */ d; "/* e" ; '// f' ; g`)).toEqual(["a", "d", "g"]);
});

test("scans the expressions of a template as code, including nested templates", () => {
  expect(words("x`one ${two({ three: `four ${five}` })} six` + seven")).toEqual(["x", "two", "three", "five", "seven"]);
});

test("distinguishes regular expressions from divisions", () => {
  expect(words(`const r = /it's [/"] any/gu; const q = total / count; call(/x"/, y)`)).toEqual([
    "const",
    "r",
    "const",
    "q",
    "total",
    "count",
    "call",
    "y",
  ]);
});

test("counts lines in comments, templates and escapes", () => {
  const source = "/* one\n two */ a\n`t\n${b}\n` + 'it\\'s'\nc";
  expect(scan(source).flatMap((token) => (token.kind === "word" ? [`${token.text}${token.line}`] : []))).toEqual([
    "a2",
    "b4",
    "c6",
  ]);
});

test("accepts incomplete input", () => {
  for (const source of ["/* a", "'a", "`a", "`${a", "/a", "'\\", "`\\"]) expect(scan(source).length).toBeGreaterThan(0);
});
