import { expect, it } from "vitest";
import { limits } from "../limits.ts";
import type { Cell } from "./sheet.ts";
import { rowsIn } from "./table.ts";
import type { Row } from "./table.ts";
import { withThousands } from "./thousands.ts";

const titles = { name: ["vm", "name"], vcpus: ["cpus"], memory: ["memory"], isOff: ["off"], speed: ["speed"] } as const;
type Name = keyof typeof titles;

const kind = { titles, required: ["name"], numbers: ["memory", "speed"] } as const;

const tableOf = (rows: readonly (readonly Cell[])[]): { readonly rows: readonly Row<Name>[] } => ({
  rows: rowsIn<Name>(withThousands([{ file: "a.xlsx", name: "vInfo", rows }], [kind]), kind),
});

function rowOf(title: string, cell: Cell): Row<Name> {
  const [row] = tableOf([
    ["VM", title],
    ["a", cell],
  ]).rows;
  if (row === undefined) throw new Error("no row");
  return row;
}

it("finds the header below titles, in any order, and skips empty rows, titles of groups, repeated headers and totals", () => {
  const header = ["Memory (GB)", "# CPUs", "VM ", "Off", "Speed"];
  const { rows } = tableOf([
    ["VMs of 2026"],
    [],
    header,
    [16, 2, "a"],
    [],
    [undefined, undefined, "group"],
    header,
    [8, 1, "b"],
    [24, undefined, "Total"],
  ]);
  expect(
    rows.map((row) => [row.text("name"), row.count("vcpus", { least: 1, most: 9 }), row.memoryMiB("memory")]),
  ).toEqual([
    ["a", 2, 16_384],
    ["b", 1, 8_192],
  ]);
});

it.each([
  ["Memory", 16_384, 16_384],
  ["Memory", "16.384", 16_384],
  ["Memory", "16,384", 16_384],
  ["Memory", "16 GB", 16_384],
  ["Memory MB", "16384", 16_384],
  ["Memory GiB", "1,5", 1_536],
  ["Memory [TB]", 1, 1_048_576],
] as const)("the title %j and the value %j mean %j MiB", (title, cell, memoryMiB) => {
  expect(rowOf(title, cell).memoryMiB("memory")).toBe(memoryMiB);
});

it.each([
  ["Speed", "2.400", 2_400],
  ["Speed GHz", 2.4, 2_400],
  ["Speed", "2.4 GHz", 2_400],
] as const)("the title %j and the value %j mean %j MHz", (title, cell, speed) => {
  expect(rowOf(title, cell).speedMHz("speed")).toBe(speed);
});

it("names the place of a value that can mean two things", () => {
  expect(() => rowOf("Memory GB", "1.500").memoryMiB("memory")).toThrow(
    'a.xlsx, sheet vInfo, row 2, column B (Memory GB): "1.500" can mean 1536000 or 1536',
  );
});

it.each([
  ["CPUs", "two"],
  ["CPUs", 1.5],
  ["CPUs", 0],
  ["CPUs", "#N/A"],
])("refuses the column %j with the value %j", (title, cell) => {
  expect(() => rowOf(title, cell).count("vcpus", { least: 1, most: 9 })).toThrow("row 2, column B (CPUs)");
});

it("reads logical values in the languages of spreadsheet programs", () => {
  expect([true, "True", "WAHR", "vrai", 1].map((cell) => rowOf("Off", cell).flag("isOff"))).toEqual(
    Array(5).fill(true),
  );
  expect([false, "FALSCH", "0"].map((cell) => rowOf("Off", cell).flag("isOff"))).toEqual(Array(3).fill(false));
  expect(() => rowOf("Off", "perhaps").flag("isOff")).toThrow('"perhaps" is neither yes nor no');
});

it("takes units from a row below the header, and reads full-width digits", () => {
  const { rows } = tableOf([
    ["VM", "CPUs", "Memory", "Speed"],
    [undefined, "-", "GB", "[GHz]"],
    ["a", "８", 16, 2.5],
  ]);
  const range = { least: 1, most: 9 };
  expect(rows.map((row) => [row.count("vcpus", range), row.memoryMiB("memory"), row.speedMHz("speed")])).toEqual([
    [8, 16_384, 2_500],
  ]);
});

it.each([
  ["16,384", "8,000", 8_000],
  ["16.384", "8.000", 8_000],
  ["1,048,576", "8,000", 8_000],
  ["1024,5", "8,000", 8],
] as const)("after %j in the same file, %j means %j MiB", (other, cell, memoryMiB) => {
  const { rows } = tableOf([
    ["VM", "Memory"],
    ["a", cell],
    ["b", other],
  ]);
  expect(rows[0]?.memoryMiB("memory")).toBe(memoryMiB);
});

it("does not guess if a file separates thousands in two ways", () => {
  const { rows } = tableOf([
    ["VM", "Memory"],
    ["a", "8,000"],
    ["b", "16,384"],
    ["c", "16.384"],
  ]);
  expect(() => rows[0]?.memoryMiB("memory")).toThrow("can mean 8000 or 8");
});

it("refuses more rows than the limit", () => {
  const rows = Array.from({ length: limits.tableRows + 1 }, () => ["a"]);
  expect(() => tableOf([["VM"], ...rows])).toThrow("more than 200000 rows");
});
