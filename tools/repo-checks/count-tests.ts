/**
 * Prints "PASSED FAILED SKIPPED" for ./test.
 *
 *     count-tests.ts REPORT EXIT_CODE     counts the tests in Vitest's JSON report
 *     count-tests.ts --skip LIST          counts all tests of `vitest list --json` as skipped
 *     count-tests.ts --failures REPORT    prints a line for each failure: file, test, first line of the error
 *     count-tests.ts --slow REPORT        prints the unit files above their budget that main-tests.list does not name
 *
 * A run can fail without a failed test: a file cannot be loaded, an error occurs outside of a test, or the report is
 * missing. Each of these counts as one failure.
 */
import { readFileSync, realpathSync } from "node:fs";
import { pathToFileURL } from "node:url";

export type Counts = { readonly passed: number; readonly failed: number; readonly skipped: number };

export function countRun(report: string | undefined, exitCode: number): Counts {
  const files = membersOf(parse(report), "testResults");
  if (files === undefined) return { passed: 0, failed: 1, skipped: 0 };
  let passed = 0;
  let failed = 0;
  let skipped = 0;
  for (const file of files) {
    const statuses = (membersOf(file, "assertionResults") ?? []).map((result) => memberOf(result, "status"));
    const failures = statuses.filter((status) => status === "failed").length;
    passed += statuses.filter((status) => status === "passed").length;
    skipped += statuses.filter((status) => status !== "passed" && status !== "failed").length;
    failed += failures === 0 && memberOf(file, "status") === "failed" ? 1 : failures;
  }
  return { passed, failed: failed === 0 && exitCode !== 0 ? 1 : failed, skipped };
}

export function failuresOf(report: string | undefined): readonly string[] {
  return (membersOf(parse(report), "testResults") ?? []).flatMap((file) => {
    const name = pathOf(file);
    const failed = (membersOf(file, "assertionResults") ?? []).filter((test) => memberOf(test, "status") === "failed");
    if (failed.length === 0 && memberOf(file, "status") === "failed")
      return [`${name}: ${firstLine(textOf(file, "message"))}`];
    return failed.map((test) => {
      const [message] = membersOf(test, "failureMessages") ?? [];
      return `${name} > ${textOf(test, "fullName")}: ${firstLine(typeof message === "string" ? message : "")}`;
    });
  });
}

/** The duration of a unit file in `./test`. Exceeding it fails nothing, because the speed of machines varies. */
const FILE_BUDGET_MS = 5_000;

/** @param list the text of main-tests.list, whose unit files may be slow. */
export function slowFilesOf(report: string | undefined, list: string): readonly string[] {
  const listed = list.match(/(?<=^unit +)\S+/gm) ?? [];
  return (membersOf(parse(report), "testResults") ?? [])
    .map((file) => ({
      path: pathOf(file),
      ms: Number(memberOf(file, "endTime")) - Number(memberOf(file, "startTime")),
    }))
    .filter(({ path, ms }) => ms > FILE_BUDGET_MS && !listed.some((start) => path.startsWith(start)))
    .toSorted((one, other) => other.ms - one.ms)
    .map(({ path, ms }) => `above its budget of ${FILE_BUDGET_MS / 1_000} s: ${path}, ${(ms / 1_000).toFixed(1)} s`);
}

const pathOf = (file: unknown): string =>
  textOf(file, "name").replace(/^.*?\/(?=(?:packages|libraries|testing|tools)\/)/, "");

/** A missing or invalid list counts as one failure, because some test files could not be loaded. */
export function countSkipped(list: string | undefined): Counts {
  const tests = parse(list);
  return Array.isArray(tests) ? { passed: 0, failed: 0, skipped: tests.length } : { passed: 0, failed: 1, skipped: 0 };
}

function parse(text: string | undefined): unknown {
  try {
    return text === undefined ? undefined : JSON.parse(text);
  } catch {
    return undefined;
  }
}

function memberOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}

function textOf(value: unknown, name: string): string {
  const found = memberOf(value, name);
  return typeof found === "string" ? found : "";
}

/** Vitest reports "STACK_TRACE_ERROR" instead of a message for a test that timed out. */
const firstLine = (text: string): string =>
  (text.trimStart().split("\n", 1)[0] ?? "")
    .replace("STACK_TRACE_ERROR", "it reached its time limit")
    .slice(0, LINE_CHARACTERS);
const LINE_CHARACTERS = 300;

function membersOf(value: unknown, name: string): readonly unknown[] | undefined {
  const found = memberOf(value, name);
  return Array.isArray(found) ? found : undefined;
}

export function readText(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
}

function main([first = "", second = ""]: readonly string[]): void {
  if (first === "--failures") {
    for (const line of failuresOf(readText(second))) process.stdout.write(`FAILED ${line}\n`);
    return;
  }
  if (first === "--slow") {
    const list = readFileSync(new URL("main-tests.list", import.meta.url), "utf8");
    for (const line of slowFilesOf(readText(second), list)) process.stdout.write(`${line}\n`);
    return;
  }
  const counts = first === "--skip" ? countSkipped(readText(second)) : countRun(readText(first), Number(second));
  process.stdout.write(`${counts.passed} ${counts.failed} ${counts.skipped}\n`);
}

if (import.meta.url === pathToFileURL(realpathSync(process.argv[1] ?? ".")).href) main(process.argv.slice(2));
