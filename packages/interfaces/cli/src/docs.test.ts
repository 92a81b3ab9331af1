/**
 * Compares README.md and the pages in docs/ with the command tree. Pages must not contain unknown commands or options, and
 * docs/reference/cli.md must contain all of them.
 */
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CommanderError } from "commander";
import type { Command, Option } from "commander";
import { expect, it } from "vitest";
import { currentName, withOptions, withoutOptions } from "./options-page.fixture.ts";
import { buildProgram } from "./program.ts";

const root = join(import.meta.dirname, "../../../..");
const read = (path: string): string => readFileSync(join(root, path), "utf8");
const pages = [
  "README.md",
  ...readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" }).flatMap((name) =>
    name.endsWith(".md") ? [`docs/${name}`] : [],
  ),
];
const program = await buildProgram();

it.each(pages)("%s contains only existing commands and options", (page) => {
  expect(codeOf(read(page)).flatMap(problemsOf)).toEqual([]);
});

const guides = pages.filter((page) => /^(?:README|docs\/(?:start|tasks)\/)/.test(page));

it.each(guides)("the program accepts every command that %s asks the reader to type", async (page) => {
  const refusals: string[] = [];
  for (const args of typedCommands(read(page))) refusals.push(...(await refusalsOf(args)));
  expect(refusals).toEqual([]);
});

it("commands are found in blocks of code, but not in their output or in prose", () => {
  const page = [
    "Run `trunkline migrate`:",
    '    ./trunkline setting set power.hours "[a b]"    # comment',
    "    trunkline user add ada < password-file\n    runuser -u trunkline -- ssh kvm1",
    "    $ trunkline disk move a vda --to b\n      unused: trunkline disk leftovers\n    trunkline is done",
  ].join("\n\n");
  expect(typedCommands(page)).toEqual([
    ["setting", "set", "power.hours", "[a b]"],
    ["user", "add", "ada"],
    ["disk", "move", "a", "vda", "--to", "b"],
  ]);
  expect(guides.flatMap((guide) => typedCommands(read(guide))).length).toBeGreaterThan(100);
});

it.each([
  ["migrate", /missing required argument/],
  ["migrate vm1 --to", /argument missing/],
  ["migrate vm1 --too h2", /unknown option/],
  ["vm show vm1 vm2", /too many arguments/],
  ["host maintenance", /outputHelp/],
])("the command line %s is refused", async (line, reason) => {
  expect(await refusalsOf(line.split(" "))).toEqual([expect.stringMatching(reason)]);
});

it.each(guides)("%s can be read in ten minutes", (page) => {
  expect((read(page).match(/\S+/g) ?? []).length).toBeLessThan(2_000);
});

it("every table of the manual has a heading for each column", () => {
  const headsOf = (page: string) => read(page).match(/^\|.*\|(?=\n\|[-:| ]+\|$)/gm) ?? [];
  expect(
    pages.flatMap((page) => headsOf(page).flatMap((head) => (/\|\s*\|/.test(head) ? [`${page}: ${head}`] : []))),
  ).toEqual([]);
});

it("docs/reference/cli.md names every command and every option", () => {
  const text = read("docs/reference/cli.md");
  const missing = everyCommand(program).flatMap(({ path, command }) => [
    ...(command.commands.length > 0 || text.includes(path) ? [] : [path]),
    ...command.options.flatMap((option) => (text.includes(longOf(option)) ? [] : [`${path} ${longOf(option)}`])),
  ]);
  expect(missing).toEqual([]);
});

const groups = [...readdirSync(join(root, "packages")).map((name) => `packages/${name}`), "libraries", "testing"];

it.each(groups.flatMap((group) => readdirSync(join(root, group))))(
  "docs/contributors/architecture.md describes the package %s",
  (name) => {
    expect(read("docs/contributors/architecture.md")).toMatch(new RegExp(`^ {6}${name}/ `, "m"));
  },
);

it("docs/reference/cli.md has the options of the program", () => {
  const wanted = withOptions(read("docs/reference/cli.md"), program);
  if (process.env["UPDATE_PAGES"] === "1") writeFileSync(join(root, "docs/reference/cli.md"), wanted);
  expect(read("docs/reference/cli.md")).toBe(wanted);
  expect(withoutOptions(wanted, program)).toEqual([]);
});

it("docs/openapi.json contains the schemas that docs/reference/cli.md names", () => {
  const { components } = JSON.parse(read("docs/openapi.json")) as { components: { schemas: object } };
  const spans = [...read("docs/reference/cli.md").matchAll(/`([^`\n]+)`/g)].map(([, span = ""]) => span);
  const named = spans
    .filter((span) => span.startsWith("{") || /^[A-Z]\w+$/.test(span))
    .flatMap((span) => span.match(/\b[A-Z][a-z]\w*/g) ?? []);
  expect(named).toContain("MoveReport");
  expect(named.filter((name) => !Object.hasOwn(components.schemas, name))).toEqual([]);
});

it.each([
  ["trunkline migrate vm1", []],
  ["$ ./trunkline migration show ID", []],
  ["trunkline lab up [TOPOLOGY]", []],
  ["sudo env X=y trunkline --lab a migrate vm1 --to h2 --rate=1G -v | tee log", []],
  ["git clone URL trunkline && cd trunkline && ./quickstart", []],
  ["cat /var/lib/trunkline/lab", []],
  ["journalctl -u trunkline -f", []],
  ['trunkline automation pause "a b"', []],
  ["trunkline migrate vm1 --too h2", ["trunkline migrate vm1 --too h2: there is no option --too"]],
  ["trunkline lab build", ["trunkline lab build: there is no command build"]],
  ["trunkline serve --simulated", []],
  ["trunkline hosts list", ["trunkline hosts list: there is no command hosts"]],
  ["trunkline batch run vm1=h2 vm2=h1 vm3 --after vm3:vm1", []],
  ["trunkline host list h1", ["trunkline host list h1: too many arguments"]],
] as const)("commands in a page are checked: %s", (line, problems) => {
  expect(problemsOf(line)).toEqual(problems);
});

/** Returns the arguments of each trunkline command in indented blocks. In a block with `$`, other lines are output. */
function typedCommands(markdown: string): readonly (readonly string[])[] {
  return (markdown.match(/(?:^ {4}.*\n?)+/gm) ?? []).flatMap((block) => {
    const command = /^ {4}\$ /m.test(block) ? /^ {4}\$ (?:\.\/)?trunkline (.*)/gm : /^ {4}(?:\.\/)?trunkline (.*)/gm;
    return [...block.matchAll(command)].map(([, rest = ""]) => {
      const [line = ""] = rest.split(/\s[#<>|&]/);
      return (line.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ""));
    });
  });
}

/** Parses a command line with the real command tree, but runs no action. Values that an action checks are not checked. */
async function refusalsOf(args: readonly string[]): Promise<readonly string[]> {
  const parser = await buildProgram(args);
  for (const { command } of everyCommand(parser)) {
    command.configureOutput({ writeOut: () => {}, writeErr: () => {} });
    if (command.commands.length === 0) command.action(() => {});
  }
  try {
    // With --state, the program does not search this machine for a lab or a service.
    await parser.parseAsync(["--state", tmpdir(), ...args], { from: "user" });
    return [];
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return [`trunkline ${args.join(" ")}: ${error.message}`];
  }
}

/** Fenced and indented lines, and code spans that are commands. */
function codeOf(markdown: string): readonly string[] {
  const lines: string[] = [];
  let isFenced = false;
  let prose = "";
  for (const line of markdown.split("\n")) {
    if (line.startsWith("```")) isFenced = !isFenced;
    else if (isFenced || line.startsWith("    ")) lines.push(line);
    else prose += `${line}\n`;
  }
  const spans = [...prose.matchAll(/`([^`]+)`/g)].map((match) => (match[1] ?? "").replaceAll(/\s+/g, " "));
  return [...lines, ...spans.filter((span) => /^(\.\/)?trunkline /.test(span))];
}

/** @returns the problem with the first trunkline command in a line, if there is one. */
function problemsOf(line: string): readonly string[] {
  // Text in quotes is one word.
  const [call = ""] = line
    .replaceAll(/"[^"]*"/g, (text) => text.replaceAll(/\s/g, "_"))
    .split(/\s[|&<>#]|[;#]|\s{3,}(?=\S)|, /)
    .filter((part) => /(?:^|\s)(?:\.\/)?trunkline\s/.test(part));
  const words = call.trim().split(/\s+/);
  // After an option, "trunkline" is a value, such as the name of a user or unit.
  const start = words.findIndex(
    (word, at) => word === "./trunkline" || (word === "trunkline" && words[at - 1]?.startsWith("-") !== true),
  );
  if (start < 0) return [];
  const problem = problemOf(words.slice(start + 1).map((word) => word.replaceAll(/[[\]"]/g, "")));
  return problem === undefined ? [] : [`${words.join(" ")}: ${problem}`];
}

function problemOf(words: readonly string[]): string | undefined {
  let command = program;
  let positional = 0;
  for (let index = 0; index < words.length; index += 1) {
    const word = words[index] ?? "";
    if (word.startsWith("-")) {
      const [flag = ""] = word.split("=");
      const option = flag === "--help" ? undefined : optionOf(command, flag);
      if (option === undefined && flag !== "--help") return `there is no option ${flag}`;
      if (option?.required === true && !word.includes("=")) index += 1;
      continue;
    }
    const next = command.commands.find((child) => child.name() === word || child.aliases().includes(word));
    // `lab run MACHINE trunkline …` runs a second command line.
    if (word === "trunkline" && command.name() === "run") return problemOf(words.slice(index + 1));
    if (next !== undefined) command = next;
    else if (command.commands.length > 0) return `there is no command ${word}`;
    else positional += 1;
  }
  const takesAny = command.registeredArguments.some((argument) => argument.variadic);
  return !takesAny && positional > command.registeredArguments.length ? "too many arguments" : undefined;
}

function optionOf(command: Command, flag: string): Option | undefined {
  return command.options.find((option) => option.long === flag || option.short === flag);
}

const longOf = (option: Option): string => option.long ?? option.flags;

function everyCommand(command: Command, path = "trunkline"): readonly { path: string; command: Command }[] {
  const children = command.commands.flatMap((child) =>
    everyCommand(child, `${path} ${command.parent === null ? currentName(child.name()) : child.name()}`),
  );
  return [{ path, command }, ...children];
}
