import { TrunklineError } from "@trunkline/model";

export type Cell = string | number | boolean | undefined;

/** A table as it is in a file, with everything above and below its header. */
export interface Sheet {
  readonly file: string;
  /** Absent: the file has a single table. */
  readonly name?: string;
  readonly rows: readonly (readonly Cell[])[];
  /** Position in the file of each column of `rows`. Absent: the rows are complete. */
  readonly columns?: readonly number[];
  /** Separator of thousands, if other numbers prove it. */
  readonly thousands?: "," | ".";
  /** The sheet was made from a JSON list, so errors name entries and fields instead of rows and columns. */
  readonly isList?: true;
}

export interface Place {
  readonly row: number;
  readonly column: number;
  readonly title: string;
}

/** A row, counted as the user sees it in the file. */
export interface SheetPlace {
  readonly file: string;
  readonly sheet?: string;
  readonly row: number;
}

export const sheetText = ({ file, name }: Pick<Sheet, "file" | "name">): string =>
  name === undefined ? file : `${file}, sheet ${name}`;

export function placeOfRow({ file, name, isList }: Sheet, row: number): SheetPlace {
  return { file, ...(name === undefined ? {} : { sheet: name }), row: isList === true ? row : row + 1 };
}

export function wrongCell(sheet: Sheet, { row, column, title }: Place, what: string): TrunklineError {
  const place =
    sheet.isList === true
      ? `entry ${row}, field ${title}`
      : `row ${row + 1}, column ${columnName(sheet.columns?.[column] ?? column)} (${title})`;
  return new TrunklineError("plan.import", `${sheetText(sheet)}, ${place}: ${what}`, {
    details: { ...placeOfRow(sheet, row), column: title },
  });
}

function columnName(index: number): string {
  const letter = String.fromCodePoint(65 + (index % 26));
  return index < 26 ? letter : `${columnName(Math.floor(index / 26) - 1)}${letter}`;
}
