/**
 * Checks that pure packages do not use time, randomness or effects, except as arguments. Plans are replayed and
 * compared, so the same input must always give the same output.
 *
 * `new Date(value)` is allowed, `new Date()` reads the clock. Tests and fixtures (*.fixture.ts) of a pure package may
 * read files and run programs. Other code must not import fixtures.
 */
import { builtinModules } from "node:module";
import { importsOf } from "./imports.ts";
import { isTest, type SourceFile } from "./repository.ts";
import { isPure, packageOf } from "./packages.ts";
import { codeOf, type Token } from "./tokens.ts";

const builtins: ReadonlySet<string> = new Set(builtinModules);

const fixture = /\.fixture\.ts$/;

/** Globals with effects. */
const globals: ReadonlySet<string> = new Set([
  "process",
  "performance",
  "console",
  "fetch",
  "crypto",
  "globalThis",
  "setTimeout",
  "setInterval",
  "setImmediate",
]);

const members: Readonly<Record<string, readonly string[]>> = {
  Date: ["now"],
  Temporal: ["Now"],
  Math: ["random"],
  AbortSignal: ["timeout"],
};

export function impuritiesOf(file: SourceFile): readonly string[] {
  // Only tests may import the entry `testing` of a package (packages.ts).
  const isForTests = isTest(file.path) || fixture.test(file.path) || file.path.endsWith("/src/testing.ts");
  if (isForTests || !isPure(packageOf(file.path) ?? "")) return [];
  const modules = importsOf(file.text)
    .filter(({ specifier }) => specifier.startsWith("node:") || builtins.has(specifier) || fixture.test(specifier))
    .map(({ specifier, line }) => ({ what: specifier, line }));
  return [...modules, ...effectsOf(codeOf(file.text))].map(
    ({ what, line }) => `${file.path}:${line}: ${what} in a pure package`,
  );
}

function effectsOf(tokens: readonly Token[]): readonly { readonly what: string; readonly line: number }[] {
  const textAt = (index: number): string => (tokens[index]?.kind === "string" ? "" : (tokens[index]?.text ?? ""));
  return tokens.flatMap((token, index) => {
    const isMember = [".", "?."].includes(textAt(index - 1));
    if (token.kind !== "word" || isMember) return [];
    const isKey = textAt(index + 1) === ":" || (textAt(index + 1) === "?" && textAt(index + 2) === ":");
    if (globals.has(token.text) && !isKey) return [{ what: token.text, line: token.line }];
    const member = [".", "?."].includes(textAt(index + 1)) ? textAt(index + 2) : "";
    if (Object.hasOwn(members, token.text) && members[token.text]?.includes(member) === true) {
      return [{ what: `${token.text}.${member}`, line: token.line }];
    }
    return readsClock(token, index, textAt) ? [{ what: "Date without an argument", line: token.line }] : [];
  });
}

/** True for `new Date()`, `new Date` and `Date()`, but not for `new Date(value)` and the type `Date`. */
function readsClock(token: Token, index: number, textAt: (index: number) => string): boolean {
  if (token.text !== "Date") return false;
  const hasParenthesis = textAt(index + 1) === "(";
  const isNew = textAt(index - 1) === "new";
  return hasParenthesis ? textAt(index + 2) === ")" || !isNew : isNew;
}
