/** Generates docs/reference/error-codes.md. A test compares the committed page with this output. */
import type { ErrorEntry } from "./errors.ts";

export function errorPage(table: Readonly<Record<string, ErrorEntry>>): string {
  const entries = Object.entries(table);
  const unknown = entries.filter(isListed).map(([code]) => `\`${code}\``);
  const rows = entries
    .filter((entry) => !isListed(entry))
    .map(([code, { meaning }]) => `| \`${code}\` | ${cell(meaning)} |`);
  return [
    "# Error codes",
    "",
    "Codes are stable. The `hint` of an error names the next step. Exit code: 2 for `usage.invalid`, otherwise 1.",
    "",
    "| code | meaning |",
    "|---|---|",
    ...(unknown.length === 0 ? [] : [`| ${unknown.join(", ")} | There is no object with that name or ID. |`]),
    ...rows,
    "",
  ].join("\n");
}

/** True for errors that differ only in the kind of object. They share one row. */
const isListed = ([code, { meaning, hint }]: readonly [string, ErrorEntry]): boolean =>
  code.endsWith(".unknown") && meaning.startsWith("There is no ") && /^List .*: trunkline \w+ list\b/.test(hint);

/** Escapes characters that would end the table cell or be read as HTML. */
const cell = (text: string): string =>
  text
    .replaceAll("|", String.raw`\|`)
    .replaceAll("<", "&lt;")
    .replaceAll("\n", " ");
