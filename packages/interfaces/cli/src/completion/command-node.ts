import type { Argument, Command, Option } from "commander";
import { shapeOf } from "./placeholder.ts";
import type { ValueShape } from "./placeholder.ts";

export interface CommandNode {
  readonly name: string;
  /** Accepted, but not offered. */
  readonly aliases?: readonly string[];
  readonly about: string;
  readonly commands: readonly CommandNode[];
  readonly arguments: readonly (ValueShape & { readonly isVariadic: boolean })[];
  readonly options: readonly OptionNode[];
}

export interface OptionNode {
  readonly names: readonly string[];
  readonly about: string;
  readonly value?: ValueShape & { readonly isVariadic: boolean };
}

export function nodeOf(command: Command, everywhere: ReadonlySet<string> = new Set()): CommandNode {
  const own = command.options.filter(({ long }) => !everywhere.has(long ?? ""));
  const inherited = command.parent === null ? new Set(own.flatMap(({ long }) => long ?? [])) : everywhere;
  return {
    name: command.name(),
    aliases: command.aliases(),
    about: command.description(),
    commands: command.commands.map((child) => nodeOf(child, inherited)),
    arguments: command.registeredArguments.map((argument) => ({
      ...shapeWith(argument, argument.name()),
      isVariadic: argument.variadic,
    })),
    options: own.map(optionNode),
  };
}

function optionNode(option: Option): OptionNode {
  const names = [option.long, option.short].flatMap((name) => name ?? []);
  const [, placeholder] = /[<[](.+?)(?:\.\.\.)?[>\]]$/.exec(option.flags) ?? [];
  return {
    names,
    about: option.description,
    ...(placeholder === undefined ? {} : { value: { ...shapeWith(option, placeholder), isVariadic: option.variadic } }),
  };
}

const shapeWith = ({ argChoices }: Pick<Argument | Option, "argChoices">, placeholder: string): ValueShape =>
  argChoices === undefined ? shapeOf(placeholder) : { parts: [{ from: "words", words: argChoices }] };
