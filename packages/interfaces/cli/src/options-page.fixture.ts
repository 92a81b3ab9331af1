/**
 * Generates the commands and options in docs/reference/cli.md from the command tree. `UPDATE_PAGES=1` writes them.
 *
 * They follow a comment such as `[//]: # (options: host)`, which is not rendered. Options that a command shares with
 * an earlier command are listed by name only.
 */
import { isDeepStrictEqual } from "node:util";
import type { Command, Option } from "commander";

const mark = /^\[\/\/\]: # \(options: ([a-z -]+)\)\n\n/gm;

/** Commands of earlier releases, and the names under which the page lists them. */
const currentNames: ReadonlyMap<string, string> = new Map([
  ["switch", "network switch"],
  ["power-control", "host power"],
  ["power-account", "host power account"],
]);

export const currentName = (name: string): string => currentNames.get(name) ?? name;

/** Returns the page with the current commands and options. */
export function withOptions(page: string, program: Command): string {
  const everywhere = new Set(program.options.map(nameOf));
  const ofMigrate = new Set(optionsOf(commandOf(program, "migrate"), everywhere).map(textOf));
  return page.replaceAll(new RegExp(`${mark.source}(?: {4}.*\\n)*\\n?`, "gm"), (_, path: string) => {
    const command = commandOf(program, path);
    const lines = linesOf(command, everywhere, path === "migrate" ? new Set() : ofMigrate);
    return `[//]: # (options: ${path})\n\n${lines.join("\n")}\n\n`;
  });
}

/** Names of commands, such as `migrate`, for which the page has no such comment. */
export function withoutOptions(page: string, program: Command): readonly string[] {
  const marked = new Set([...page.matchAll(mark)].map(([, path]) => path));
  return program.commands
    .map((command) => command.name())
    .filter((name) => !marked.has(currentName(name).split(" ")[0]));
}

interface Line {
  readonly left: string;
  readonly right: string;
}

function linesOf(command: Command, everywhere: ReadonlySet<string>, ofMigrate: ReadonlySet<string>): readonly string[] {
  // The last explanation of each option, to which "as above" refers.
  const explained = new Map<string, string>();
  const lines = leavesOf(command, currentName(command.name())).flatMap(({ path, command: leaf }): readonly Line[] => {
    const head = { left: `trunkline ${path}${argumentsOf(leaf)}`, right: leaf.description() };
    const options = optionsOf(leaf, everywhere);
    if (options.length > 0 && isDeepStrictEqual(options.map(textOf), [...ofMigrate]))
      return [{ ...head, right: "the same as migrate" }];
    // Options that this section has explained share one line. So do three or more options of migrate.
    const earlierOf = (option: Option): string => {
      if (ofMigrate.has(textOf(option))) return "for migrate";
      return explained.get(nameOf(option)) === textOf(option) ? "above" : "";
    };
    const shared = [...new Set(options.map(earlierOf))]
      .map((earlier) => ({ earlier, same: options.filter((option) => earlierOf(option) === earlier) }))
      .filter(({ earlier, same }) => earlier === "above" || (earlier !== "" && same.length > 2));
    const own = options.filter((option) => !shared.some(({ same }) => same.includes(option)));
    for (const option of own) explained.set(nameOf(option), textOf(option));
    return [
      head,
      ...own.map((option) => ({ left: `  ${option.flags}`, right: meaningOf(option) })),
      ...shared.flatMap(({ earlier, same }) =>
        wrapped(`as ${earlier}:`, same.map(nameOf)).map((left) => ({ left: `  ${left}`, right: "" })),
      ),
    ];
  });
  const inColumn = lines.filter(({ left, right }) => right !== "" && left.length <= longest);
  const width = Math.max(...inColumn.map(({ left }) => left.length)) + 3;
  return lines.map(({ left, right }) =>
    `    ${left.padEnd(right === "" ? 0 : width)}${left.length > longest && right !== "" ? "   " : ""}${right}`.trimEnd(),
  );
}

/** Longer entries do not move the column with the descriptions. */
const longest = 48;

/** Lists names after a label, in lines that fit the page. */
function wrapped(label: string, names: readonly string[]): readonly string[] {
  const lines = [label];
  for (const name of names) {
    const last = lines.at(-1) ?? "";
    if (last.length + name.length < 100) lines[lines.length - 1] = `${last} ${name}`;
    else lines.push(`  ${name}`);
  }
  return lines;
}

interface Leaf {
  readonly path: string;
  readonly command: Command;
}

const leavesOf = (command: Command, path: string): readonly Leaf[] =>
  command.commands.length === 0
    ? [{ path, command }]
    : command.commands.flatMap((child) => leavesOf(child, `${path} ${child.name()}`));

/** Arguments in the style of manuals: `NAME VM...`, and `[HOST]` if optional. */
const argumentsOf = (command: Command): string =>
  command.registeredArguments
    .map((argument) => {
      const name = argument.name().includes("|") ? argument.name() : argument.name().toUpperCase();
      const shown = `${name}${argument.variadic ? "..." : ""}`;
      return ` ${argument.required ? shown : `[${shown}]`}`;
    })
    .join("");

const optionsOf = (command: Command, everywhere: ReadonlySet<string>): readonly Option[] =>
  command.options.filter((option) => !everywhere.has(nameOf(option)));

/** Description of the option, with its default value. */
function meaningOf({ description, defaultValue }: Option): string {
  const defaultText = typeof defaultValue === "string" && defaultValue !== "" ? ` (default: ${defaultValue})` : "";
  return `${description.replaceAll(/trunkline help ([a-z-]+)/g, "$1.md")}${defaultText}`;
}

function commandOf(program: Command, path: string): Command {
  let command = program;
  for (const name of path.split(" ")) {
    const next = command.commands.find((child) => child.name() === name || child.aliases().includes(name));
    if (next === undefined) throw new Error(`docs/reference/cli.md: there is no command ${path}`);
    command = next;
  }
  return command;
}

const nameOf = ({ long, flags }: Option): string => long ?? flags;
const textOf = ({ flags, description }: Option): string => `${flags} ${description}`;
