import { expect, it } from "vitest";
import { readBashLine } from "./bash-line.ts";

const breaks = " \t\n\"'@><=;|&(:";

it.each([
  ["trunkline migrate we", ["migrate"], "we"],
  ["trunkline migrate ", ["migrate"], ""],
  [String.raw`trunkline migrate my\ vm "a b" 'c "d'e `, ["migrate", "my vm", "a b", 'c "de'], ""],
  [String.raw`trunkline "a\b\"c" '' x`, [String.raw`a\b"c`, ""], "x"],
  ['trunkline migrate "my v', ["migrate"], "my v"],
])("a command line is split into words like in bash: %s", (line, words, current) => {
  expect(readBashLine(line, breaks)).toMatchObject({ words, current });
});

it.each([
  ["trunkline migrate we", "web-1", "web-1"],
  ["trunkline migrate we", "db-1", undefined],
  ["trunkline migrate m", "my vm's $1", String.raw`my\ vm\'s\ \$1`],
  ["trunkline migrate 'm", "my vm's $1", String.raw`my vm'\''s $1`],
  ['trunkline migrate "m', 'my "vm" $1', String.raw`my \"vm\" \$1`],
  ["trunkline migrate --to=h", "--to=h1", "h1"],
  ["trunkline batch run vm1=", "vm1=h 1", String.raw`h\ 1`],
  ["trunkline migrate u@", "u@v", "@v"],
  ["trunkline migrate ä", "ärger", "ärger"],
])("readline completes %s to %s by %s", (line, word, completed) => {
  expect(readBashLine(line, breaks).completed(word)).toBe(completed);
});
