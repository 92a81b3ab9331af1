/**
 * Messages must refer to pages with the command that prints them, because users of a package do not know where docs/
 * is.
 */
import { basename } from "node:path";
import { expect, test } from "vitest";
import { isInPackageSource } from "./packages.ts";
import { isTest, isTypeScript, readFiles, type SourceFile } from "./repository.ts";
import { scan } from "./tokens.ts";

const topics = new Set([
  ...readFiles((path) => /^docs\/.*\.md$/.test(path)).map(({ path }) => basename(path, ".md")),
  ...readFiles((path) => path === "docs/aliases.json").flatMap(({ text }) => Object.keys(JSON.parse(text) as object)),
]);

function wrongPagesOf({ path, text }: SourceFile): readonly string[] {
  return scan(text)
    .filter(({ kind }) => kind === "string")
    .flatMap(({ text: message, line }) =>
      [
        ...[...message.matchAll(/\bdocs\/(?:\w+\/)?([\w-]+)\.md\b/g)].map(([, page]) => `say: trunkline help ${page}`),
        ...[...message.matchAll(/\btrunkline help ([a-z][a-z-]*)/g)].flatMap(([, page = ""]) =>
          topics.has(page) ? [] : [`there is no page ${page}`],
        ),
      ].map((problem) => `${path}:${line}: ${problem}`),
    );
}

test.each([
  ['"see: trunkline help migrate"', []],
  ['"see: trunkline help mvoes"', ["a.ts:1: there is no page mvoes"]],
  ["`${1} (docs/tasks/migrate.md)`", ["a.ts:1: say: trunkline help migrate"]],
  ["// docs/tasks/migrate.md", []],
])("%s", (text, problems) => {
  expect(wrongPagesOf({ path: "a.ts", text })).toEqual(problems);
});

test("all messages refer to existing pages", () => {
  const sources = readFiles(
    (path) => isInPackageSource(path) && isTypeScript(path) && !isTest(path) && !path.includes(".fixture."),
  );
  expect(sources.length).toBeGreaterThan(100);
  expect(sources.flatMap(wrongPagesOf)).toEqual([]);
});
