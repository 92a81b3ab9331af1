/** Finds the tables in files, folders and archives. The content decides about the format, not the name. */
import { readFileSync, readdirSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { TrunklineError, decodeText, messageOf, sizeText, unicodeEncodingOf } from "@trunkline/model";
import { limits } from "./limits.ts";
import { readCsv } from "./tables/read-csv.ts";
import { readList } from "./tables/read-list.ts";
import { readWorkbook } from "./tables/read-workbook.ts";
import type { Wanted } from "./tables/read-workbook.ts";
import { CellStore, SheetBuilder } from "./tables/sheet-builder.ts";
import type { Sheet } from "./tables/sheet.ts";
import { withThousands } from "./tables/thousands.ts";
import { checkUnpackedSize, filesInZip, piecesOf } from "./tables/zip.ts";
import type { PackedFile } from "./tables/zip.ts";

export interface ReadSheets {
  readonly sheets: readonly Sheet[];
  /** Files that were not opened because of their name. */
  readonly skipped: readonly string[];
}

export function readSheets(paths: readonly string[], wanted: Wanted): ReadSheets {
  const store = new CellStore();
  const files = [...new Map(paths.flatMap(filesIn).map((file) => [resolve(file.path), file])).values()];
  const sameNamed = Map.groupBy(files, ({ path }) => basename(path));
  const found = files.map(({ path, isTable }): ReadSheets => {
    const file = sameNamed.get(basename(path))?.length === 1 ? basename(path) : path;
    if (!isTable || !wanted.isWanted(basename(path))) return { sheets: [], skipped: [file] };
    try {
      return sheetsIn(bytesOf(path), file, wanted, store);
    } catch (cause) {
      if (cause instanceof TrunklineError && cause.code === "plan.import") throw cause;
      throw new TrunklineError("plan.import", `${path} could not be read: ${messageOf(cause)}`, {
        ...(cause instanceof TrunklineError && { hint: cause.hint }),
        cause,
      });
    }
  });
  const sheets = found.flatMap((each) => each.sheets);
  return { sheets: withThousands(sheets, wanted.kinds), skipped: found.flatMap(({ skipped }) => skipped) };
}

function filesIn(path: string): readonly { readonly path: string; readonly isTable: boolean }[] {
  if (!isFolder(path)) return isLockFile(path) ? [] : [{ path, isTable: true }];
  return readdirSync(path)
    .filter((name) => !isHidden(name))
    .toSorted()
    .map((name) => join(path, name))
    .map((inner) => ({
      path: inner,
      isTable: /\.(?:csv|tsv|json|txt|xlsx|xlsm|zip)$/i.test(inner) && !isFolder(inner),
    }));
}

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/** Excel keeps such a file beside a workbook while it is open. */
const isLockFile = (path: string): boolean => basename(path).startsWith("~$");

/** Also covers the lock files of LibreOffice, and the `._` files that macOS adds to folders and archives. */
const isHidden = (path: string): boolean => isLockFile(path) || basename(path).startsWith(".");

function bytesOf(path: string): Uint8Array {
  const { size } = statSync(path);
  if (size > limits.importBytes) throw new Error(`it has ${sizeText(size)}, more than ${sizeText(limits.importBytes)}`);
  return readFileSync(path);
}

function sheetsIn(bytes: Uint8Array, file: string, wanted: Wanted, store: CellStore): ReadSheets {
  const startsWith = (magic: readonly number[]): boolean => magic.every((byte, at) => bytes[at] === byte);
  if (startsWith([0xd0, 0xcf, 0x11, 0xe0]))
    throw new TrunklineError("plan.import", `${file} is an old or encrypted spreadsheet`, {
      hint: "Open it in a spreadsheet program, and save it as .xlsx without a password.",
    });
  if (!startsWith([0x50, 0x4b, 0x03, 0x04])) {
    const plain = { path: file, sizeBytes: bytes.length, chunks: () => piecesOf(bytes) };
    return { sheets: [tableOf(plain, file, wanted, store)], skipped: [] };
  }
  const packed = filesInZip(bytes);
  if (packed.some(({ path }) => path === "[Content_Types].xml"))
    return { sheets: readWorkbook(packed, file, wanted, store), skipped: [] };
  const visible = packed.filter(({ path }) => !path.endsWith("/") && !isHidden(path));
  const isTable = ({ path }: PackedFile): boolean =>
    /\.(?:csv|tsv|json|txt)$/i.test(path) && wanted.isWanted(basename(path));
  const tables = visible.filter(isTable);
  checkUnpackedSize(tables);
  return {
    sheets: tables.map((table) => tableOf(table, `${file}/${table.path}`, wanted, store)),
    skipped: visible.filter((one) => !isTable(one)).map(({ path }) => `${file}/${path}`),
  };
}

function tableOf(content: PackedFile, file: string, { kinds }: Wanted, store: CellStore): Sheet {
  const [start = ""] = textsOf(content);
  const jsonStart = /^(?:\s|(?:#|\/\/)[^\n]*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*(?=[[{]\s*["{[\]}])/.exec(
    start.slice(0, 4_096),
  );
  const builder = new SheetBuilder(jsonStart === null ? { file } : { file, isList: true }, kinds, store);
  const rows = jsonStart === null ? readCsv(textsOf(content)) : readList(jsonIn(content, jsonStart[0].length));
  let row = 0;
  for (const cells of rows) {
    if (!builder.add(row, cells)) break;
    row += 1;
  }
  return builder.sheet();
}

/** @param start position after the comments that some people put before the list. */
function jsonIn(content: PackedFile, start: number): unknown {
  if (content.sizeBytes > limits.importBytes) throw new Error(`its list has more than ${sizeText(limits.importBytes)}`);
  let [text, values] = ["", 0];
  for (const piece of textsOf(content)) {
    for (const signs = /[,[{]/g; signs.test(piece);) values += 1;
    if (values > limits.listValues) throw new Error(`its list has more than ${limits.listValues} values`);
    text += piece;
  }
  return JSON.parse(text.slice(start));
}

function* textsOf(content: PackedFile): Generator<string> {
  if (content.sizeBytes <= limits.wholeTextBytes) {
    yield decodeText(Buffer.concat([...content.chunks()]));
    return;
  }
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  for (const chunk of content.chunks()) {
    decoder ??= new TextDecoder(unicodeEncodingOf(chunk), { fatal: true });
    yield decoder.decode(chunk, { stream: true });
  }
}
