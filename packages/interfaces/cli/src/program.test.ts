import { describe, expect, it } from "vitest";
import { commandGroups, mainCommands, secondNames } from "./command-groups.ts";
import { commandIn } from "./command-line.ts";
import { outline } from "./outline.ts";
import { buildProgram, outlinedProgram } from "./program.ts";

const namesIn = async (...args: readonly string[]): Promise<readonly string[]> =>
  (await buildProgram(args)).commands.map((command) => command.name());

describe("the command tree", () => {
  it("contains exactly the commands that the command groups list", async () => {
    expect(await namesIn()).toEqual(commandGroups.flatMap(({ commands }) => commands));
  });

  it("contains only the group of the requested command, so that no other code is loaded", async () => {
    expect(await namesIn("--json", "--state", "host", "migrate", "vm1")).toEqual(["migrate"]);
    expect(await namesIn("user", "list")).toEqual(["user", "token"]);
  });

  it("is complete for --help and for unknown commands", async () => {
    expect((await namesIn("--help")).length).toBeGreaterThan(15);
    expect((await namesIn("migarte", "vm1")).length).toBeGreaterThan(15);
  });

  it("lists only the main commands, unless all are requested", async () => {
    const listed = async (which: "main" | "all") =>
      (await outlinedProgram(which)).helpInformation().match(/(?<=^ {2})[a-z][\w-]+/gm);
    expect(await listed("main")).toEqual(mainCommands);
    expect(await listed("all")).toHaveLength(outline.length - secondNames.length);
    expect(await namesIn("fabric", "check")).toEqual(["network"]);
  });

  it("has the same descriptions as its outline", async () => {
    const { commands } = await buildProgram();
    expect(outline.map(({ about }) => about)).toEqual(commands.map((command) => command.description()));
    expect(outline).toContainEqual({
      usage: "migrate <vm...>",
      about: "migrate a running VM to another host",
      aliases: [],
    });
  });

  it.each([
    [["migrate", "vm1"], "migrate"],
    [["help", "vm", "list"], "help"],
    [["--lab", "demo", "vm", "list"], "vm"],
    [["--json", "host"], "host"],
    [["--lab=demo", "host"], "host"],
    [["--help"], undefined],
  ])("finds the command in %j: %s", (args, name) => {
    expect(commandIn(args)).toBe(name);
  });
});
