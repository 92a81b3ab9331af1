/** Replaces the tables of a Markdown page, and keeps its text. */
import { assert } from "@trunkline/model";

/** The first row has the heads of the columns. */
export type Rows = readonly (readonly string[])[];

const table = /^\|.*\n(?:\|.*\n)*/m;

/** Each key is a heading of the second level, whose section has a table. */
export function withTables(page: string, tables: Readonly<Record<string, Rows>>): string {
  const sections = page.split(/^(?=## )/m);
  for (const [heading, rows] of Object.entries(tables)) {
    const at = sections.findIndex((section) => section.startsWith(`## ${heading}\n`));
    const section = sections[at] ?? "";
    assert(table.test(section), `the page has a table under the heading "${heading}"`);
    sections[at] = section.replace(table, () => markdownOf(rows));
  }
  return sections.join("");
}

/** Columns of numbers are aligned to the right. */
function markdownOf([heads = [], ...rows]: Rows): string {
  const rules = heads.map((_, at) => (at > 0 && rows.some((row) => /^\d/.test(row[at] ?? "")) ? "---:" : "---"));
  const lineOf = (cells: readonly string[]): string => `| ${cells.join(" | ")} |\n`;
  return `${lineOf(heads)}|${rules.join("|")}|\n${rows.map(lineOf).join("")}`;
}
