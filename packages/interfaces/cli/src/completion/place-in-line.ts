import type { CommandNode, OptionNode } from "./command-node.ts";
import type { ValueShape, Values } from "./placeholder.ts";

export interface Choice {
  readonly word: string;
  readonly about: string;
}

export interface Place {
  readonly choices: readonly Choice[];
  readonly values: Values;
  /** Text before the value in the same word, such as `--to=` or `vm1=`. */
  readonly prefix: string;
  /** Text after the value, such as `=` after the VM of `vm=host`. */
  readonly suffix: string;
  readonly taken: readonly string[];
  readonly path: string;
  readonly settings: Readonly<Partial<Record<string, string>>>;
}

export function placeInLine(root: CommandNode, words: readonly string[], current: string): Place {
  const path: string[] = [];
  const settings: Record<string, string> = {};
  let [node, given, hasOptionsEnded] = [root, [] as string[], false];
  let option: OptionNode | undefined;
  const findOption = (name: string): OptionNode | undefined =>
    [...node.options, ...root.options].find(({ names }) => names.includes(name));

  for (const word of words) {
    const isOption = word.startsWith("-") && !hasOptionsEnded;
    if (option?.value !== undefined && !(isOption && option.value.isVariadic)) {
      settings[option.names[0] ?? ""] = word;
      if (!option.value.isVariadic) option = undefined;
    } else if (isOption) {
      const [name = "", ...value] = word.split("=");
      const found = findOption(name);
      if (value.length > 0) settings[found?.names[0] ?? ""] = value.join("=");
      option = value.length > 0 ? undefined : found;
      hasOptionsEnded = word === "--";
    } else {
      const child = node.commands.find(({ name, aliases = [] }) => name === word || aliases.includes(word));
      if (child === undefined) given.push(word);
      else {
        path.push(child.name);
        [node, given] = [child, []];
      }
    }
  }

  const place = (
    choices: readonly Choice[],
    shape: ValueShape | undefined,
    prefix = "",
    taken: readonly string[] = [],
  ): Place => ({
    choices,
    ...valueAt(shape, current.slice(prefix.length), prefix),
    taken,
    path: path.join(" "),
    settings,
  });
  const isOption = current.startsWith("-") && !hasOptionsEnded;
  const [, name = "", equals] = /^(--[^=]+)(=)?/.exec(current) ?? [];
  if (option?.value !== undefined && !(isOption && option.value.isVariadic)) return place([], option.value);
  if (isOption && equals !== undefined) return place([], findOption(name)?.value, `${name}=`);
  const options = [...node.options, ...root.options].flatMap(({ names: [word = ""], about }) => ({ word, about }));
  if (isOption) return place(options, undefined);
  if (node.commands.length > 0)
    return place(
      given.length > 0 ? [] : node.commands.map((child) => ({ word: child.name, about: child.about })),
      undefined,
    );
  const last = node.arguments.at(-1);
  const argument = node.arguments[given.length] ?? (last?.isVariadic === true ? last : undefined);
  return argument === undefined && !hasOptionsEnded ? place(options, undefined) : place([], argument, "", given);
}

/** Completes the last item of a list such as `a=b,c=d`, and in that item the part after the separator. */
function valueAt(
  shape: ValueShape | undefined,
  typed: string,
  prefix: string,
): Pick<Place, "values" | "prefix" | "suffix"> {
  const {
    parts: [first = none, second],
    separator = "",
    isList,
  } = shape ?? { parts: [] };
  const itemAt = isList === true ? typed.lastIndexOf(",") + 1 : 0;
  const separatorAt = separator === "" ? -1 : typed.indexOf(separator, itemAt);
  return separatorAt < 0 || second === undefined
    ? { values: first, prefix: prefix + typed.slice(0, itemAt), suffix: separator }
    : { values: second, prefix: prefix + typed.slice(0, separatorAt + separator.length), suffix: "" };
}

const none: Values = { from: "none" };
