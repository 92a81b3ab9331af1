/** Compares docs/fabric.schema.json and docs/reference/fabric-document.md with the code. `UPDATE_PAGES=1` updates the schema. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { fabricJsonSchema } from "./json-schema.ts";
import { parseFabricDocument } from "./parse.ts";

const docs = join(import.meta.dirname, "../../../../../docs");
const page = readFileSync(join(docs, "reference/fabric-document.md"), "utf8");
const examples = [...page.matchAll(/```yaml\n([^]*?)```/g)].map(([, text = ""]) => text);

test("docs/fabric.schema.json contains the schema of the code", () => {
  const path = join(docs, "fabric.schema.json");
  if (process.env["UPDATE_PAGES"] === "1") writeFileSync(path, fabricJsonSchema());
  expect(readFileSync(path, "utf8")).toBe(fabricJsonSchema());
});

test("docs/reference/fabric-document.md describes every key of the schema", () => {
  const described = new Set(
    [...page.matchAll(/`([\w.]+)`|^### (\w+)$/gm)].map(([, field, section]) => field ?? section),
  );
  expect([...keysOf(JSON.parse(fabricJsonSchema()))].filter((key) => !described.has(key))).toEqual([]);
});

test("the examples in docs/reference/fabric-document.md are parsed as described there", () => {
  expect(examples).toHaveLength(2);
  const [whole = "", vlans = ""] = examples;
  const fabric = parseFabricDocument(whole, "example.yaml");
  expect(fabric.links).toHaveLength(3);
  expect(fabric.devices[3]?.ports[0]?.vlans.kind).toBe("unknown");
  expect(fabric.links[2]).toMatchObject({ kind: "dci", filters: { hello: "yes", virtualMac: "unknown" } });
  const [sw1, sw2] = parseFabricDocument(vlans, "example.yaml").devices;
  const trunks = [sw1, sw2].map((device) => device?.ports[0]?.vlans);
  const range = Array.from({ length: 100 }, (_, index) => 200 + index);
  expect(trunks).toEqual([
    { kind: "trunk", trunks: [10, 110, ...range] },
    { kind: "trunk", trunks: [110] },
  ]);
});

function keysOf(value: unknown): ReadonlySet<string> {
  if (typeof value !== "object" || value === null) return new Set();
  const own = "properties" in value && typeof value.properties === "object" ? Object.keys(value.properties ?? {}) : [];
  return new Set([...own, ...Object.values(value).flatMap((inner) => [...keysOf(inner)])]);
}
