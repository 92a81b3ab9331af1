/** Reads the files of an RVTools export into a fabric. */
import { closeSync, openSync, readSync } from "node:fs";
import { basename } from "node:path";
import { TrunklineError } from "@trunkline/model";
import { Notes } from "../notes.ts";
import { readSheets } from "../read-sheets.ts";
import { readCsv } from "../tables/read-csv.ts";
import { hasTable } from "../tables/table.ts";
import { firstMissing, noteUnused } from "../unused-files.ts";
import type { UnusedFile } from "../unused-files.ts";
import { rvtoolsFabric } from "./rvtools-fabric.ts";
import type { RvtoolsImport, RvtoolsOptions } from "./rvtools-fabric.ts";
import {
  dvSwitch,
  isUnusedSheet,
  rvtoolsKinds,
  rvtoolsSheetName,
  vHost,
  vInfo,
  vKernel,
  vNetwork,
  vNic,
  vPort,
  vSwitch,
} from "./sheets.ts";

export function importRvtools(
  paths: readonly string[],
  options: RvtoolsOptions,
): RvtoolsImport & { readonly unusedFiles: readonly UnusedFile[] } {
  const files = readSheets(paths, wanted);
  if (!files.sheets.some((sheet) => hasTable(sheet, vInfo)))
    throw new TrunklineError(
      "fabric.import",
      firstMissing(files.sheets, [vInfo]) ?? `${paths.join(", ")}: the sheet vInfo of RVTools is missing`,
      { hint: 'Use the workbook of "Export all to Excel", or the folder or zip file with all CSV files.' },
    );
  const notes = new Notes();
  const unusedFiles = noteUnused(files, wanted.kinds, notes);
  return { ...rvtoolsFabric(files.sheets, options, notes), unusedFiles };
}

/** Decides by the start of the file. Any archive counts, so that the import can say what is wrong with it. */
export function isRvtoolsFile(path: string): boolean {
  if (basename(path).startsWith("~$")) return false;
  if (rvtoolsSheetName(basename(path)) !== undefined) return true;
  const start = startOf(path);
  if (start.toString("latin1", 0, 4) === "PK\u0003\u0004") return true;
  // Titles are ASCII, so dropping the other bytes also decodes UTF-16.
  const rows = [...readCsv([start.toString("latin1").replaceAll(/[^\t\n\r -~]/g, "")])];
  return Object.values(rvtoolsKinds).some((kind) => hasTable({ file: path, rows }, kind));
}

/** Empty for a folder, and for a file that cannot be read. */
function startOf(path: string): Buffer {
  const start = Buffer.alloc(headerBytes);
  let file: number | undefined;
  try {
    file = openSync(path, "r");
    return start.subarray(0, readSync(file, start));
  } catch {
    return Buffer.alloc(0);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** Bytes that are read to recognize a file. The header of vInfo has 3 KiB in UTF-16. */
const headerBytes = 16 * 1024;

const wanted = {
  kinds: [vInfo, vNetwork, vHost, vPort, dvSwitch, vSwitch, vNic, vKernel],
  isWanted: (name: string): boolean =>
    !isUnusedSheet(name) && !["vcpu", "vmemory"].includes(rvtoolsSheetName(name) ?? ""),
} as const;
