/** Proposes a replacement for an unknown command or option. Synonyms take precedence over similar spellings. */
import type { Command, CommanderError } from "commander";
import { nearestOf } from "@trunkline/fabric";
import { commandLine } from "@trunkline/model";
import { commandName } from "./usage-error.ts";
import { destructiveNames, usualCommands, usualOptions } from "./usual-words.ts";

/** @param command the last command that the parser has reached. */
export function syntaxHint(command: Command, { code, message }: CommanderError): string | undefined {
  const path = commandName(command).split(" ").slice(1);
  if (code === "commander.unknownCommand") {
    const meant = meantCommand(command, path);
    return meant && `Did you mean: ${commandLine(["trunkline", ...meant])}`;
  }
  const flag = code === "commander.unknownOption" ? /'(--[^'=]+)/.exec(message)?.[1] : undefined;
  if (flag === undefined) return undefined;
  const flags = command.options.flatMap(({ long }) => long ?? []);
  const near = harmlessNearest(flag, flags);
  const advice = usualOptions[path.join(" ")] ?? usualOptions[command.name()];
  return entryOf(advice, flag) ?? (near && `Did you mean: ${near}`);
}

function meantCommand({ args, commands }: Command, path: readonly string[]): readonly string[] | undefined {
  const [word = "", ...rest] = args;
  const usual = usualCommands[path.join(" ")];
  const synonym = entryOf(usual, word.toLowerCase());
  if (synonym !== undefined) return filled(synonym, rest);
  const names = commands.flatMap((one) => [one.name(), ...one.aliases()]);
  const near = harmlessNearest(word, names);
  if (near !== undefined) return [...path, near, ...rest];
  const other = entryOf(usual, "*");
  return other === undefined ? undefined : filled(other, args);
}

const entryOf = (table: Readonly<Record<string, string>> | undefined, word: string): string | undefined =>
  Object.entries(table ?? {}).find(([words]) => words.split("|").includes(word))?.[1];

function harmlessNearest(word: string, names: readonly string[]): string | undefined {
  const near = nearestOf(word, names);
  return near === undefined || destructiveNames.has(near) ? undefined : near;
}

function filled(template: string, rest: readonly string[]): readonly string[] {
  const words = template.split(" ");
  const fixed = words.filter((word) => word !== word.toUpperCase());
  return rest.length === 0 || fixed.length === words.length ? words : [...fixed, ...rest];
}
