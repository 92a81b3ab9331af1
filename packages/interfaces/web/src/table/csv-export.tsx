/** Saves a table as CSV. The cells are rendered outside of the page and read as text, so the file says what the table says. */
import { csvOf } from "@trunkline/model";
import { Button } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useEffect, useEffectEvent, useState } from "react";
import { createPortal } from "react-dom";
import type { TrunklineError } from "@trunkline/model";
import { refusalNotice, useNotices } from "../notices/notices.tsx";
import { offerFile } from "../show/offer-file.ts";
import { unknown } from "../show/units.ts";
import type { Column } from "./column.ts";
import { withPlainNumbers } from "./plain-numbers.ts";

interface CsvExportProps<T> {
  readonly name: string;
  readonly caption: string;
  readonly columns: readonly Column<T>[];
  readonly readRows: () => Promise<readonly T[]>;
}

export function CsvExport<T>({ name, caption, columns, readRows }: CsvExportProps<T>) {
  const notify = useNotices();
  const read = useMutation<readonly T[], TrunklineError>({
    mutationFn: readRows,
    onError: (error) => notify(refusalNotice("Could not export the list", error)),
  });
  const withData = columns.filter(({ title }) => title !== "Actions" && title !== "");
  const save = (cells: readonly (readonly string[])[]): void => {
    offerFile(`trunkline-${name}.csv`, "text/csv", [
      csvOf(withPlainNumbers([withData.map(({ title }) => title), ...cells])),
    ]);
    read.reset();
  };
  return (
    <div className="tl-table__export">
      <Button
        variant="link"
        size="sm"
        isInline
        title={`Save the list “${caption}” as a file`}
        isDisabled={read.isPending}
        onClick={() => read.mutate()}
      >
        Export CSV
      </Button>
      {read.data !== undefined && <CellTexts columns={withData} rows={read.data} onRead={save} />}
    </div>
  );
}

interface CellTextsProps<T> {
  readonly columns: readonly Column<T>[];
  readonly rows: readonly T[];
  readonly onRead: (cells: readonly (readonly string[])[]) => void;
}

function CellTexts<T>({ columns, rows, onRead }: CellTextsProps<T>) {
  const [sheet] = useState(() => document.createElement("div"));
  const read = useEffectEvent(() => onRead([...sheet.children].map((row) => [...row.children].map(cellText))));
  useEffect(() => read(), []);
  return createPortal(
    rows.map((row, at) => (
      <div key={at}>
        {columns.map(({ title, cell }) => (
          <div key={title}>{cell(row)}</div>
        ))}
      </div>
    )),
    sheet,
  );
}

function cellText(cell: Element): string {
  const text = textOf(cell).replaceAll(/\s+/g, " ").trim();
  return text === unknown ? "" : text;
}

/** Leaves out controls and the short form of a folded text. Times are absolute. */
function textOf(node: Node): string {
  if (!(node instanceof Element)) return node.textContent ?? "";
  if (node instanceof HTMLTimeElement) return node.dateTime;
  if (node instanceof HTMLSelectElement) return node.selectedOptions[0]?.text ?? "";
  if (node instanceof HTMLInputElement)
    return node.type === "checkbox" ? (node.checked ? " Yes " : " No ") : node.value;
  if (node.matches("button, .tl-brief > summary, [aria-hidden=true]")) return "";
  const text = [...node.childNodes].map(textOf).join("");
  return node.matches("div, p, li, .tl-state") ? ` ${text} ` : text;
}
