import { expect, test } from "vitest";
import { withVariableDefaults } from "./variables.ts";

test.each([
  ["${X:=b}:eth1", "b:eth1"],
  ["${X:-b}", "b"],
  ["${X=b}${Y-c}", "bc"],
  ["${X:+b}${Y+c}!", "!"],
  ["${X:=}", ""],
  ["${OUTER:-${INNER:=deep}}-${Z:=x}", "deep-x"],
  ["{ a: ${X:=b} }", "{ a: b }"],
  ["$${X:=b}", "${X:=b}"],
  ["${X}", "${X}"],
  ["$X costs 5$", "$X costs 5$"],
  ["${1:=b}", "${1:=b}"],
  ["${X:=never closed", "${X:=never closed"],
])("withVariableDefaults replaces %s with %s", (text, expected) => {
  expect(withVariableDefaults(text)).toBe(expected);
});
