/** Compares the tables of checks and alarms with the manual and the sources. `UPDATE_PAGES=1` writes them to the manual. */
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { holdKinds } from "../hosts/host-hold.ts";
import { alarmTable } from "../records/alarm-table.ts";
import type { CheckRow } from "./row.ts";
import { checkTables } from "./tables.ts";

const root = join(import.meta.dirname, "../../../../..");
const read = (path: string): string => readFileSync(join(root, path), "utf8");
const pages = readdirSync(join(root, "docs/reference")).map((name) => `docs/reference/${name}`);

type CheckTable = Readonly<Record<string, readonly CheckRow[]>>;
const tables = Object.entries<CheckTable>(checkTables);
const described = new Set(tables.flatMap(([, table]) => Object.keys(table)));

/** The text of each table, by the mark that precedes it in a page, such as `[//]: # (checks: place)`. */
const generated = new Map<string, string>([
  ...tables.map(([name, table]) => [`checks: ${name}`, checksText(table)] as const),
  [
    "alarms",
    tableText(
      ["kind", "severity", "when"],
      alarmTable.map(({ kind, severity, when }) => [`\`${kind}\``, severity, when]),
    ),
  ] as const,
]);
const marked = /^\[\/\/\]: # \((checks: [a-z-]+|alarms)\)\n\n(?:\|.*\n)*/gm;

it.each(pages.filter((page) => read(page).search(marked) >= 0))("%s has the tables of the code", (page) => {
  const wanted = read(page).replaceAll(
    marked,
    (_, mark: string) => `[//]: # (${mark})\n\n${generated.get(mark) ?? ""}`,
  );
  if (process.env["UPDATE_PAGES"] === "1") writeFileSync(join(root, page), wanted);
  expect(read(page)).toBe(wanted);
});

it("the manual has one mark for each table", () => {
  const marks = pages.flatMap((page) => [...read(page).matchAll(marked)].map(([, mark = ""]) => mark));
  expect(marks.toSorted()).toEqual([...generated.keys()].toSorted());
});

/** The lab's demonstration has results of its own, which no user's cluster reports. */
const notProduct = /\.(?:test|fixture)\.ts$|\/commands\/.*demo\.ts$|\/check-tables\//;

const entriesOf = (folder: string, recursive = false): readonly string[] =>
  readdirSync(join(root, folder), { recursive, encoding: "utf8" }).map((name) => `${folder}/${name}`);

const sources = entriesOf("packages")
  .flatMap((group) => entriesOf(group))
  .flatMap((folder) => entriesOf(`${folder}/src`, true))
  .filter((path) => path.endsWith(".ts") && !notProduct.test(path))
  .map((path) => read(path));

const rulesIn = (source: string): readonly string[] =>
  [...source.matchAll(/(?:\brule:|[rR]ule =) "([a-z-]+)"/g)].map(([, rule = ""]) => rule);

it("every check that a source file reports has a row", () => {
  // findings-page.test.ts of the package `fabric` keeps the first page complete.
  const findings = read("docs/reference/findings.md") + read("docs/reference/report.md");
  const reported = new Set([...sources.flatMap(rulesIn), ...holdKinds.map((kind) => `target-${kind}`)]);
  expect([...reported]).toEqual(expect.arrayContaining(["vm-location", "cpu-compatible", "placement-rules"]));
  expect([...reported].filter((rule) => !described.has(rule) && !findings.includes(`| \`${rule}\` |`))).toEqual([]);
});

it("every row belongs to a check that a source file names", () => {
  const ofHolds = new Set(holdKinds.map((kind) => `target-${kind}`));
  const isNamed = (rule: string): boolean => ofHolds.has(rule) || sources.some((text) => text.includes(`"${rule}"`));
  expect([...described].filter((rule) => !isNamed(rule))).toEqual([]);
});

/** Leaves out the names if the table has only one check, and the fixes if it has none. */
function checksText(table: CheckTable): string {
  const rows = Object.entries(table).flatMap(([rule, ofRule]) =>
    ofRule.map(({ severity, when, fix }, index) => [index === 0 ? `\`${rule}\`` : "", severity, when, fix]),
  );
  const start = Object.keys(table).length === 1 ? 1 : 0;
  const end = rows.every((row) => row.at(-1) === "") ? -1 : undefined;
  return tableText(
    ["check", "severity", "when", "fix"].slice(start, end),
    rows.map((row) => row.slice(start, end)),
  );
}

function tableText(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `|${cells.map((cell) => (cell === "" ? " " : ` ${cell} `)).join("|")}|\n`;
  return `${line(titles)}|${"---|".repeat(titles.length)}\n${rows.map(line).join("")}`;
}
