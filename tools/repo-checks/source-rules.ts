/** Rules for TypeScript files that the linter does not support or that comments could disable. */
import { isTest, type SourceFile } from "./repository.ts";
import { scan, type Token } from "./tokens.ts";

export function brokenRulesOf(file: SourceFile): readonly string[] {
  const tokens = scan(file.text);
  const code = tokens.filter((token) => token.kind !== "comment");
  return [
    ...at(file, tokens.filter(isWaiver), "a waiver: fix the code or change the rule for all"),
    ...at(file, anyTypes(code), "the type any: use unknown and check the value"),
    ...code.flatMap((token) => metaphorsIn(token).flatMap((advice) => at(file, [token], advice))),
    ...(isTest(file.path) ? at(file, mutedTests(code), "a skipped or focused test") : []),
  ];
}

function at(file: SourceFile, tokens: readonly Token[], what: string): readonly string[] {
  return tokens.map(({ line }) => `${file.path}:${line}: ${what}`);
}

const WAIVERS =
  /(?:ox|es|ts)lint-(?:disable|enable)|@ts-(?:ignore|expect-error|nocheck)|(?:prettier|oxfmt)-ignore|(?:v8|c8|istanbul) ignore|@knipignore/;

function isWaiver(token: Token): boolean {
  return token.kind === "comment" && WAIVERS.test(token.text);
}

function anyTypes(code: readonly Token[]): readonly Token[] {
  return code.filter((token, index) => {
    if (token.kind !== "word" || token.text !== "any") return false;
    const before = code[index - 1]?.text ?? "";
    const after = code[index + 1]?.text ?? "";
    return before !== "." && before !== "?." && after !== "(" && after !== ":";
  });
}

const USUAL_TERMS: ReadonlyMap<string, string> = new Map([
  ["book", "registry, cache or index"],
  ["heir", "successor"],
  ["look", "poll, sample or observe"],
  ["news", "events or notification"],
  ["patience", "timeout"],
  ["sight", "observation"],
  ["strike", "kill point or fault"],
  ["tell", "report, print or read"],
  ["wish", "request"],
]);

/** Checks names of several words and private names. A single word can be a published field, or text in JSX. */
function metaphorsIn({ kind, text }: Token): readonly string[] {
  if (kind !== "word" || !/^#|[a-z][A-Z]/.test(text)) return [];
  const words = text.replaceAll(/[lL]ookUp/g, "Lookup").match(/[A-Z]?[a-z]+/g) ?? [];
  return words.flatMap((word) => {
    const usual = USUAL_TERMS.get(word.toLowerCase());
    return usual === undefined ? [] : [`the word "${word}" in ${text}: use ${usual}`];
  });
}

const RUNNERS: ReadonlySet<string> = new Set(["it", "test", "describe", "suite", "bench"]);
const MUTES: ReadonlySet<string> = new Set(["skip", "only", "todo"]);
const MUTED_RUNNERS: ReadonlySet<string> = new Set(["fit", "fdescribe", "xit", "xtest", "xdescribe"]);

/**
 * For example `test.only`, `describe.concurrent.skip`, `xit(`. Conditional skips (`skipIf`) are allowed, because they
 * are counted.
 */
function mutedTests(code: readonly Token[]): readonly Token[] {
  return code.filter((token, index) => {
    if (token.kind !== "word") return false;
    if (MUTED_RUNNERS.has(token.text)) return code[index + 1]?.text === "(";
    return MUTES.has(token.text) && RUNNERS.has(chainRoot(code, index)?.text ?? "");
  });
}

function chainRoot(code: readonly Token[], index: number): Token | undefined {
  let root = index;
  while (code[root - 1]?.text === "." && code[root - 2]?.kind === "word") root -= 2;
  return root === index ? undefined : code[root];
}
