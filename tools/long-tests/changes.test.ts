import { expect, test } from "vitest";
import { affectedParts } from "./changes.ts";
import { parseParts } from "./parts.ts";

const parts = parseParts(`
[moves] -
tests/moves.lab.test.ts
[updates] -
subjects /updates/
tests/updates.lab.test.ts
[manual] -
subjects * /docs/
tests/manual.lab.test.ts
[runs] -
simulate 1 crash-anywhere
`);

const sources = Object.entries({
  "tests/moves.lab.test.ts": 'import "./site.fixture.ts";',
  "tests/site.fixture.ts": 'new URL("server.fixture.ts", import.meta.url);',
  "testing/crash-runs/src/index.ts": 'import "@trunkline/controller";',
  "controller/src/index.ts": 'import "./updates/plan.ts"; import "./move.ts";',
  "controller/package.json": '{ "name": "@trunkline/controller", "exports": { ".": { "source": "./src/index.ts" } } }',
  "cli/src/index.ts": 'import "./print.ts";',
}).map(([path, text]) => ({ path, text }));

test.each([
  ["tests/updates.lab.test.ts", "updates"],
  ["tests/site.fixture.ts", "moves"],
  ["tests/server.fixture.ts", "moves"],
  ["controller/src/updates/plan.test.ts", ""],
  ["controller/src/updates/plan.ts", "updates manual runs"],
  ["controller/src/move.ts", "moves updates manual runs"],
  ["cli/src/print.ts", "moves updates manual"],
  ["docs/start.md", "manual"],
  ["CONTRIBUTING.md", ""],
  ["tests/not-imported.fixture.ts", "moves updates manual runs"],
  ["package-lock.json", "moves updates manual runs"],
])("a change of %s affects %j", (path, expected) => {
  const names = affectedParts(parts, [path], sources).map(({ name }) => name);
  expect(names.join(" ")).toBe(expected);
});
