import { mkdirSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readSavedFiles } from "./config-files.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-config-files-"));
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

const text = "hostname sw1\n description Zürich\n--More--\r        \r shutdown\n";

test.each([
  ["UTF-8", Buffer.from(text)],
  ["Latin-1", Buffer.from(text, "latin1")],
  ["UTF-16", Buffer.from(`\uFEFF${text}`, "utf16le")],
  ["UTF-16 without a mark", Buffer.from(text, "utf16le")],
  ["big-endian UTF-16", Buffer.from(`\uFEFF${text}`, "utf16le").swap16()],
])("%s is decoded, and keeps the carriage returns of a pager", (_encoding, bytes) => {
  writeFileSync(join(folder, "sw1"), bytes);
  expect(readSavedFiles([folder]).files.map((file) => file.text)).toEqual([text]);
});

test("subfolders are read once, hidden folders not at all, and binary or large files are named", () => {
  for (const name of ["dc1", ".git"]) {
    mkdirSync(join(folder, name));
    writeFileSync(join(folder, name, "sw1"), text);
  }
  symlinkSync(folder, join(folder, "dc1", "loop"));
  writeFileSync(join(folder, "export.xlsx"), Buffer.from([0x50, 0x4b, 3, 4, 0, 0]));
  writeFileSync(join(folder, "image.bin"), "");
  truncateSync(join(folder, "image.bin"), 17 * 1024 * 1024);
  const { files, skipped } = readSavedFiles([folder]);
  expect(files.map(({ name }) => name)).toEqual([join(folder, "dc1", "sw1")]);
  expect(skipped.map(({ name }) => basename(name))).toEqual(["image.bin", "export.xlsx"]);
});

test("a missing path and too much input are refused", () => {
  expect(() => readSavedFiles([join(folder, "missing")])).toThrow("missing could not be read");
  for (let number = 0; number < 9; number += 1) {
    writeFileSync(join(folder, `log${number}`), "");
    truncateSync(join(folder, `log${number}`), 16 * 1024 * 1024);
  }
  expect(() => readSavedFiles([folder])).toThrow("more than 128 MiB");
});
