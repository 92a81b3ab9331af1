import { expect, test } from "vitest";
import { limits } from "./limits.ts";
import { readImportInput } from "./read-input.ts";

test.each<readonly [string, string, unknown]>([
  ["JSON", '{ "a": [1] }', { a: [1] }],
  ["JSON with a byte order mark", '\uFEFF\n[{ "a": 1 }]', [{ a: 1 }]],
  ["YAML", "a: [1]\n", { a: [1] }],
  ["YAML with lines that end in carriage returns", "a:\r  b: 1\rc: 2\r", { a: { b: 1 }, c: 2 }],
  ["YAML with no-break spaces", "a:\u00A0{ b:\u00A01 }", { a: { b: 1 } }],
  ["a code block", '```json\n{ "a": 1 }\n```\n', { a: 1 }],
  ["YAML that begins like JSON", "{ a: 1, b: [x, y] }", { a: 1, b: ["x", "y"] }],
  [
    "YAML with merge keys",
    "x: &x { kind: linux }\nn1: { <<: *x, image: i }\n",
    { x: { kind: "linux" }, n1: { kind: "linux", image: "i" } },
  ],
])("an import accepts %s", (_what, text, data) => {
  expect(readImportInput(text, "file")).toEqual(data);
});

test("an import reads long JSON, and rejects input that is too long for YAML", () => {
  const items = `"${"x".repeat(1000)}",`.repeat(limits.importYamlCharacters / 1000);
  expect(readImportInput(`[${items}1]`, "long.json")).toHaveLength(items.split(",").length);
  // Both texts are valid YAML, so the errors show that the slow YAML parser did not run.
  expect(() => readImportInput(`a: [${items}1]`, "long.yml")).toThrow("the maximum for YAML");
  expect(() => readImportInput(`{ a: [${items}1] }`, "long.yml")).toThrow("is not JSON");
});

test("an import reports that a file is empty", () => {
  expect(() => readImportInput("\n", "empty.yml")).toThrow("empty.yml is empty");
});

test("an import rejects content that is neither YAML nor JSON, and names the file", () => {
  expect(() => readImportInput("a: [1", "broken.yml")).toThrow(/^broken\.yml is neither YAML nor JSON: /);
});
