/** Removes a VLAN from a link group whose members repeat its list, and repairs it as the report says. */
import { basename } from "node:path";
import { describe, expect, it } from "vitest";
import { all, replace, serious, siteReport, texts, trunk } from "./small-site.fixture.ts";
import type { Edit } from "./small-site.fixture.ts";

const groups = [
  ["a1", 1],
  ["a2", 1],
  ["n1", 1],
  ["n1", 2],
  ["n2", 1],
  ["n2", 2],
] as const;
const lists = { 10: "20-40", 20: "10,30-40", 30: "10-20,40" } as const;
const faults = groups.flatMap(([device, group]) => Object.values(lists).map((list) => ({ device, group, list })));

const repeatLists = all(
  ...["a1", "a2", "n1", "n2"].map((device) =>
    replace(device, / channel-group/g, ` ${trunk.replace("; ", "\n ")}\n channel-group`),
  ),
);

/** Changes the list in the link group and in each of its members. */
const damage =
  ({ device, group, list }: (typeof faults)[number]): Edit =>
  (files) => {
    const belongs = new RegExp(`^interface port-channel${group}\n|channel-group ${group} `, "i");
    const blocks = (files.get(device) ?? "").split(/^(?=interface)/m);
    files.set(device, blocks.map((block) => (belongs.test(block) ? block.replace("10-40", list) : block)).join(""));
  };

const restoreLine =
  (file: string, line: number): Edit =>
  (files) => {
    const lines = (files.get(file) ?? "").split("\n");
    files.set(file, lines.with(line - 1, " switchport trunk allowed vlan 10-40").join("\n"));
  };

/** A switch applies the commands for a link group to its members too. */
const type =
  ({ device, group }: (typeof faults)[number], commands: readonly string[]): Edit =>
  (files) => {
    const text = files.get(device) ?? "";
    const members = text.split(/^(?=interface)/m).filter((block) => block.includes(`channel-group ${group} `));
    const typed = `${commands.join("\n")}\n`;
    const head = new RegExp(`^interface port-channel${group}$`, "gim");
    const repeated = members.map((block) => typed.replace(head, block.split("\n")[0] ?? ""));
    files.set(device, [text, typed, ...repeated].join(""));
  };

describe.each(faults)("link group $group of $device with the VLANs $list", (fault) => {
  it("is repaired by the commands, and by a change of the named lines", async () => {
    const broken = all(repeatLists, damage(fault));
    const problems = serious(await siteReport(broken));
    expect(problems).not.toEqual([]);
    const commands = problems.flatMap((problem) => problem.commands);
    const places = problems.flatMap((problem) => problem.places).filter(({ file }) => basename(file) === fault.device);
    expect(texts(await siteReport(broken, type(fault, commands)))).toEqual([]);
    expect(texts(await siteReport(broken, ...places.map(({ line }) => restoreLine(fault.device, line))))).toEqual([]);
  });
});
