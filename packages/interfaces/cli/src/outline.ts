/** Commands as listed by `trunkline --help`. For a release, tools/release/program.ts converts this list to plain data. */
import { buildProgram } from "./program.ts";

export const outline = (await buildProgram()).commands.map((command) => ({
  usage: [command.name(), ...command.registeredArguments.map(shown)].join(" "),
  about: command.description(),
  aliases: command.aliases(),
}));

function shown(argument: { name(): string; readonly required: boolean; readonly variadic: boolean }): string {
  const name = `${argument.name()}${argument.variadic ? "..." : ""}`;
  return argument.required ? `<${name}>` : `[${name}]`;
}
