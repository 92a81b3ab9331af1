import { strToU8, zipSync } from "fflate";
import type { Cell } from "./sheet.ts";

export type SheetRows = Readonly<Record<string, readonly (readonly Cell[])[]>>;

export interface WorkbookForm {
  readonly merges?: Readonly<Record<string, readonly string[]>>;
  readonly prefix?: string;
}

export function workbookOf(sheets: SheetRows, { merges = {}, prefix = "" }: WorkbookForm = {}): Uint8Array {
  const names = Object.keys(sheets);
  const strings = new Map<string, number>();
  const numberOf = (text: string): number => {
    const number = strings.get(text) ?? strings.size;
    strings.set(text, number);
    return number;
  };
  const p = prefix === "" ? "" : `${prefix}:`;
  const cell = (value: Cell, address: string): string => {
    if (value === undefined) return "";
    const [type, text] =
      typeof value === "string"
        ? ["s", numberOf(value)]
        : typeof value === "boolean"
          ? ["b", Number(value)]
          : ["n", value];
    return `<${p}c r="${address}" t="${type}"><${p}v>${text}</${p}v></${p}c>`;
  };
  const worksheets = names.map((name) => {
    const rows = (sheets[name] ?? []).map(
      (cells, row) =>
        `<${p}row r="${row + 1}">${cells.map((value, column) => cell(value, `${columnName(column)}${row + 1}`)).join("")}</${p}row>`,
    );
    const merged = (merges[name] ?? []).map((range) => `<${p}mergeCell ref="${range}"/>`).join("");
    return `<${p}sheetData>${rows.join("")}</${p}sheetData>${merged === "" ? "" : `<${p}mergeCells>${merged}</${p}mergeCells>`}`;
  });
  const element = (name: string, content: string): string =>
    `<?xml version="1.0" encoding="UTF-8"?><${p}${name} xmlns${prefix === "" ? "" : `:${prefix}`}="${main}" xmlns:r="${relations}">${content}</${p}${name}>`;
  const relation = (id: string, type: string, target: string): string =>
    `<Relationship Id="${id}" Type="${relations}/${type}" Target="${target}"/>`;
  const relationsFile = (content: string): string =>
    `<?xml version="1.0" encoding="UTF-8"?><Relationships xmlns="${packages}/relationships">${content}</Relationships>`;
  const items = [...strings.keys()].map(
    (text) => `<${p}si><${p}t xml:space="preserve">${escaped(text)}</${p}t></${p}si>`,
  );
  const files: Record<string, string> = {
    "[Content_Types].xml": contentTypes(names.length),
    "_rels/.rels": relationsFile(relation("rId1", "officeDocument", "xl/workbook.xml")),
    "xl/workbook.xml": element(
      "workbook",
      `<${p}sheets>${names.map((name, at) => `<${p}sheet name="${escaped(name)}" sheetId="${at + 1}" r:id="rId${at + 1}"/>`).join("")}</${p}sheets>`,
    ),
    "xl/_rels/workbook.xml.rels": relationsFile(
      [
        ...names.map((_, at) => relation(`rId${at + 1}`, "worksheet", `worksheets/sheet${at + 1}.xml`)),
        relation(`rId${names.length + 1}`, "sharedStrings", "sharedStrings.xml"),
      ].join(""),
    ),
    "xl/sharedStrings.xml": element("sst", items.join("")),
  };
  for (const [at, content] of worksheets.entries())
    files[`xl/worksheets/sheet${at + 1}.xml`] = element("worksheet", content);
  return zipSync(Object.fromEntries(Object.entries(files).map(([path, text]) => [path, strToU8(text)])));
}

const main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
const relations = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
const packages = "http://schemas.openxmlformats.org/package/2006";
const spreadsheet = "application/vnd.openxmlformats-officedocument.spreadsheetml";

function contentTypes(sheets: number): string {
  const part = (path: string, type: string): string =>
    `<Override PartName="/xl/${path}" ContentType="${spreadsheet}.${type}+xml"/>`;
  const worksheets = Array.from({ length: sheets }, (_, at) => part(`worksheets/sheet${at + 1}.xml`, "worksheet"));
  return [
    `<?xml version="1.0" encoding="UTF-8"?><Types xmlns="${packages}/content-types">`,
    `<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>`,
    part("workbook.xml", "sheet.main"),
    part("sharedStrings.xml", "sharedStrings"),
    ...worksheets,
    "</Types>",
  ].join("");
}

const escaped = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll('"', "&quot;");

const columnName = (index: number): string =>
  `${index < 26 ? "" : columnName(Math.floor(index / 26) - 1)}${String.fromCodePoint(65 + (index % 26))}`;
