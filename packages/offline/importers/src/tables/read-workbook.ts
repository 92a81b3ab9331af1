/**
 * Reads the sheets of an .xlsx file (ISO/IEC 29500-1, chapter 18). Merged cells have their value in each row, and cells
 * with a formula the result that was saved.
 */
import { Parser } from "saxen";
import { TrunklineError, messageOf, sizeText } from "@trunkline/model";
import { limits } from "../limits.ts";
import { SheetBuilder } from "./sheet-builder.ts";
import type { CellStore } from "./sheet-builder.ts";
import type { Cell, Sheet } from "./sheet.ts";
import type { TableKind } from "./table.ts";
import { checkUnpackedSize } from "./zip.ts";
import type { PackedFile } from "./zip.ts";

export interface Wanted {
  readonly kinds: readonly TableKind[];
  /** By the name of the sheet or file. Other tables are not read. */
  readonly isWanted: (name: string) => boolean;
}

export function readWorkbook(
  packed: readonly PackedFile[],
  file: string,
  { kinds, isWanted }: Wanted,
  store: CellStore,
): readonly Sheet[] {
  const files = new Map(packed.map((part) => [part.path, part]));
  const workbook = files.get(relationsOf(files, "").find(({ type }) => type.endsWith("/officeDocument"))?.target ?? "");
  if (workbook === undefined) throw notReadable(file, "it contains no workbook");
  const parts = relationsOf(files, workbook.path);
  const strings = files.get(parts.find(({ type }) => type.endsWith("/sharedStrings"))?.target ?? "");
  const sheets = sheetsOf(workbook).flatMap(({ name, id }) => {
    const part = files.get(parts.find((one) => one.id === id && one.type.endsWith("/worksheet"))?.target ?? "");
    return part === undefined || !isWanted(name) ? [] : [{ name, part }];
  });
  checkUnpackedSize([...(strings === undefined ? [] : [strings]), ...sheets.map(({ part }) => part)]);
  const shared = stringsOf(strings, store);
  return sheets.map(({ name, part }) => sheetOf(part, shared, new SheetBuilder({ file, name }, kinds, store)));
}

const notReadable = (file: string, why: string): TrunklineError =>
  new TrunklineError("plan.import", `${file} is not a readable .xlsx file: ${why}`, {
    hint: "Open it in a spreadsheet program, and save it as .xlsx without a password.",
  });

interface Relation {
  readonly id: string;
  readonly type: string;
  readonly target: string;
}

function relationsOf(files: ReadonlyMap<string, PackedFile>, path: string): readonly Relation[] {
  const folder = path.slice(0, path.lastIndexOf("/") + 1);
  const relations: Relation[] = [];
  const open = (name: string, attributes: () => Attributes): void => {
    if (name !== "Relationship") return;
    const { Id: id = "", Type: type = "", Target: target = "" } = attributes();
    relations.push({ id, type, target: target.startsWith("/") ? target.slice(1) : `${folder}${target}` });
  };
  parse(small(files.get(`${folder}_rels/${path.slice(folder.length)}.rels`)), { open });
  return relations;
}

function small(index: PackedFile | undefined): PackedFile | undefined {
  if (index === undefined || index.sizeBytes <= limits.wholeTextBytes) return index;
  throw new Error(`its part ${index.path} has more than ${sizeText(limits.wholeTextBytes)}`);
}

function sheetsOf(workbook: PackedFile): readonly { readonly name: string; readonly id: string }[] {
  const sheets: { name: string; id: string }[] = [];
  const open = (tag: string, attributes: () => Attributes, decode: (text: string) => string): void => {
    if (tag !== "sheet") return;
    const fields = attributes();
    const id = Object.entries(fields).find(([key]) => key.endsWith(":id"))?.[1] ?? "";
    sheets.push({ name: decode(fields["name"] ?? ""), id });
  };
  parse(small(workbook), { open });
  return sheets;
}

function stringsOf(xml: PackedFile | undefined, store: CellStore): readonly string[] {
  const strings: string[] = [];
  let text = "";
  let isText = false;
  let isReading = false;
  parse(xml, {
    open: (name) => {
      if (name === "si") text = "";
      // Readings of Japanese words are not part of the text.
      else if (name === "rPh") isReading = true;
      else if (name === "t") isText = !isReading;
    },
    close: (name) => {
      if (name === "si") {
        store.reserve(referenceBytes);
        strings.push(store.text(withoutEscapes(text)));
      } else if (name === "rPh") isReading = false;
      else if (name === "t") isText = false;
    },
    text: (part) => {
      if (isText) text = joined(text, part);
    },
  });
  return strings;
}

function sheetOf(xml: PackedFile, shared: readonly string[], builder: SheetBuilder): Sheet {
  let cells: Cell[] = [];
  let [row, column, kind, value, isValue, isNeeded] = [-1, -1, "n", "", false, true];
  parse(xml, {
    open: (name, attributes) => {
      if (name === "v" || name === "t") isValue = true;
      else if (name === "c") {
        const { r: address, t: type = "n" } = attributes();
        column = address === undefined ? column + 1 : placeOf(address).column;
        [kind, value] = [type, ""];
      } else if (name === "row") [row, column, cells] = [Number(attributes()["r"] ?? row + 2) - 1, -1, []];
      else if (name === "mergeCell") {
        const [first = "", last = first] = (attributes()["ref"] ?? "").split(":");
        // Only down: a title that spans several columns is not a value of each column.
        builder.repeatDown(placeOf(first).column, placeOf(first).row, placeOf(last).row);
      }
    },
    close: (name) => {
      if (name === "v" || name === "t") isValue = false;
      else if (name === "c" && value !== "" && column < limits.sheetColumns)
        cells[column] = cellOf(kind, value, shared);
      else if (name === "row" && cells.length > 0 && row >= 0) isNeeded &&= builder.add(row, cells);
    },
    text: (part) => {
      if (isValue) value = joined(value, part);
    },
    isDone: () => !isNeeded,
  });
  return builder.sheet();
}

function joined(text: string, part: string): string {
  if (text.length + part.length > limits.rowChars) throw tooLong();
  return text + part;
}

const tooLong = (): Error => new Error(`it has a value of more than ${sizeText(limits.rowChars)}`);

/** Memory of an entry in a list that grows. */
const referenceBytes = 16;

function cellOf(kind: string, value: string, shared: readonly string[]): Cell {
  switch (kind) {
    case "s":
      return shared[Number(value)];
    case "b":
      return value === "1" || value === "true";
    case "n":
      return Number(value);
    default:
      return withoutEscapes(value);
  }
}

function placeOf(address: string): { readonly row: number; readonly column: number } {
  const [, letters = "", digits = "1"] = /^\$?([A-Z]+)\$?(\d+)$/.exec(address) ?? [];
  const column = Array.from(letters).reduce((sum, letter) => sum * 26 + Number.parseInt(letter, 36) - 9, 0) - 1;
  return { row: Number(digits) - 1, column };
}

/** Characters that XML does not allow are written as `_x000D_`. */
const withoutEscapes = (text: string): string =>
  text.includes("_x")
    ? text.replaceAll(/_x([0-9A-Fa-f]{4})_/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
    : text;

type Attributes = Readonly<Record<string, string | undefined>>;

interface Listeners {
  readonly open?: (name: string, attributes: () => Attributes, decode: (text: string) => string) => void;
  readonly close?: (name: string) => void;
  readonly text?: (text: string) => void;
  readonly isDone?: () => boolean;
}

function parse(xml: PackedFile | undefined, { open, close, text, isDone }: Listeners): void {
  if (xml === undefined || xml.sizeBytes === 0) return;
  const parser = new Parser();
  const local = (name: string): string => name.slice(name.indexOf(":") + 1);
  // The parser keeps the text since the last tag, and the names of all open elements.
  let [pendingBytes, depth] = [0, 0];
  parser.on("openTag", (name, attributes, decode) => {
    pendingBytes = 0;
    depth += 1;
    if (depth > maxDepth) throw new Error(`its part ${xml.path} is nested too deeply`);
    open?.(local(name), attributes, decode);
  });
  parser.on("closeTag", (name) => {
    depth -= 1;
    close?.(local(name));
  });
  if (text !== undefined) {
    parser.on("text", (part, decode) => text(decode(part)));
    parser.on("cdata", text);
  }
  parser.on("error", (error) => {
    throw new Error(`its part ${xml.path} is not valid XML: ${messageOf(error)}`);
  });
  const decoder = new TextDecoder();
  for (const chunk of xml.chunks()) {
    if (pendingBytes > limits.wholeTextBytes * 2) throw tooLong();
    pendingBytes += chunk.length;
    parser.write(decoder.decode(chunk, { stream: true }));
    if (isDone?.() === true) return;
  }
  parser.end();
}

/** Sheets nest about ten elements. */
const maxDepth = 100;
