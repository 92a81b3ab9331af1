/** Generates docs/reference/error-codes.md. A test compares the committed page with this output. */
import type { ErrorEntry } from "./errors.ts";

export function errorPage(table: Readonly<Record<string, ErrorEntry>>): string {
  const rows = Object.entries(table).map(
    ([code, { meaning, hint }]) => `| \`${code}\` | ${cell(meaning)} | ${cell(nextStep(hint))} |`,
  );
  return [
    "# Error codes",
    "",
    "Codes are stable. An error often has a more specific `hint` than the next step below. [Commands](cli.md#rules-for-all-commands) has the exit codes. The lab has further `lab.*` codes.",
    "",
    "| code | meaning | next step |",
    "|---|---|---|",
    ...rows,
    "",
  ].join("\n");
}

/** Leaves only the command of a hint such as "List the hosts with: trunkline host list", whose words repeat it. */
const nextStep = (hint: string): string =>
  hint.replace(/^(?:List|Show|Start|Wake) [\w ]+ with: ((?:trunkline|virsh) [\w -]+)$/, "`$1`");

/** Escapes characters that would end the table cell or be read as HTML. */
const cell = (text: string): string =>
  text
    .replaceAll("|", String.raw`\|`)
    .replaceAll("<", "&lt;")
    .replaceAll("\n", " ");
