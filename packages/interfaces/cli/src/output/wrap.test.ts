import { expect, it } from "vitest";
import { wrap, writeLines } from "./wrap.ts";

it("continues a line below its last column, and keeps a figure with its unit", () => {
  expect(wrap("  warn  rule  the link to the other site carries 840 Mbit/s more", 52).split("\n")).toEqual([
    "  warn  rule  the link to the other site carries",
    "              840 Mbit/s more",
  ]);
});

it("does not count colours", () => {
  const line = `\u001B[31merror\u001B[39m: ${"x ".repeat(6)}y`;
  expect(wrap(line, 20)).toBe(line);
});

it.each([
  "ovs-vsctl --db=unix:/run/openvswitch/db.sock add port to-2 trunks 40",
  "trunkline host maintenance exit barbara --return --no-wait",
])("never breaks the command %s", (command) => {
  expect(wrap(`    fix: ${command}`, 40)).toContain(command);
  expect(wrap(`Repair the port of the second switch with: ${command}`, 40)).toContain(command);
});

it("leaves the lines of a pipe as they are", () => {
  const written: string[] = [];
  const line = "word ".repeat(60).trim();
  writeLines({ write: (text) => written.push(text) }, line);
  expect(written).toEqual([`${line}\n`]);
});
