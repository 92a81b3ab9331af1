export interface Column<T> {
  readonly title: string;
  readonly value: (row: T) => string;
  readonly isNumber?: boolean;
  /** The column appears only in a verbose table. */
  readonly isDetail?: boolean;
}

export function table<T>(rows: readonly T[], allColumns: readonly Column<T>[], verbose = false): string {
  const columns = allColumns.filter(({ isDetail }) => verbose || isDetail !== true);
  const cells = [
    columns.map((column) => column.title),
    ...rows.map((row) => columns.map((column) => column.value(row))),
  ];
  const widths = columns.map((_, index) => Math.max(...cells.map((line) => line[index]?.length ?? 0)));
  const lines = cells.map((line) =>
    line
      .map((cell, index) => {
        const width = widths[index] ?? 0;
        return columns[index]?.isNumber === true ? cell.padStart(width) : cell.padEnd(width);
      })
      .join("  ")
      .trimEnd(),
  );
  return lines.join("\n");
}
