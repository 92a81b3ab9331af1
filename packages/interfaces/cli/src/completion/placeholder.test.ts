import { Argument, Command, Option } from "commander";
import { expect, it } from "vitest";
import { buildProgram } from "../program.ts";
import { nodeOf } from "./command-node.ts";
import type { CommandNode } from "./command-node.ts";
import { shapeOf } from "./placeholder.ts";

const vm = { from: "controller", kind: "vm" };
const host = { from: "controller", kind: "host" };

it.each([
  ["vm", { parts: [vm] }],
  ["vms", { parts: [vm] }],
  ["precopy|postcopy", { parts: [{ from: "words", words: ["precopy", "postcopy"] }] }],
  ["low|high|N", { parts: [{ from: "words", words: ["low", "high"] }] }],
  ["vm=host", { parts: [vm, host], separator: "=" }],
  ["vm=host,…", { parts: [vm, host], separator: "=", isList: true }],
  ["folder", { parts: [{ from: "files" }] }],
  ["name", { parts: [{ from: "none" }] }],
  ["device[/port]", { parts: [{ from: "none" }] }],
])("the placeholder <%s> determines what is completed", (placeholder, shape) => {
  expect(shapeOf(placeholder)).toEqual(shape);
});

it("the choices of an argument or option are completed", () => {
  const command = new Command("run")
    .addArgument(new Argument("<to>").choices(["database", "file"]))
    .addOption(new Option("--faults <how>").choices(["none", "many"]));
  const { arguments: given, options } = nodeOf(command);
  expect(given[0]?.parts).toEqual([{ from: "words", words: ["database", "file"] }]);
  expect(options[0]?.value?.parts).toEqual([{ from: "words", words: ["none", "many"] }]);
});

it("every argument and option for an existing object of the cluster is completed", async () => {
  const named = (node: CommandNode, path: string): readonly string[] => [
    ...[...node.arguments, ...node.options.flatMap(({ value }) => value ?? [])].flatMap(({ parts }) =>
      parts.flatMap((values) => (values.from === "controller" ? [`${path}: ${values.kind}`] : [])),
    ),
    ...node.commands.flatMap((child) => named(child, `${path} ${child.name}`.trim())),
  ];
  const all = named(nodeOf(await buildProgram()), "");
  expect(all).toEqual(
    expect.arrayContaining([
      "migrate: vm",
      "migrate: host",
      "host maintenance enter: host",
      "pool set: pool",
      "pool assign: vm",
      "rule remove: rule",
      "rule add on: host",
      "switch show: switch",
      "user role: user",
      "token remove: token",
      "migration cancel: move",
      "batch show: batch",
      "alarm acknowledge: alarm",
      "setting set: setting",
    ]),
  );
  // New hosts and names cannot be completed.
  expect(all.filter((each) => /^(?:host add|rule add on: rule|user add|token add)/.test(each))).toEqual([]);
});
