/**
 * Finds a known table in a sheet, and reads its values. Columns may have any order, other units and other common names,
 * and titles may precede the header. A value with two possible meanings is an error that names its place.
 */
import { TrunklineError } from "@trunkline/model";
import { limits } from "../limits.ts";
import { quantitiesIn, thousandsIn } from "./number-text.ts";
import { placeOfRow, wrongCell } from "./sheet.ts";
import type { Cell, Place, Sheet, SheetPlace } from "./sheet.ts";

export interface TableKind<Name extends string = string> {
  /** Possible titles of each column, without spaces, signs and units. The first one is the usual title. */
  readonly titles: Readonly<Record<Name, readonly string[]>>;
  readonly required: readonly NoInfer<Name>[];
  /** Columns with sizes and speeds. Their values show how the file separates thousands. */
  readonly numbers?: readonly NoInfer<Name>[];
}

export type RowOf<Kind extends TableKind> = Row<keyof Kind["titles"] & string>;

export interface Range {
  readonly least: number;
  readonly most: number;
}

function dataRows<Name extends string>(
  sheet: Sheet,
  header: number,
  columns: ReadonlyMap<string, Column>,
  firstRow: number,
): readonly Row<Name>[] {
  const places = [...columns.values()].map(({ index }) => index);
  const titles = sheet.rows[header] ?? [];
  return sheet.rows.flatMap((cells, row) => {
    const filled = places.flatMap((index) => (isEmpty(cells[index]) ? [] : [String(cells[index]).trim()]));
    // A single value is the title of a group of rows, and a header may be repeated on each page.
    if (row < firstRow || filled.length <= Math.min(1, places.length - 1)) return [];
    const isTotal =
      filled.some((text) => totals.test(text)) && filled.every((text) => totals.test(text) || /^\d/.test(text));
    return isTotal || places.every((index) => cells[index] === titles[index]) ? [] : [new Row(sheet, row, columns)];
  });
}

interface Column {
  readonly index: number;
  readonly title: string;
  readonly unit: string | undefined;
}

function rowsOfSheet<Name extends string>(sheet: Sheet, kind: TableKind<Name>): readonly Row<Name>[] {
  const header = headerIn(sheet.rows, kind);
  if (header === undefined) return [];
  const { row, columns } = header;
  const withUnits = withUnitsOf(sheet.rows[row + 1] ?? [], columns);
  return dataRows(sheet, row, withUnits ?? columns, row + (withUnits === undefined ? 1 : 2));
}

/** Positions of the table's columns. Empty if the rows do not contain the table. */
export function columnsIn(rows: Sheet["rows"], kind: TableKind): readonly number[] {
  return [...(headerIn(rows, kind)?.columns.values() ?? [])].map(({ index }) => index);
}

function headerIn(
  rows: Sheet["rows"],
  { titles, required }: TableKind,
): { readonly row: number; readonly columns: ReadonlyMap<string, Column> } | undefined {
  for (const [row, cells] of rows.slice(0, limits.rowsAboveHeader).entries()) {
    const columns = columnsOf(cells, titles);
    if (required.every((name) => columns.has(name))) return { row, columns };
  }
  return undefined;
}

/** @returns undefined unless the row has only units, such as `GB` or `[MHz]`, and signs for "no unit". */
function withUnitsOf(
  cells: readonly Cell[],
  columns: ReadonlyMap<string, Column>,
): ReadonlyMap<string, Column> | undefined {
  const withUnits = new Map<string, Column>();
  for (const [name, column] of columns) {
    const found = unitCell.exec(String(cells[column.index] ?? "").trim());
    if (found === null) return undefined;
    withUnits.set(name, { ...column, unit: found[1]?.toLowerCase() ?? column.unit });
  }
  return withUnits;
}

const unitCell = /^[[(]?(?:([kmgt]i?b|bytes|[mg]hz)|[-–%#]|count)?[\])]?$/i;

export function rowsIn<Name extends string>(sheets: readonly Sheet[], kind: TableKind<Name>): readonly Row<Name>[] {
  const rows = sheets.flatMap((sheet) => rowsOfSheet(sheet, kind));
  if (rows.length <= limits.tableRows) return rows;
  throw new TrunklineError("plan.import", `the files have more than ${limits.tableRows} rows of one kind of table`, {
    hint: "Use the files of one export, or of one datacenter, at a time.",
  });
}

export const hasTable = (sheet: Sheet, kind: TableKind): boolean => headerIn(sheet.rows, kind) !== undefined;

/** Usual titles of the required columns that are missing in the row that has the most. */
export function missingColumns({ rows }: Sheet, { titles, required }: TableKind): readonly string[] {
  const missing = rows.slice(0, limits.rowsAboveHeader).map((cells) => {
    const columns = columnsOf(cells, titles);
    return required.filter((each) => !columns.has(each));
  });
  const [least = []] = missing.toSorted((one, other) => one.length - other.length);
  return least.map((each) => titles[each]?.[0] ?? each);
}

function columnsOf(cells: readonly Cell[], titles: TableKind["titles"]): ReadonlyMap<string, Column> {
  const found = titlesIn(cells);
  const columns = new Map<string, Column>();
  for (const [name, possible] of Object.entries(titles)) {
    const column = possible.map((title) => found.get(title)).find((one) => one !== undefined);
    if (column !== undefined) columns.set(name, column);
  }
  return columns;
}

/** The first column of each title. A title that matches only without its unit comes second. */
function titlesIn(cells: readonly Cell[]): ReadonlyMap<string, Column> {
  const found = cells.flatMap((cell, index) => (typeof cell === "string" ? [{ index, ...titleOf(cell) }] : []));
  found.reverse();
  return new Map([...found.map((one) => [one.bare, one] as const), ...found.map((one) => [one.plain, one] as const)]);
}

function titleOf(cell: string): { title: string; plain: string; bare: string; unit: string | undefined } {
  const title = cell.replaceAll(/\s+/g, " ").trim();
  const plain = title.toLowerCase().replaceAll(/[^\p{L}\d]/gu, "");
  const unit = /[\s([_]([kmgt]i?b|bytes|[mg]hz)[\])]?$/i.exec(title)?.[1]?.toLowerCase();
  return { title, plain, bare: unit === undefined ? plain : plain.slice(0, -unit.length), unit };
}

export class Row<Name extends string> {
  readonly sheet: Sheet;
  readonly #row: number;
  readonly #columns: ReadonlyMap<string, Column>;

  constructor(sheet: Sheet, row: number, columns: ReadonlyMap<string, Column>) {
    this.sheet = sheet;
    this.#row = row;
    this.#columns = columns;
  }

  get place(): SheetPlace {
    return placeOfRow(this.sheet, this.#row);
  }

  has(name: Name): boolean {
    return this.#columns.has(name);
  }

  /** No-break spaces become spaces, so that names from different sheets are equal. */
  text(name: Name): string {
    const cell = this.#cell(name);
    if (isEmpty(cell)) return "";
    const text = String(cell).trim();
    return /^[ -~]*$/.test(text) ? text : text.normalize("NFC").replaceAll(/\p{Zs}/gu, " ");
  }

  /** The separator of thousands that this value proves. */
  thousands(name: Name): Sheet["thousands"] {
    const cell = this.#cell(name);
    const isWhole = ["mib", "mb", "mhz", "bytes"].includes(this.#columns.get(name)?.unit ?? "mib");
    return typeof cell === "string" ? thousandsIn(cell, isWhole) : undefined;
  }

  count(name: Name, range: Range): number | undefined {
    const value = this.#number(name, range, () => 1);
    if (value === undefined || Number.isInteger(value)) return value;
    throw this.wrong(name, `${value} is not a whole number`);
  }

  /** 0 to 1. Short peaks of a VM may be a little above 1. */
  ratio(name: Name): number | undefined {
    const value = this.#number(name, { least: 0, most: 2 }, () => 1);
    return value === undefined ? undefined : Math.min(1, value);
  }

  /** Without a unit, the value is in MiB. MB and GB are powers of 1,024, as in vSphere. */
  memoryMiB(name: Name, usual = "mib"): number | undefined {
    const value = this.#number(name, { least: 0, most: limits.memoryMiB }, (unit = usual) => mebibytesIn(unit));
    return value === undefined ? undefined : Math.round(value);
  }

  speedMHz(name: Name): number | undefined {
    return this.#number(name, { least: 0, most: limits.speedMHz }, (unit = "mhz") => megahertz[unit]);
  }

  flag(name: Name): boolean | undefined {
    const cell = this.#cell(name);
    if (isEmpty(cell)) return undefined;
    const word = String(cell).trim().toLowerCase();
    if (yes.has(word)) return true;
    if (no.has(word)) return false;
    throw this.wrong(name, `"${word}" is neither yes nor no`);
  }

  wrong(name: Name, what: string): TrunklineError {
    return wrongCell(this.sheet, this.#place(name), what);
  }

  #number(name: Name, range: Range, factorOf: (unit: string | undefined) => number | undefined): number | undefined {
    const cell = this.#cell(name);
    if (isEmpty(cell)) return undefined;
    const titled = this.#columns.get(name)?.unit;
    const quantities = typeof cell === "number" ? [{ value: cell }] : quantitiesIn(String(cell));
    const possible = quantities.flatMap(({ value, unit }) => {
      const factor = factorOf(unit ?? titled) ?? Number.NaN;
      const converted = value * factor;
      return converted >= range.least && converted <= range.most ? [{ value: converted, factor }] : [];
    });
    const [first] = possible;
    if (first === undefined)
      throw this.wrong(name, `"${String(cell)}" is not a number from ${range.least} to ${range.most}`);
    // 16.384 MiB are 16,384 MiB, because nobody assigns fractions. 1.500 GB can be both.
    const likely = possible.filter(({ value, factor }) => factor === 1 && Number.isInteger(value));
    if (possible.length === 1 || likely.length === 1) return (likely[0] ?? first).value;
    // The meaning with thousands comes first.
    if (this.sheet.thousands !== undefined)
      return (String(cell).includes(this.sheet.thousands) ? first : (possible[1] ?? first)).value;
    const meanings = possible.map(({ value }) => value).join(" or ");
    throw this.wrong(name, `"${String(cell)}" can mean ${meanings}; write it without a separator of thousands`);
  }

  #cell(name: Name): Cell {
    const column = this.#columns.get(name);
    return column === undefined ? undefined : this.sheet.rows[this.#row]?.[column.index];
  }

  #place(name: Name): Place {
    const column = this.#columns.get(name);
    return { row: this.#row, column: column?.index ?? 0, title: column?.title ?? name };
  }
}

/** Removes what differs when people type a keyword: case, full-width letters and a final period. */
export const folded = (text: string): string => text.normalize("NFKC").toLowerCase().replace(/\.$/, "");

const isEmpty = (cell: Cell): cell is undefined | "" =>
  cell === undefined || (typeof cell === "string" && cell.trim() === "");

const megahertz: Readonly<Record<string, number | undefined>> = { mhz: 1, ghz: 1_000 };

function mebibytesIn(unit: string): number | undefined {
  const prefix = /^([kmgt])i?b$/.exec(unit)?.[1];
  if (prefix !== undefined) return 1024 ** ("kmgt".indexOf(prefix) - 1);
  return unit === "bytes" || unit === "b" ? 1024 ** -2 : undefined;
}

const totals = /^(?:(?:grand |sub)?totals?|sum|summe|gesamt|somme|suma|totale|totaal):?$/i;

/** Excel translates logical values when it saves CSV. */
const yes = new Set(["true", "yes", "1", "wahr", "ja", "vrai", "oui", "verdadero", "sí", "vero", "waar", "verdadeiro"]);
const no = new Set(["false", "no", "0", "falsch", "nein", "faux", "non", "falso", "onwaar"]);
