/**
 * Finds a known table in a sheet, and reads its values. Columns may have any order, other units and other common names,
 * and titles may precede the header. A value with two possible meanings is an error that names its place.
 */
import type { TrunklineError } from "@trunkline/model";
import { limits } from "../../limits.ts";
import { quantitiesIn } from "./number-text.ts";
import { wrongCell } from "./sheet.ts";
import type { Cell, Place, Sheet } from "./sheet.ts";

/** Possible titles of each column, without spaces, signs and units. The first one is the usual title. */
export type Titles<Name extends string> = Readonly<Record<Name, readonly string[]>>;

export interface Range {
  readonly least: number;
  readonly most: number;
}

export class Table<Name extends string> {
  readonly rows: readonly Row<Name>[];
  readonly sheet: Sheet;
  readonly #columns: ReadonlyMap<string, Column>;

  constructor(sheet: Sheet, header: number, columns: ReadonlyMap<string, Column>, firstRow = header + 1) {
    this.sheet = sheet;
    this.#columns = columns;
    const places = [...columns.values()].map(({ index }) => index);
    const titles = JSON.stringify(sheet.rows[header]);
    this.rows = sheet.rows.flatMap((cells, row) => {
      // A single value is the title of a group of rows, and a header may be repeated on each page.
      const filled = places.filter((index) => !isEmpty(cells[index])).length;
      const isTotal = 2 * filled <= places.length && places.some((index) => totals.test(String(cells[index]).trim()));
      const isData = row >= firstRow && filled > Math.min(1, places.length - 1) && JSON.stringify(cells) !== titles;
      return isData && !isTotal ? [new Row(sheet, row, columns)] : [];
    });
  }

  has(name: Name): boolean {
    return this.#columns.has(name);
  }
}

interface Column {
  readonly index: number;
  readonly title: string;
  readonly unit: string | undefined;
}

export function tableIn<Name extends string>(
  sheet: Sheet,
  titles: Titles<Name>,
  required: readonly NoInfer<Name>[],
): Table<Name> | undefined {
  for (const [row, cells] of sheet.rows.slice(0, limits.rowsAboveHeader).entries()) {
    const columns = columnsOf(cells, titles);
    if (!required.every((name) => columns.has(name))) continue;
    const withUnits = withUnitsOf(sheet.rows[row + 1] ?? [], columns);
    return withUnits === undefined ? new Table(sheet, row, columns) : new Table(sheet, row, withUnits, row + 2);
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

export function tablesIn<Name extends string>(
  sheets: readonly Sheet[],
  titles: Titles<Name>,
  required: readonly NoInfer<Name>[],
): readonly Table<Name>[] {
  return sheets.flatMap((sheet) => {
    const table = tableIn(sheet, titles, required);
    return table === undefined ? [] : [table];
  });
}

/** @returns a sentence if more than half of the required titles are in one row. */
export function missingTitles<Name extends string>(
  { file, name, rows }: Sheet,
  titles: Titles<Name>,
  required: readonly NoInfer<Name>[],
): readonly string[] {
  const missing = rows.slice(0, limits.rowsAboveHeader).map((cells) => {
    const columns = columnsOf(cells, titles);
    return required.filter((each) => !columns.has(each));
  });
  const [least] = missing.toSorted((one, other) => one.length - other.length);
  if (least === undefined || least.length === 0 || 2 * least.length >= required.length) return [];
  const place = name === undefined ? file : `${file}, sheet ${name}`;
  return [`${place}: the column ${least.map((each) => titles[each][0]).join(" and ")} is missing`];
}

function columnsOf<Name extends string>(cells: readonly Cell[], titles: Titles<Name>): ReadonlyMap<string, Column> {
  const found = cells.flatMap((cell, index) => (typeof cell === "string" ? [{ index, ...titleOf(cell) }] : []));
  const columns = new Map<string, Column>();
  for (const name of Object.keys(titles) as Name[])
    for (const wanted of titles[name]) {
      const column = found.find(({ plain }) => plain === wanted) ?? found.find(({ bare }) => bare === wanted);
      if (column === undefined) continue;
      columns.set(name, { index: column.index, title: column.title, unit: column.unit });
      break;
    }
  return columns;
}

function titleOf(cell: string): { title: string; plain: string; bare: string; unit: string | undefined } {
  const title = cell.replaceAll(/\s+/g, " ").trim();
  const plain = title.toLowerCase().replaceAll(/[^\p{L}\d]/gu, "");
  const unit = /[\s([_]([kmgt]i?b|bytes|[mg]hz)[\])]?$/i.exec(title)?.[1]?.toLowerCase();
  return { title, plain, bare: unit === undefined ? plain : plain.slice(0, -unit.length), unit };
}

export class Row<Name extends string> {
  readonly #sheet: Sheet;
  readonly #row: number;
  readonly #columns: ReadonlyMap<string, Column>;

  constructor(sheet: Sheet, row: number, columns: ReadonlyMap<string, Column>) {
    this.#sheet = sheet;
    this.#row = row;
    this.#columns = columns;
  }

  text(name: Name): string {
    const cell = this.#cell(name);
    return isEmpty(cell) ? "" : String(cell).trim();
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
    return wrongCell(this.#sheet, this.#place(name), what);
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
    const meanings = possible.map(({ value }) => value).join(" or ");
    throw this.wrong(name, `"${String(cell)}" can mean ${meanings}; write it without a separator of thousands`);
  }

  #cell(name: Name): Cell {
    const column = this.#columns.get(name);
    return column === undefined ? undefined : this.#sheet.rows[this.#row]?.[column.index];
  }

  #place(name: Name): Place {
    const column = this.#columns.get(name);
    return { row: this.#row, column: column?.index ?? 0, title: column?.title ?? name };
  }
}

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
