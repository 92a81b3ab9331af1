/** Makes a table of a JSON list of objects, as command lines and APIs return it. Lists in fields stay JSON. */
import { limits } from "../limits.ts";
import type { Cell } from "./sheet.ts";

export function* readList(document: unknown): Generator<readonly Cell[]> {
  const items = listIn(document);
  if (items === undefined) throw new Error("it contains no list");
  const columns = new Map<string, number>();
  for (const item of items)
    for (const name of Object.keys(item))
      if (!columns.has(name) && columns.size < limits.sheetColumns) columns.set(name, columns.size);
  yield [...columns.keys()];
  for (const item of items) {
    const cells: Cell[] = [];
    for (const [name, value] of Object.entries(item)) cells[columns.get(name) ?? columns.size] = cellOf(value);
    yield cells;
  }
}

type Item = Readonly<Record<string, unknown>>;

const isItem = (value: unknown): value is Item => typeof value === "object" && value !== null && !Array.isArray(value);

/** The API of Proxmox VE returns `{data: []}`. PowerShell writes a list of one element as this element. */
function listIn(document: unknown): readonly Item[] | undefined {
  if (Array.isArray(document)) return document.every(isItem) ? document : undefined;
  if (!isItem(document)) return undefined;
  return "data" in document ? listIn(document["data"]) : [document];
}

function cellOf(value: unknown): Cell {
  if (value === null || value === undefined) return undefined;
  if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") return value;
  return JSON.stringify(value);
}
