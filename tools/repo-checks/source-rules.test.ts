import { expect, test } from "vitest";
import { isTypeScript, readFiles } from "./repository.ts";
import { brokenRulesOf } from "./source-rules.ts";

const path = "packages/core/fabric/src/reach.test.ts";
const broken = (text: string, where = path) => brokenRulesOf({ path: where, text });

test.each([
  "// oxlint-disable-next-line no-shadow\n",
  "/* eslint-disable */",
  "// @ts-expect-error\n",
  "/** @ts-ignore */",
  "// oxfmt-ignore\n",
  "const a: any = 1;",
  "f(x as any);",
  "type A = readonly any[];",
  "const m = new Map<string, any>();",
  "test.only('a', f);",
  "describe.concurrent.skip('a', f);",
  "it.todo('a');",
  "xit('a', f);",
  "type MoveWish = {};",
  "const limits = { diskLookMs: 1 };",
  "class A { #news = []; }",
])("refused: %s", (text) => {
  expect(broken(text)).toHaveLength(1);
});

test("the same words are allowed in strings, as members and with a condition", () => {
  const text = `
    const message = "oxlint-disable any test.only"; // not any value
    await Promise.any(list); AbortSignal.any([a, b]); any(1); const o = { any: 1 };
    test.skipIf(!isRoot)("a", f); cursor.skip(3); iterator.only(2);
    lookUpAddress(readWorkbook(state.sight)); // addressBook
  `;
  expect(broken(text)).toEqual([]);
});

test("all TypeScript files of the repository follow the rules", () => {
  const sources = readFiles(isTypeScript);
  expect(sources.some((file) => file.path === "tools/repo-checks/source-rules.ts")).toBe(true);
  expect(sources.flatMap(brokenRulesOf)).toEqual([]);
});
