/**
 * Table with sorting, selection and keyboard navigation (j, k, Enter). Its rows are plain elements, because hundreds of
 * them are rendered when figures change.
 */
import { memo, useRef } from "react";
import type { ReactNode } from "react";
import { useNavigate } from "react-router";
import { useCommand } from "../commands/commands.tsx";
import type { Column } from "./column.ts";
import { CsvExport } from "./csv-export.tsx";
import { RowMenu } from "./row-menu.tsx";
import type { RowAction } from "./row-menu.tsx";
import "./data-table.css";

export type { Column };

export interface Sorting {
  readonly by: string;
  readonly isDescending: boolean;
  readonly change: (by: string, isDescending: boolean) => void;
}

export interface Selection {
  readonly chosen: ReadonlySet<string>;
  readonly change: (chosen: ReadonlySet<string>) => void;
}

export interface DataTableProps<T> {
  readonly caption: string;
  readonly columns: readonly Column<T>[];
  readonly rows: readonly T[];
  /** Renders only the first rows. The selection applies to all. */
  readonly rowLimit?: number | undefined;
  readonly keyOf: (row: T) => string;
  readonly pageOf?: (row: T) => string;
  readonly sorting?: Sorting;
  readonly selection?: Selection;
  /** Key of a row in the selection. Default: `keyOf`. */
  readonly selectionKeyOf?: (row: T) => string;
  readonly nameOf?: (row: T) => string;
  readonly actionsOf?: (row: T) => readonly RowAction[];
  /** Offers the table as a CSV file with this name. */
  readonly exportAs?: string;
  /** Reads the rows for the export, if `rows` is only a part of the list. */
  readonly allRows?: () => Promise<readonly T[]>;
}

export function DataTable<T>(props: DataTableProps<T>) {
  const { caption, columns, rows, keyOf, pageOf, sorting, selection, nameOf = keyOf, actionsOf } = props;
  const { selectionKeyOf = keyOf, rowLimit, exportAs, allRows = async () => rows } = props;
  const body = useRef<HTMLTableSectionElement>(null);
  const step = (by: 1 | -1) => (): void => {
    const lines = [...(body.current?.rows ?? [])];
    const now = lines.findIndex((line) => line.contains(document.activeElement));
    lines[Math.min(lines.length - 1, Math.max(0, now + by))]?.focus();
  };
  useCommand({ keys: "j", label: "Next row", run: step(1) });
  useCommand({ keys: "k", label: "Previous row", run: step(-1) });
  const toggle = (key: string): void => {
    const next = new Set(selection?.chosen);
    if (!next.delete(key)) next.add(key);
    selection?.change(next);
  };
  const keys = selection === undefined ? [] : rows.map(selectionKeyOf);
  const isAllChosen = keys.length > 0 && keys.every((key) => selection?.chosen.has(key));
  const toggleFocused = (): void => {
    const index = [...(body.current?.rows ?? [])].findIndex((line) => line.contains(document.activeElement));
    const row = rows[index];
    if (row !== undefined) toggle(selectionKeyOf(row));
  };
  useCommand({ keys: "x", label: "Select the row", run: toggleFocused, isOn: selection !== undefined });
  const navigate = useNavigate();
  return (
    <div className="tl-table tl-rows">
      <table>
        <caption className="tl-spoken">{caption}</caption>
        <thead>
          <tr>
            {selection !== undefined && (
              <td className="tl-table__choice">
                <input
                  type="checkbox"
                  aria-label="Select all on this page"
                  checked={isAllChosen}
                  ref={(box) => {
                    if (box !== null) box.indeterminate = !isAllChosen && keys.some((key) => selection.chosen.has(key));
                  }}
                  onChange={() =>
                    selection.change(
                      isAllChosen ? without(selection.chosen, keys) : new Set([...selection.chosen, ...keys]),
                    )
                  }
                />
              </td>
            )}
            {columns.map((column) => (
              <Heading key={column.title} column={column} {...(sorting === undefined ? {} : { sorting })} />
            ))}
            {actionsOf !== undefined && <td className="tl-table__menu" />}
          </tr>
        </thead>
        <tbody ref={body}>
          {rows.slice(0, rowLimit).map((row) => (
            <tr
              key={keyOf(row)}
              tabIndex={-1}
              onKeyDown={(event) => {
                if (event.key !== "Enter" || event.target !== event.currentTarget || pageOf === undefined) return;
                void navigate(pageOf(row));
              }}
            >
              {selection !== undefined && (
                <td className="tl-table__choice">
                  <input
                    type="checkbox"
                    aria-label={`Select ${nameOf(row)}`}
                    checked={selection.chosen.has(selectionKeyOf(row))}
                    onChange={() => toggle(selectionKeyOf(row))}
                  />
                </td>
              )}
              <Cells columns={columns} row={row} />
              {actionsOf !== undefined && (
                <td className="tl-table__menu">
                  <RowMenu name={nameOf(row)} actions={() => actionsOf(row)} />
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
      {exportAs !== undefined && <CsvExport name={exportAs} {...{ caption, columns }} readRows={allRows} />}
    </div>
  );
}

function without(chosen: ReadonlySet<string>, keys: readonly string[]): ReadonlySet<string> {
  const rest = new Set(chosen);
  for (const key of keys) rest.delete(key);
  return rest;
}

interface CellsProps<T> {
  readonly columns: readonly Column<T>[];
  readonly row: T;
}

/** Memoized: cells are rendered again only if their object changes. */
const Cells = memo(function Cells<T>({ columns, row }: CellsProps<T>) {
  return columns.map(({ title, cell, isNumber }) => (
    <td key={title} data-title={title} className={isNumber === true ? "tl-number" : undefined}>
      {cell(row)}
    </td>
  ));
}) as <T>(props: CellsProps<T>) => ReactNode;

interface HeadingProps<T> {
  readonly column: Column<T>;
  readonly sorting?: Sorting;
}

function Heading<T>({ column: { title, isNumber, sort }, sorting }: HeadingProps<T>) {
  const className = isNumber === true ? "tl-number" : undefined;
  if (sort === undefined || sorting === undefined) {
    return (
      <th scope="col" className={className}>
        {title}
      </th>
    );
  }
  const isSorted = sorting.by === sort;
  const direction = sorting.isDescending ? "descending" : "ascending";
  return (
    <th scope="col" className={className} aria-sort={isSorted ? direction : "none"}>
      <button type="button" onClick={() => sorting.change(sort, isSorted && !sorting.isDescending)}>
        {title}
        <span aria-hidden="true">{isSorted ? (sorting.isDescending ? " ↓" : " ↑") : ""}</span>
      </button>
    </th>
  );
}
