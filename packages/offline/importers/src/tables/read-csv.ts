/** Reads CSV (RFC 4180) with the separators that spreadsheet programs use in different languages. */
import { sizeText } from "@trunkline/model";
import { limits } from "../limits.ts";
import type { Cell } from "./sheet.ts";

/** @param texts the file in pieces that may end anywhere. */
export function* readCsv(texts: Iterable<string>): Generator<readonly Cell[]> {
  let text = "";
  let separator: string | undefined;
  function* complete(isLast: boolean): Generator<readonly Cell[]> {
    if (separator === undefined) {
      // Excel takes the separator from such a first line.
      const [directive = "", declared] = /^sep=(.)\r?\n/i.exec(text) ?? [];
      text = text.slice(directive.length);
      separator = declared ?? separatorOf(text.slice(0, limits.rowChars));
      if (declared !== undefined) yield [];
    }
    let at = 0;
    // A row that begins in the rest of the text may continue in the next piece.
    while (at < text.length - (isLast ? 0 : limits.rowChars)) {
      const { cells, end } = recordAt(text, at, separator);
      if (end - at > limits.rowChars) throw new Error(`it has a row of more than ${sizeText(limits.rowChars)}`);
      at = end;
      yield cells;
    }
    text = text.slice(at);
  }
  for (const piece of texts) {
    text += piece;
    if (text.length > 4 * limits.rowChars) yield* complete(false);
  }
  yield* complete(true);
}

/** The separator that divides the most rows into the same number of columns. */
function separatorOf(text: string): string {
  let [best, most] = [",", 0];
  for (const separator of [",", ";", "\t", "|"]) {
    const counts = new Map<number, number>();
    for (let [row, at] = [0, 0]; row < sampleRows && at < text.length; row += 1) {
      const { cells, end } = recordAt(text, at, separator);
      counts.set(cells.length, (counts.get(cells.length) ?? 0) + 1);
      at = end;
    }
    const score = Math.max(0, ...[...counts].map(([columns, rows]) => (columns === 1 ? 0 : columns * rows)));
    if (score > most) [best, most] = [separator, score];
  }
  return best;
}

function recordAt(text: string, start: number, separator: string): { cells: readonly Cell[]; end: number } {
  const cells: Cell[] = [];
  const code = separator.charCodeAt(0);
  for (let at = start; ; at += 1) {
    const quote = text[at] === '"' ? closingQuote(text, at + 1) : -1;
    let end = fieldEnd(text, Math.max(at, quote), code);
    // A quote that is not closed at the end of its field is an ordinary character.
    const isQuoted = quote >= 0 && (end === quote + 1 || text.slice(quote + 1, end).trim() === "");
    if (quote >= 0 && !isQuoted) end = fieldEnd(text, at, code);
    const value = isQuoted ? text.slice(at + 1, quote).replaceAll('""', '"') : text.slice(at, end).trim();
    if (cells.length < limits.sheetColumns) cells.push(value === "" ? undefined : value);
    at = end;
    if (text[at] !== separator) return { cells, end: at + (text.startsWith("\r\n", at) ? 2 : 1) };
  }
}

function closingQuote(text: string, start: number): number {
  let at = text.indexOf('"', start);
  while (at >= 0 && text[at + 1] === '"') at = text.indexOf('"', at + 2);
  return at;
}

function fieldEnd(text: string, start: number, separator: number): number {
  for (let at = start; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code === separator || code === lineFeed || code === carriageReturn) return at;
  }
  return text.length;
}

const [lineFeed, carriageReturn] = [10, 13];
const sampleRows = 50;
