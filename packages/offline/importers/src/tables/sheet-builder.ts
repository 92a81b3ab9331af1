/**
 * Keeps only the columns of a sheet that belong to a known table, so that memory depends on the number of VMs and not on
 * the size of the files.
 */
import { sizeText } from "@trunkline/model";
import { limits } from "../limits.ts";
import type { Cell, Sheet } from "./sheet.ts";
import { columnsIn } from "./table.ts";
import type { TableKind } from "./table.ts";

/** Holds each text of all files once, and limits the memory that their tables take. */
export class CellStore {
  readonly #texts = new Map<string, string>();
  #bytes = 0;

  text(text: string): string {
    const known = this.#texts.get(text);
    if (known !== undefined) return known;
    this.reserve(textBytes + 2 * text.length);
    // A substring would keep the whole piece of the file in memory.
    const copy = Buffer.from(text).toString();
    this.#texts.set(copy, copy);
    return copy;
  }

  reserve(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes > limits.tableBytes)
      throw new Error(`the columns that are needed take more than ${sizeText(limits.tableBytes)} of memory`);
  }
}

export class SheetBuilder {
  readonly #name: Pick<Sheet, "file" | "name" | "isList">;
  readonly #kinds: readonly TableKind[];
  readonly #store: CellStore;
  #rows: (readonly Cell[])[] = [];
  #filledRows = 0;
  /** Undefined until the rows that may contain the header are complete. */
  #columns: readonly number[] | undefined;

  constructor(name: Pick<Sheet, "file" | "name" | "isList">, kinds: readonly TableKind[], store: CellStore) {
    this.#name = name;
    this.#kinds = kinds;
    this.#store = store;
  }

  /** @returns false if the sheet contains no known table, so that its other rows need not be read. */
  add(row: number, cells: readonly Cell[]): boolean {
    if (row >= limits.rowsAboveHeader && this.#chosenColumns().length === 0) return false;
    const kept = this.#columns === undefined ? Array.from(cells) : this.#kept(cells, this.#columns);
    if (kept.length === 0) return true;
    this.#filledRows += 1;
    if (row >= limits.sheetRows || this.#filledRows > limits.rowsAboveHeader + limits.tableRows)
      throw new Error(`it has a table of more than ${limits.tableRows} rows`);
    this.#store.reserve(cellBytes * Math.max(0, row - this.#rows.length));
    while (this.#rows.length < row) this.#rows.push(noCells);
    this.#rows[row] = kept;
    return true;
  }

  /** Gives the empty cells of a column, down to the last row, the value of the first row. */
  repeatDown(column: number, firstRow: number, lastRow: number): void {
    const index = this.#chosenColumns().indexOf(column);
    const value = this.#rows[firstRow]?.[index];
    if (value === undefined) return;
    for (let row = firstRow + 1; row <= Math.min(lastRow, this.#rows.length - 1); row += 1) {
      const cells = Array.from(this.#rows[row] ?? []);
      this.#store.reserve(cells.length === 0 ? rowBytes : cellBytes);
      cells[index] ??= value;
      this.#rows[row] = cells;
    }
  }

  /** A sheet without a known table keeps its first rows, from which errors name the missing columns. */
  sheet(): Sheet {
    const columns = this.#chosenColumns();
    return { ...this.#name, rows: this.#rows, ...(columns.length === 0 ? {} : { columns }) };
  }

  #chosenColumns(): readonly number[] {
    if (this.#columns !== undefined) return this.#columns;
    const columns = [...new Set(this.#kinds.flatMap((kind) => columnsIn(this.#rows, kind)))].toSorted((a, b) => a - b);
    this.#rows = this.#rows.map((cells) => this.#kept(cells, columns.length === 0 ? [...cells.keys()] : columns));
    this.#columns = columns;
    return columns;
  }

  #kept(cells: readonly Cell[], columns: readonly number[]): readonly Cell[] {
    if (columns.every((column) => cells[column] === undefined)) return noCells;
    this.#store.reserve(rowBytes + cellBytes * columns.length);
    return columns.map((column) => {
      const cell = cells[column];
      return typeof cell === "string" ? this.#store.text(cell) : cell;
    });
  }
}

const noCells: readonly Cell[] = [];

/** Memory of a cell, of a distinct text without its characters, and of a row with the objects that are made from it. */
const [cellBytes, textBytes, rowBytes] = [8, 80, 400];
