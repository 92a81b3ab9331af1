/**
 * docs/inventory.schema.json is used by editors and generated from the schema that validates the file. `UPDATE_PAGES=1`
 * writes it again.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { inventoryJsonSchema } from "./inventory-schema.ts";
import { parseInventory } from "./read-inventory.ts";

const docs = join(import.meta.dirname, "../../../../../docs");

it("docs/inventory.schema.json matches the schema", () => {
  const path = join(docs, "inventory.schema.json");
  if (process.env["UPDATE_PAGES"] === "1") writeFileSync(path, inventoryJsonSchema());
  expect(readFileSync(path, "utf8")).toBe(inventoryJsonSchema());
});

it("the example in docs/reference/inventory.md is valid, and the schema contains all its keys", () => {
  const [, example = ""] = /```yaml\n([^]*?)```/.exec(readFileSync(join(docs, "reference/inventory.md"), "utf8")) ?? [];
  expect(parseInventory(example, "example.yaml").hosts).toHaveLength(2);
  const schema = inventoryJsonSchema();
  expect(keysOf(parse(example)).filter((key) => !schema.includes(`"${key}": {`))).toEqual([]);
});

function keysOf(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(keysOf);
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => [key, ...keysOf(inner)]);
}

it("accepts settings for migrations without an address, but no further networks", () => {
  const inventoryWith = (migration: string) =>
    parseInventory(`hosts: [{ name: kvm1, migration: ${migration} }]`, "a.yaml");
  expect(inventoryWith("{ tls: required }").hosts[0]?.migration).toEqual({ tls: "required" });
  expect(() => inventoryWith("{ also: [{ address: 10.0.21.1 }] }")).toThrow("needs the address in the first one");
});
