/** Compares the committed pages with the schema. `UPDATE_PAGES=1` writes them again. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { configFields } from "./config-field.ts";
import { configJsonSchema } from "./config-schema.ts";
import { changeable } from "./live-config.ts";
import { tableOf } from "./page-table.fixture.ts";

const docs = join(import.meta.dirname, "../../../../docs");

it("docs/config.schema.json matches the schema", () => {
  const path = join(docs, "config.schema.json");
  if (process.env["UPDATE_PAGES"] === "1") writeFileSync(path, configJsonSchema());
  expect(readFileSync(path, "utf8")).toBe(configJsonSchema());
});

it("docs/reference/configuration.md lists every field with its default", () => {
  const rows = configFields().flatMap(({ path, usual, meaning, keys }) =>
    keys.length > 0
      ? []
      : [[`\`${path}\``, usual === null ? "" : `\`${usual}\``, changeable.has(path) ? "yes" : "", meaning]],
  );
  const { found, wanted } = tableOf(
    join(docs, "reference/configuration.md"),
    ["field", "default", "live", "meaning"],
    rows,
  );
  expect(found).toBe(wanted);
});

it("every field has a type and a meaning", () => {
  expect(configFields().filter(({ meaning }) => meaning === "")).toEqual([]);
  const takes = configFields().filter(({ keys }) => keys.length === 0);
  expect(takes.filter((field) => /undefined|mapping/.test(field.takes))).toEqual([]);
});
