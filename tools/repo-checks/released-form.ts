/** Reduces a schema or OpenAPI document to the parts that schema-losses.ts compares, the format of tools/repo-checks/released/. */

const compared = new Set(
  [
    "get post put patch delete",
    "paths components schemas parameters in name requestBody responses content schema",
    "$ref type enum const anyOf oneOf properties required additionalProperties items",
  ].flatMap((keys) => keys.split(" ")),
);

/** Keywords whose children are names, not further schema keywords. */
const named = new Set(["paths", "schemas", "properties", "responses", "content"]);

/** Up to this depth, each entry has its own line, so that diffs stay small. */
const BROKEN_DEPTH = 3;

export function releasedForm(document: unknown): string {
  return `${written(reduced(document, "schema"), 1)}\n`;
}

function reduced(value: unknown, key: string): unknown {
  if (Array.isArray(value)) return value.map((one) => reduced(one, key));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      // All error responses use the schema Problem, which is compared separately.
      .filter(([inner]) => (named.has(key) ? inner !== "application/problem+json" : compared.has(inner)))
      .filter(([inner, one]) => one !== false || inner === "const")
      .map(([inner, one]) => [inner, reduced(one, named.has(key) ? "" : inner)] as const)
      .filter(([, one]) => JSON.stringify(one) !== '{"content":{}}'),
  );
}

function written(value: unknown, depth: number): string {
  if (depth > BROKEN_DEPTH || typeof value !== "object" || value === null || Array.isArray(value))
    return JSON.stringify(value);
  const lines = Object.entries(value).map(([key, one]) => `${JSON.stringify(key)}: ${written(one, depth + 1)}`);
  return `{\n${lines.join(",\n")}\n}`;
}
