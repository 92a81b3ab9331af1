/** Generates docs/reference/error-codes.md. A test compares the committed page with this output. */
import type { ErrorEntry } from "./errors.ts";

export function errorPage(table: Readonly<Record<string, ErrorEntry>>): string {
  const rows = Object.entries(table).map(
    ([code, { meaning, hint }]) => `| \`${code}\` | ${cell(meaning)} | ${cell(hint)} |`,
  );
  return [
    "# Error codes",
    "",
    "Codes are stable. An error often has a more specific `hint` than the next step below. The exit code is 2 for `usage.invalid`, 78 if `serve` under systemd rejects its configuration, inventory or store as invalid, and otherwise 1. The lab has further `lab.*` codes.",
    "",
    "| code | meaning | next step |",
    "|---|---|---|",
    ...rows,
    "",
  ].join("\n");
}

/** Escapes characters that would end the table cell or be read as HTML. */
const cell = (text: string): string =>
  text
    .replaceAll("|", String.raw`\|`)
    .replaceAll("<", "&lt;")
    .replaceAll("\n", " ");
