/** Creates the manual page in the man(7) format, with all commands and options of `--help`. */
import type { Command, Option } from "@trunkline/cli";

/** @param date release date, for example `2026-12-31` */
export function manualPage(program: Command, version: string, date: string): string {
  return [
    `.TH TRUNKLINE 1 ${date} "trunkline ${version}" "User Commands"`,
    ".SH NAME",
    `trunkline \\- ${escaped(program.description())}`,
    ".SH SYNOPSIS",
    ".B trunkline",
    "[options] command",
    ".SH DESCRIPTION",
    "Migrates running virtual machines between libvirt/KVM hosts. Commands use the running controller",
    "(trunkline serve). If no controller is running, they do the work themselves.",
    ".SH OPTIONS",
    "All commands accept these options.",
    ...program.options.flatMap(optionLines),
    ".SH COMMANDS",
    ...program.commands.flatMap((command) => commandLines(command, "trunkline", new Set(program.options.map(flag)))),
    ".SH EXIT STATUS",
    ...["0", "success", "1", "the command failed or was refused", "2", "invalid command line"].flatMap((text, at) =>
      at % 2 === 0 ? [".TP", text] : [text],
    ),
    ".SH FILES",
    ".TP",
    "/etc/trunkline/trunkline.yaml",
    "configuration of the service",
    ".TP",
    "~/.local/state/trunkline, /var/lib/trunkline",
    "state of a controller that was started by a user, and state of the service",
    ".SH SEE ALSO",
    ".BR virsh (1)",
    "",
  ]
    .flatMap(wrapped)
    .join("\n");
}

/** Maximum line length. mandoc warns about lines of 80 characters or more. */
const columns = 78;

/** Wraps a line of text. Macros must stay on one line. */
function wrapped(line: string): readonly string[] {
  if (line.length <= columns || line.startsWith(".")) return [line];
  const at = line.lastIndexOf(" ", columns);
  if (at <= 0) return [line];
  return [line.slice(0, at), ...wrapped(escapeMacro(line.slice(at + 1)))];
}

/** Escapes "." and "'" at the beginning of a text, because they would start a macro. */
const escapeMacro = (text: string): string => text.replace(/^([.'])/, "\\&$1");

const flag = ({ long, flags }: Option): string => long ?? flags;

function commandLines(command: Command, above: string, known: ReadonlySet<string>): readonly string[] {
  const path = `${above} ${command.name()}`;
  const words = command.registeredArguments.map((argument) => {
    const name = `${argument.name()}${argument.variadic ? "..." : ""}`;
    return argument.required ? name : `[${name}]`;
  });
  const own = command.options.filter((option) => !known.has(flag(option)));
  return [
    ...(command.commands.length > 0
      ? []
      : [`.SS "${escaped([path, ...words].join(" "))}"`, escaped(command.description()), ...own.flatMap(optionLines)]),
    ...command.commands.flatMap((child) => commandLines(child, path, known)),
  ];
}

const optionLines = ({ flags, description }: Option): readonly string[] => [
  ".TP",
  `.B ${escaped(flags)}`,
  escaped(description),
];

/** Escapes text. `\-` prints an ASCII hyphen, so that users can copy options. `-` prints a typographic hyphen. */
const escaped = (text: string): string =>
  escapeMacro(text.replaceAll("\\", "\\e").replaceAll("-", "\\-").replaceAll('"', "\\(dq"));
