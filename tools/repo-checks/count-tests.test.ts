import { expect, test } from "vitest";
import { countRun, countSkipped, failuresOf, slowFilesOf } from "./count-tests.ts";

const file = (status: string, ...results: readonly string[]) => ({
  status,
  assertionResults: results.map((result) => ({ status: result })),
});
const report = (...testResults: readonly object[]) => JSON.stringify({ testResults });

test("sums passed, failed and skipped tests over all files", () => {
  const text = report(
    file("passed", "passed", "passed", "skipped"),
    file("failed", "failed", "passed", "todo", "pending"),
  );
  expect(countRun(text, 1)).toEqual({ passed: 3, failed: 1, skipped: 3 });
});

test("counts a file that cannot be loaded as one failure", () => {
  expect(countRun(report(file("failed"), file("passed", "passed")), 1)).toEqual({ passed: 1, failed: 1, skipped: 0 });
});

test("counts an exit code without a failed test, and a missing or incomplete report, as one failure", () => {
  expect(countRun(report(file("passed", "passed")), 1)).toEqual({ passed: 1, failed: 1, skipped: 0 });
  for (const text of [undefined, "", `{"testResults":[`, "{}"]) {
    expect(countRun(text, 0)).toEqual({ passed: 0, failed: 1, skipped: 0 });
  }
});

test("counts a list of tests as skipped, and a missing list as a failure", () => {
  expect(countSkipped(JSON.stringify([{ name: "a" }, { name: "b" }]))).toEqual({ passed: 0, failed: 0, skipped: 2 });
  expect(countSkipped(undefined)).toEqual({ passed: 0, failed: 1, skipped: 0 });
});

test("prints failures with their file and the first line of their error", () => {
  const text = JSON.stringify({
    testResults: [
      { name: "/somewhere/packages/a/src/fine.test.ts", status: "passed", assertionResults: [{ status: "passed" }] },
      {
        name: "/somewhere/packages/a/src/b.test.ts",
        status: "failed",
        assertionResults: [
          { status: "failed", fullName: "adds up", failureMessages: ["Error: 3 is not 4\n    at b.test.ts:3"] },
          { status: "passed", fullName: "is empty" },
          { status: "failed", fullName: "ends", failureMessages: ["Error: STACK_TRACE_ERROR\n    at b.test.ts:9"] },
        ],
      },
      {
        name: "/somewhere/tools/repo-checks/c.test.ts",
        status: "failed",
        message: "SyntaxError: what\nmore",
        assertionResults: [],
      },
    ],
  });
  expect(failuresOf(text)).toEqual([
    "packages/a/src/b.test.ts > adds up: Error: 3 is not 4",
    "packages/a/src/b.test.ts > ends: Error: it reached its time limit",
    "tools/repo-checks/c.test.ts: SyntaxError: what",
  ]);
  expect(failuresOf(undefined)).toEqual([]);
});

test("names the files above their budget, the slowest first, unless they are listed as slow", () => {
  const files = Object.entries({ quick: 5_000, slow: 5_100, slower: 9_000, "listed/a": 60_000 }).map(([name, ms]) => ({
    name: `/somewhere/tools/${name}.test.ts`,
    startTime: 100,
    endTime: 100 + ms,
  }));
  expect(slowFilesOf(report(...files), "# unit tools/\nunit tools/listed/\n")).toEqual([
    "above its budget of 5 s: tools/slower.test.ts, 9.0 s",
    "above its budget of 5 s: tools/slow.test.ts, 5.1 s",
  ]);
});
