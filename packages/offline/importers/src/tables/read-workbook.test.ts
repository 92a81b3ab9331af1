import { strToU8, zipSync } from "fflate";
import { expect, it } from "vitest";
import { limits } from "../limits.ts";
import { readWorkbook } from "./read-workbook.ts";
import { CellStore } from "./sheet-builder.ts";
import type { Sheet } from "./sheet.ts";
import { rowsIn } from "./table.ts";
import { workbookOf } from "./workbook.fixture.ts";
import { checkUnpackedSize, filesInZip } from "./zip.ts";

const kind = { titles: { name: ["vm"], vcpus: ["cpus"], isOn: ["on"] }, required: ["name"] } as const;

const sheetsOf = (bytes: Uint8Array, isWanted: (name: string) => boolean = () => true): readonly Sheet[] =>
  readWorkbook(filesInZip(bytes), "a.xlsx", { kinds: [kind], isWanted }, new CellStore());

it("reads texts, numbers and logical values at their places", () => {
  const rows = [["VM", "CPUs", "On"], [], ['a & "b" < c', 2, true], [undefined, 1.5, undefined]];
  expect(sheetsOf(workbookOf({ "v & Info": rows }))).toEqual([
    { file: "a.xlsx", name: "v & Info", rows, columns: [0, 1, 2] },
  ]);
});

it("reads files whose elements have a prefix", () => {
  const [sheet] = sheetsOf(workbookOf({ vInfo: [["VM"], ["a"]] }, { prefix: "x" }));
  expect(sheet?.rows).toEqual([["VM"], ["a"]]);
});

it("repeats the value of merged cells in each row, but not in each column", () => {
  const rows = [["title"], ["VM", "CPUs"], ["a", 2], ["b", undefined], ["c", 4]];
  const [sheet] = sheetsOf(workbookOf({ vInfo: rows }, { merges: { vInfo: ["A1:C1", "B3:B4"] } }));
  expect(sheet?.rows).toEqual([
    ["title", undefined],
    ["VM", "CPUs"],
    ["a", 2],
    ["b", 2],
    ["c", 4],
  ]);
});

it("keeps only known columns, and still names the column of the file in errors", () => {
  const rows = [["Notes", "VM", "Folder", "CPUs"], ...Array.from({ length: 80 }, () => ["long", "a", "x", "two"])];
  const sheets = sheetsOf(workbookOf({ vInfo: rows }));
  expect(sheets[0]?.rows.at(-1)).toEqual(["a", "two"]);
  expect(() => rowsIn(sheets, kind).at(-1)?.count("vcpus", { least: 1, most: 9 })).toThrow("row 81, column D (CPUs)");
});

it("reads only the wanted sheets, and only the start of a sheet without a known table", () => {
  const other = Array.from({ length: 500 }, () => ["x"]);
  const sheets = sheetsOf(workbookOf({ vInfo: [["VM"]], vDisk: [["Disk"]], other }), (name) => name !== "vDisk");
  expect(sheets.map(({ name, rows }) => [name, rows.length])).toEqual([
    ["vInfo", 1],
    ["other", limits.rowsAboveHeader],
  ]);
});

it("refuses an archive that is no workbook, or is cut off", () => {
  expect(() => sheetsOf(zipSync({ "a.txt": strToU8("a") }))).toThrow("a.xlsx is not a readable .xlsx file");
  expect(() => sheetsOf(workbookOf({ vInfo: [["VM"]] }).subarray(0, 500))).toThrow("cut off");
});

it("unpacks no more than the limit", () => {
  const half = { path: "a.csv", sizeBytes: limits.unpackedBytes / 2, chunks: () => [] };
  checkUnpackedSize([half, half]);
  expect(() => checkUnpackedSize([half, half, { ...half, sizeBytes: 1 }])).toThrow(
    "unpacked, its tables have more than",
  );
});

it("counts a repeated text once, and refuses tables that take too much memory", () => {
  const store = new CellStore();
  store.reserve(limits.tableBytes - 1_000);
  for (let count = 0; count < 100; count += 1) store.text("esx1.example.org");
  expect(() => store.text("x".repeat(1_000))).toThrow("of memory");
});
