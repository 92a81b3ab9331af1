import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { readTextFile } from "./read-text-file.ts";

let folder = "";
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "text-file-"));
});
afterAll(() => rmSync(folder, { recursive: true }));

it("reads UTF-16 files as written by PowerShell", () => {
  const path = join(folder, "utf16.yaml");
  writeFileSync(path, "\uFEFFhosts: [Zürich]\r\n", "utf16le");
  expect(readTextFile(path, "config.invalid", 100)).toBe("hosts: [Zürich]\r\n");
});

it("accepts a file of the maximum size, and refuses a larger one before reading it", () => {
  const path = join(folder, "large.yaml");
  writeFileSync(path, "a".repeat(100));
  expect(readTextFile(path, "config.invalid", 100)).toHaveLength(100);
  // A sparse file. Reading it completely would take minutes.
  truncateSync(path, 2 ** 40);
  expect(() => readTextFile(path, "config.invalid", 100)).toThrow("it has 1099511627776 bytes, more than 100");
});

it("reads a pipe, which has no size, up to the limit", async () => {
  const path = join(folder, "pipe");
  execFileSync("mkfifo", [path]);
  const read = async (limitBytes: number): Promise<string> => {
    const writer = spawn("sh", ["-c", 'head -c 3000000 /dev/zero | tr "\\0" a >"$0"', path], { stdio: "ignore" });
    const exited = once(writer, "exit");
    try {
      return readTextFile(path, "config.invalid", limitBytes);
    } finally {
      await exited;
    }
  };
  expect(await read(3_000_000)).toBe("a".repeat(3_000_000));
  await expect(read(1_000_000)).rejects.toThrow("more than 1000000");
});
