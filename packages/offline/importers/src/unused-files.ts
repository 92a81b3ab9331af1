/** Names the files and sheets that were given but not used, with the reason if it is known. Pure. */
import { grouped } from "@trunkline/model";
import { someNames } from "./notes.ts";
import type { Notes } from "./notes.ts";
import type { ReadSheets } from "./read-sheets.ts";
import { rvtoolsKinds, rvtoolsSheetName } from "./rvtools/sheets.ts";
import { sheetText } from "./tables/sheet.ts";
import type { Sheet } from "./tables/sheet.ts";
import { hasTable, missingColumns } from "./tables/table.ts";
import type { TableKind } from "./tables/table.ts";

export function noteUnused({ sheets, skipped }: ReadSheets, kinds: readonly TableKind[], notes: Notes): void {
  const isUsed = (sheet: Sheet): boolean => kinds.some((kind) => hasTable(sheet, kind));
  const unknown = "it contains no table that this command reads";
  for (const [file, own] of grouped(sheets, (sheet) => sheet.file)) {
    const unused = own.filter((sheet) => !isUsed(sheet));
    if (own.length > 1 && unused.length === own.length) notes.addOf("unused files", `${file} is not used: ${unknown}`);
    else
      for (const sheet of unused.filter(({ name, rows }) => name === undefined || rows.length > 0))
        notes.addOf("unused files", `${sheetText(sheet)} is not used: ${missingIn(sheet, kinds) ?? unknown}`);
  }
  const isOfRvtools = (file: string): boolean => rvtoolsSheetName(file.replace(/^.*[/\\]/, "")) !== undefined;
  for (const file of skipped.filter((one) => !isOfRvtools(one)))
    notes.addOf("unused files", `${file} is not used: ${whySkipped(file)}`);
  const others = skipped.filter(isOfRvtools);
  if (others.length > 0) notes.add(`sheets of RVTools that are not needed: ${someNames(others, others.length)}`);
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
