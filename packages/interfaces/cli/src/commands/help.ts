import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { Command, CommanderError } from "commander";
import { TrunklineError, commandLine } from "@trunkline/model";
import { indexRows, pageText } from "../output/page-text.ts";
import { printJson, printText } from "../output/print.ts";
import { pageFiles, topicAliases } from "../pages.ts";
import { searchPages } from "../search-pages.ts";
import type { PageMatch } from "../search-pages.ts";
import type { Lines } from "../output/lines.ts";

interface HelpOptions {
  readonly all?: boolean;
  readonly search?: boolean;
}

/** More matches would push the best one off the screen. */
const shownMatches = 8;

export function addHelpCommand(program: Command): void {
  program
    .command("help")
    .argument("[topic...]", "command, page, or words to search for")
    .option("--all", "list all commands, not only the main ones")
    .option("--search", "search the manual, even for the name of a command or page")
    .description("explain a command, or print or search the manual")
    .action(async (words: readonly string[], { all, search }: HelpOptions, command: Command) => {
      const isJson = command.optsWithGlobals<{ readonly json?: boolean }>().json === true;
      const pages = readPages();
      const { buildProgram, outlinedProgram } = await import("../program.ts");
      if (words.length === 0) {
        const overview = await outlinedProgram(all === true ? "all" : "main");
        if (isJson) printJson({ commands: namesOf(overview), topics: [...pages.keys()] });
        else
          printText([
            overview.helpInformation().split("\n"),
            all === true ? [] : ["List all commands with: trunkline help --all", ""],
            topicsText(pages),
          ]);
        return;
      }
      const usage = commandAt(await buildProgram(words), words)?.helpInformation();
      const page = words.length === 1 ? pages.get(topicOf(words[0] ?? "")) : undefined;
      if (search === true || (usage === undefined && page === undefined)) {
        const matches = searchPages(pages, words.join(" ")).filter(({ topic }) => topic !== "README");
        if (matches.length === 0) throw unknownTopic(words, [...namesOf(await outlinedProgram()), ...pages.keys()]);
        if (isJson) printJson({ topic: words.join(" "), usage: null, page: null, matches });
        else printText(matchesText(matches));
        return;
      }
      if (isJson) printJson({ topic: words.join(" "), usage: usage ?? null, page: page ?? null });
      else
        process.stdout.write(
          `${[usage, page === undefined ? undefined : pageText(page, columns())].filter(Boolean).join("\n")}\n`,
        );
    });
}

const readPages = (): ReadonlyMap<string, string> =>
  new Map([...pageFiles()].map(([topic, file]) => [topic, readFileSync(file, "utf8")]));

/** Accepts a topic, an alias, or a path such as `tasks/migrate.md`. */
function topicOf(word: string): string {
  const name = basename(word, ".md");
  return topicAliases().get(name) ?? name;
}

const columns = (): number => Math.min(process.stdout.columns ?? 100, 120);

const namesOf = (program: Command): readonly string[] => program.commands.map((command) => command.name());

const commandAt = (program: Command, words: readonly string[]): Command | undefined =>
  words.reduce<Command | undefined>(
    (command, word) => command?.commands.find((one) => one.name() === word || one.aliases().includes(word)),
    program,
  );

function topicsText(pages: ReadonlyMap<string, string>): Lines {
  const index = indexRows(pages.get("README") ?? "");
  const listed = new Set(["README", ...index.flatMap(({ topics }) => topics)]);
  const rows = [
    ...index.map(({ part, topics, about }) => ({ part, names: topics.join(", "), about })),
    ...[...pages]
      .filter(([topic]) => !listed.has(topic))
      .map(([topic, page]) => ({ part: "Other", names: topic, about: /^# (.*)$/m.exec(page)?.[1] ?? "" })),
  ];
  const width = Math.max(...rows.map(({ names }) => names.length));
  const lines = rows.flatMap(({ part, names, about }, at) => [
    ...(part === rows[at - 1]?.part ? [] : ["", `${part}:`]),
    `  ${names.padEnd(width)}  ${about}`,
  ]);
  return ["Pages of the manual; read one with trunkline help NAME:", ...lines];
}

function matchesText(matches: readonly PageMatch[]): Lines {
  const others = matches.slice(shownMatches).map(({ topic }) => topic);
  return [
    matches.slice(0, shownMatches).map(({ topic, section, excerpt }) => [`${topic}: ${section}`, `  ${excerpt}`]),
    others.length === 0 ? [] : `Also in: ${others.join(", ")}`,
    "",
    "Read a page with: trunkline help NAME",
  ];
}

function unknownTopic(words: readonly string[], known: readonly string[]): TrunklineError {
  const near = nearestTo(words[0] ?? "", known);
  return new TrunklineError("usage.invalid", `no command, page or text of the manual matches "${words.join(" ")}"`, {
    hint:
      near === undefined
        ? "List all commands and pages with: trunkline help --all"
        : `Did you mean: ${commandLine`trunkline help ${near}`}`,
  });
}

function nearestTo(word: string, known: readonly string[]): string | undefined {
  const index = new Command()
    .helpCommand(false)
    .exitOverride()
    .configureOutput({ writeErr: () => {} });
  for (const name of new Set(known)) index.command(name);
  try {
    index.parse([word], { from: "user" });
  } catch (error) {
    if (error instanceof CommanderError) return /Did you mean (?:one of )?([\w-]+)/.exec(error.message)?.[1];
    throw error;
  }
  return undefined;
}
