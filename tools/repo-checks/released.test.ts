/**
 * Interfaces must stay compatible with the last release, because programs and files depend on them. tools/repo-checks/released/
 * contains the schemas of the last release without descriptions. `UPDATE_RELEASED=1` replaces them with the current
 * ones if they are compatible. Run this for each release.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { releasedForm } from "./released-form.ts";
import { apiLossesOf, fileLossesOf } from "./schema-losses.ts";
import type { ApiDocument, Schema } from "./schema-losses.ts";

function lossesSinceRelease<T>(name: string, lossesOf: (before: T, now: T) => readonly string[]): readonly string[] {
  const released = join(import.meta.dirname, "released", name);
  const now = JSON.parse(readFileSync(join(import.meta.dirname, "../../docs", name), "utf8")) as T;
  const losses = lossesOf(JSON.parse(readFileSync(released, "utf8")) as T, now);
  if (losses.length === 0 && process.env["UPDATE_RELEASED"] === "1") writeFileSync(released, releasedForm(now));
  return losses;
}

it("openapi.json has every operation and field of the last release", () => {
  expect(lossesSinceRelease<ApiDocument>("openapi.json", apiLossesOf)).toEqual([]);
});

it.each(["config.schema.json", "inventory.schema.json", "fabric.schema.json"])(
  "%s has every field of the last release",
  (name) => {
    expect(lossesSinceRelease<Schema>(name, fileLossesOf)).toEqual([]);
  },
);

const text = { type: "string" };
const object = (properties: Readonly<Record<string, Schema>>, required: readonly string[] = []): Schema => ({
  type: "object",
  properties,
  required,
});

describe("a field of a file", () => {
  it.each<[string, Schema, Schema, readonly string[]]>([
    ["that was added", object({ a: text }), object({ a: text, b: text }), []],
    ["that was removed", object({ a: text, b: text }), object({ a: text }), ["b is gone"]],
    ["that was added and is required", object({ a: text }), object({ a: text, b: text }, ["b"]), ["b is required now"]],
    ["of another type", object({ a: text }), object({ a: { type: "number" } }), ["a is no longer string"]],
    ["of one more type", object({ a: text }), object({ a: { type: ["string", "null"] } }), []],
    [
      "with one type less",
      object({ a: { anyOf: [text, { type: "null" }] } }),
      object({ a: text }),
      ["a is no longer null"],
    ],
    [
      "that now only allows integers",
      object({ a: { type: "number" } }),
      object({ a: { type: "integer" } }),
      ["a is no longer number"],
    ],
    [
      "with one allowed value less",
      object({ a: { ...text, enum: ["x", "y"] } }),
      object({ a: { ...text, enum: ["y", "z"] } }),
      [`a is no longer "x"`],
    ],
    [
      "in a list",
      object({ a: { type: "array", items: object({ b: text }) } }),
      object({ a: { type: "array", items: object({}) } }),
      ["a[].b is gone"],
    ],
    [
      "under any name",
      object({ a: { type: "object", additionalProperties: object({ b: text }) } }),
      object({ a: { type: "object", additionalProperties: object({}) } }),
      ["a.*.b is gone"],
    ],
  ])("%s", (_, before, now, losses) => {
    expect(fileLossesOf(before, now)).toEqual(losses);
  });
});

/** An operation whose request and response use schema T, which refers to itself. */
const api = (
  schema: Schema,
  method = "post",
  parameters: readonly { in: string; name: string; required?: boolean; schema?: Schema }[] = [],
): ApiDocument => {
  const content = { "application/json": { schema: { $ref: "#/components/schemas/T" } } };
  return {
    paths: { "/t": { [method]: { parameters, requestBody: { content }, responses: { 200: { content } } } } },
    components: { schemas: { T: schema, Problem: object({ code: text }) } },
  };
};
const self = { $ref: "#/components/schemas/T" };

describe("an operation", () => {
  it.each<[string, ApiDocument, ApiDocument, readonly string[]]>([
    ["that is unchanged", api(object({ a: text, self }, ["a"])), api(object({ a: text, self }, ["a"])), []],
    ["that was removed", api(text), api(text, "put"), ["POST /t is gone"]],
    [
      "whose response may lack a field",
      api(object({ a: text, self }, ["a"])),
      api(object({ a: text, self })),
      ["T.a may be missing now"],
    ],
    ["that requires a new field", api(object({ a: text })), api(object({ a: text }, ["a"])), ["T.a is required now"]],
    ["whose response may be null", api(text), api({ type: ["string", "null"] }), ["T may be null now"]],
    ["with a new parameter", api(text), api(text, "post", [{ in: "query", name: "q" }]), []],
    [
      "that requires a new parameter",
      api(text),
      api(text, "post", [{ in: "query", name: "q", required: true }]),
      ["POST /t query q is required now"],
    ],
    ["without a parameter", api(text, "post", [{ in: "query", name: "q" }]), api(text), ["POST /t query q is gone"]],
    [
      "whose text parameter is now declared as a number",
      api(text, "post", [{ in: "query", name: "q", schema: text }]),
      api(text, "post", [{ in: "query", name: "q", schema: { type: "integer" } }]),
      [],
    ],
  ])("%s", (_, before, now, losses) => {
    expect(apiLossesOf(before, now)).toEqual(losses);
  });
});
