/** Writes CSV (RFC 4180) that spreadsheets open as text and numbers, never as formulas. */

/**
 * Spreadsheets run cells that begin with one of these signs, also in their full-width forms. Depending on the language
 * settings, a cell also begins after a semicolon, a tab or a line break, whatever the quotes.
 */
const formulaStart = /(^|[;\t\r\n])(?=[\s"]*[=+\-@＝＋－＠])/gu;
const plainNumber = /^-?\d+(?:\.\d+)?$/;

export const csvField = (text: string): string =>
  plainNumber.test(text) ? text : `"${text.replaceAll(formulaStart, "$1'").replaceAll('"', '""')}"`;

/** Begins with a byte order mark, without which Excel does not read UTF-8. */
export const csvOf = (rows: readonly (readonly string[])[]): string =>
  `\uFEFF${rows.map((row) => `${row.map(csvField).join(",")}\r\n`).join("")}`;
