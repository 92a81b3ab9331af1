/**
 * Every command line of the last release must still work. tools/repo-checks/released/commands.json contains each command with its
 * arguments and options. `UPDATE_RELEASED=1` replaces the file with the current commands if none are missing. Use it for
 * each release.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Command, Option } from "commander";
import { describe, expect, it } from "vitest";
import { buildProgram } from "./program.ts";

type Usage = {
  /** Arguments as in the help: `<vm>` is required, and `[more...]` is optional and can be repeated. */
  readonly arguments: readonly string[];
  /** All names of options, each with its value: nothing, `<value>`, `[value]` or the list of choices. */
  readonly options: Readonly<Record<string, string>>;
  readonly required: readonly string[];
};
type Usages = Readonly<Record<string, Usage>>;

const released = join(import.meta.dirname, "../../../../tools/repo-checks/released/commands.json");

it("every command and option of the last release exists", async () => {
  const program = await buildProgram();
  expect(lossesOf(JSON.parse(readFileSync(released, "utf8")) as Usages, program)).toEqual([]);
  if (process.env["UPDATE_RELEASED"] === "1") writeFileSync(released, written(usagesOf(program)));
});

describe("the comparison with the last release checks a command", () => {
  const run = (): Command => new Command("run").argument("<vm>").argument("[more...]").option("-t, --to <host>");
  const before = usagesOf(new Command("tl").addCommand(run()));

  it.each<[string, Command, readonly string[]]>([
    ["that is the same", run(), []],
    ["with additional options and subcommands", run().option("--rate <rate>").addCommand(new Command("inner")), []],
    ["under a new name, with the old one as an alias", run().name("start").alias("run"), []],
    ["under a new name", run().name("start"), ["tl run is gone"]],
    [
      "with fewer arguments",
      new Command("run").argument("<vm>").option("-t, --to <h>"),
      ["tl run takes fewer arguments"],
    ],
    [
      "that needs more arguments",
      new Command("run").argument("<vm>").argument("<more...>").option("-t, --to <h>"),
      ["tl run needs more arguments"],
    ],
    ["that needs an option", run().requiredOption("--why <text>"), ["tl run needs --why"]],
    [
      "whose option takes no value",
      new Command("run").argument("[vms...]").option("-t, --to"),
      ["tl run -t", "tl run --to"].map((name) => `${name} took <host>, now nothing`),
    ],
    ["whose option lost its letter", new Command("run").argument("[vms...]").option("--to <h>"), ["tl run -t is gone"]],
  ])("%s", (_, now, losses) => {
    expect(lossesOf(before, new Command("tl").addCommand(now))).toEqual(losses);
  });

  it("whose option takes other values", () => {
    const kinds = (...values: readonly string[]): Command =>
      new Command("tl").addOption(new Option("--kind <kind>").choices(values));
    expect(lossesOf(usagesOf(kinds("a", "b")), kinds("a", "b", "c"))).toEqual([]);
    expect(lossesOf(usagesOf(kinds("a", "b")), kinds("b", "c"))).toEqual(["tl --kind took a|b, now b|c"]);
  });
});

function lossesOf(before: Usages, program: Command): readonly string[] {
  return Object.entries(before).flatMap(([path, usage]) => {
    const command = commandAt(program, path.split(" ").slice(1));
    return command === undefined ? [`${path} is gone`] : usageLosses(path, usage, usageOf(command));
  });
}

function usageLosses(path: string, before: Usage, now: Usage): readonly string[] {
  const neededBy = (usage: Usage): number => usage.arguments.filter((name) => name.startsWith("<")).length;
  return [
    ...(neededBy(now) > neededBy(before) ? [`${path} needs more arguments`] : []),
    ...(mostOf(now) < mostOf(before) ? [`${path} takes fewer arguments`] : []),
    ...now.required.filter((name) => !before.required.includes(name)).map((name) => `${path} needs ${name}`),
    ...Object.entries(before.options).flatMap(([name, value]) => {
      const today = now.options[name];
      if (today === undefined) return [`${path} ${name} is gone`];
      return takesAll(today, value) ? [] : [`${path} ${name} took ${value || "nothing"}, now ${today || "nothing"}`];
    }),
  ];
}

const mostOf = (usage: Usage): number =>
  usage.arguments.some((name) => name.includes("...")) ? Infinity : usage.arguments.length;

/** Whether an option still accepts all earlier values. The placeholder in the help may change. */
function takesAll(now: string, before: string): boolean {
  const isListed = (value: string): boolean => /^[^<[]/.test(value);
  const shapeOf = (value: string): string => value.replaceAll(/[^<>[\].]/g, "");
  if (!isListed(now)) return shapeOf(now) === shapeOf(isListed(before) ? "<value>" : before);
  const values = now.split("|");
  return isListed(before) && before.split("|").every((value) => values.includes(value));
}

function commandAt(program: Command, names: readonly string[]): Command | undefined {
  return names.reduce<Command | undefined>(
    (command, name) => command?.commands.find((one) => one.name() === name || one.aliases().includes(name)),
    program,
  );
}

function usagesOf(command: Command, path = command.name()): Usages {
  const inner = command.commands.flatMap((one) =>
    [one.name(), ...one.aliases()].map((name) => usagesOf(one, `${path} ${name}`)),
  );
  return Object.assign({ [path]: usageOf(command) }, ...inner) as Usages;
}

function usageOf(command: Command): Usage {
  const namesOf = (option: Option): readonly string[] => [option.short, option.long].flatMap((name) => name ?? []);
  return {
    arguments: command.registeredArguments.map((one) => {
      const name = `${one.name()}${one.variadic ? "..." : ""}`;
      return one.required ? `<${name}>` : `[${name}]`;
    }),
    options: Object.fromEntries(
      command.options.flatMap((option) => {
        const value = option.argChoices?.join("|") ?? /[<[].*/.exec(option.flags)?.[0] ?? "";
        return namesOf(option).map((name) => [name, value]);
      }),
    ),
    required: command.options.filter((option) => option.mandatory).flatMap((option) => option.long ?? []),
  };
}

/** JSON with one line for each command. */
function written(usages: Usages): string {
  const lines = Object.entries(usages).map(([path, usage]) => `${JSON.stringify(path)}: ${JSON.stringify(usage)}`);
  return `{\n${lines.join(",\n")}\n}\n`;
}
