import { Command } from "commander";
import { describe, expect, it } from "vitest";
import { nodeOf } from "./command-node.ts";
import { placeInLine } from "./place-in-line.ts";
import type { Place } from "./place-in-line.ts";

const program = new Command("trunkline").option("--json", "as JSON").option("--state <folder>", "the store");
const host = program.command("host").description("hosts");
host.command("list").description("all hosts");
program
  .command("migrate")
  .argument("<vm>")
  .option("--to <host>")
  .option("--mode <precopy|postcopy>")
  .option("--moves <vm=host,…>");
program.command("rule").argument("<name>").argument("<vms...>").option("--host <hosts...>");
const tree = nodeOf(program);

const at = (line: string): Place => {
  const words = line.split(" ");
  return placeInLine(tree, words.slice(0, -1), words.at(-1) ?? "");
};

it.each([
  ["", ["host", "migrate", "rule"]],
  ["host ", ["list"]],
  ["--state folder host ", ["list"]],
  ["host list -", ["--json", "--state"]],
  ["host list ", ["--json", "--state"]],
  ["migrate vm1 --", ["--to", "--mode", "--moves", "--json", "--state"]],
  ["hots ", []],
])('after "%s", the completion offers %j', (line, words) => {
  expect(at(line).choices.map(({ word }) => word)).toEqual(words);
});

describe("a value to complete", () => {
  it.each([
    ["migrate we", "vm", "", ""],
    ["migrate --json ", "vm", "", ""],
    ["migrate --to ", "host", "", ""],
    ["migrate vm1 --to=ho", "host", "--to=", ""],
    ["migrate --moves v", "vm", "", "="],
    ["migrate --moves vm1=", "host", "vm1=", ""],
    ["migrate --moves vm1=h1,v", "vm", "vm1=h1,", "="],
    ["migrate --moves=vm1=h1,vm2=h", "host", "--moves=vm1=h1,vm2=", ""],
    ["migrate -- -", "vm", "", ""],
    ["rule apart vm1 ", "vm", "", ""],
    ["rule apart vm1 --host h1 ", "host", "", ""],
  ])('after "%s" is a %s', (line, kind, prefix, suffix) => {
    expect(at(line)).toMatchObject({ values: { from: "controller", kind }, prefix, suffix });
  });

  it("of an option can be one of its fixed choices", () => {
    expect(at("migrate vm1 --mode ").values).toEqual({ from: "words", words: ["precopy", "postcopy"] });
  });

  it("is free text after the last argument and for a name", () => {
    expect(at("rule ").values).toEqual({ from: "none" });
    expect(at("migrate vm1 ").values).toEqual({ from: "none" });
  });
});

it("the completion uses the values and options that the line already contains", () => {
  expect(at("rule apart vm1 vm2 ")).toMatchObject({ taken: ["apart", "vm1", "vm2"], path: "rule" });
  expect(at("--state=/srv/a host list ")).toMatchObject({ settings: { "--state": "/srv/a" }, path: "host list" });
});
