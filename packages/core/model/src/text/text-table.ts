import { printable } from "./printable.ts";

export interface Column<T> {
  readonly title: string;
  readonly value: (row: T) => string;
  readonly isNumber?: boolean;
  /** The column appears only in a verbose table. */
  readonly isDetail?: boolean;
}

export const table = <T>(rows: readonly T[], columns: readonly Column<T>[], verbose = false): string =>
  tableLines(rows, columns, verbose).join("\n");

export function tableLines<T>(
  rows: readonly T[],
  allColumns: readonly Column<T>[],
  verbose = false,
): readonly string[] {
  const columns = allColumns.filter(({ isDetail }) => verbose || isDetail !== true);
  const cells = [
    columns.map((column) => column.title),
    ...rows.map((row) => columns.map((column) => printable(column.value(row)))),
  ];
  const widths = columns.map((_, index) => Math.max(...cells.map((line) => line[index]?.length ?? 0)));
  return cells.map((line) =>
    line
      .map((cell, index) => {
        const width = widths[index] ?? 0;
        return columns[index]?.isNumber === true ? cell.padStart(width) : cell.padEnd(width);
      })
      .join("  ")
      .trimEnd(),
  );
}
