import { expect, test } from "vitest";
import { circularImport } from "./circular-imports.ts";
import { isTypeScript, readFiles } from "./repository.ts";

test("files do not import each other in a circle", () => {
  expect(circularImport(readFiles(isTypeScript))).toEqual([]);
});

test("a circle of types is found", () => {
  const files = [
    { path: "a/one.ts", text: `import type { Two } from "./two.ts";` },
    { path: "a/two.ts", text: `export * from "../b/three.ts";` },
    { path: "b/three.ts", text: `import { one } from "../a/one.ts";` },
  ];
  expect(circularImport(files)).toEqual(["a/one.ts", "a/two.ts", "b/three.ts", "a/one.ts"]);
  expect(circularImport(files.slice(0, 2))).toEqual([]);
});
