/** Names the files and sheets that were given but not used, with the reason if it is known. Pure. */
import { someNames } from "./notes.ts";
import type { Notes } from "./notes.ts";
import type { ReadSheets } from "./read-sheets.ts";
import { rvtoolsKinds, rvtoolsSheetName } from "./rvtools/sheets.ts";
import { sheetText } from "./tables/sheet.ts";
import type { Sheet } from "./tables/sheet.ts";
import { hasTable, missingColumns } from "./tables/table.ts";
import type { TableKind } from "./tables/table.ts";

export interface UnusedFile {
  /** A file, or a sheet of a workbook. */
  readonly name: string;
  readonly why: string;
  readonly note: string;
}

export function noteUnused(
  { sheets, skipped }: ReadSheets,
  kinds: readonly TableKind[],
  notes: Notes,
): readonly UnusedFile[] {
  const files: UnusedFile[] = [];
  const add = (name: string, why: string): void => {
    const note = `${name} is not used: ${why}`;
    files.push({ name, why, note });
    notes.addOf("unused files", note);
  };
  const isUsed = (sheet: Sheet): boolean => kinds.some((kind) => hasTable(sheet, kind));
  const unknown = "it contains no table that this command reads";
  for (const [file, own] of Map.groupBy(sheets, (sheet) => sheet.file)) {
    const unused = own.filter((sheet) => !isUsed(sheet));
    if (own.length > 1 && unused.length === own.length) add(file, unknown);
    else
      for (const sheet of unused.filter(({ name, rows }) => name === undefined || rows.length > 0))
        add(sheetText(sheet), missingIn(sheet, kinds) ?? unknown);
  }
  const isOfRvtools = (file: string): boolean => rvtoolsSheetName(file.replace(/^.*[/\\]/, "")) !== undefined;
  for (const file of skipped.filter((one) => !isOfRvtools(one))) add(file, whySkipped(file));
  const others = skipped.filter(isOfRvtools);
  if (others.length > 0) notes.add(`sheets of RVTools that are not needed: ${someNames(others, others.length)}`);
  return files;
}

/** Workbooks and zip files are skipped only inside a zip file. */
const whySkipped = (file: string): string =>
  /\.(?:xlsx|xlsm|zip)$/i.test(file)
    ? "workbooks and zip files inside a zip file are not read; unpack it first"
    : "only CSV, JSON, .xlsx and .zip files of a folder are read";

/** Names the columns that a sheet lacks, if its name or most of its titles show which table it is meant to be. */
function missingIn(sheet: Sheet, kinds: readonly TableKind[]): string | undefined {
  const word = /([a-z_]+?)(?:\.\w+)?$/i
    .exec((sheet.name ?? sheet.file).replace(/RVTools_tab/i, " "))?.[1]
    ?.toLowerCase();
  const [, named] = Object.entries(rvtoolsKinds).find(([name]) => name.toLowerCase() === word) ?? [];
  if (named !== undefined && !kinds.includes(named)) return undefined;
  const [missing] = (named === undefined ? kinds : [named]).flatMap((kind) => {
    const titles = missingColumns(sheet, kind);
    return titles.length > 0 && (named !== undefined || 2 * titles.length < kind.required.length) ? [titles] : [];
  });
  if (missing === undefined) return undefined;
  return missing.length === 1
    ? `the column ${missing.join("")} is missing`
    : `the columns ${missing.join(" and ")} are missing`;
}

/** Names the missing columns of the first sheet that looks like one of these tables. */
export function firstMissing(sheets: readonly Sheet[], kinds: readonly TableKind[]): string | undefined {
  return sheets
    .filter(({ columns }) => columns === undefined)
    .flatMap((sheet) => {
      const missing = missingIn(sheet, kinds);
      return missing === undefined ? [] : [`${sheetText(sheet)}: ${missing}`];
    })[0];
}
