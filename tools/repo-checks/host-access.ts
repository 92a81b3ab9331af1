/**
 * Keeps commands for hosts in `adapters`. The controller uses the typed ports of `ports/src/host`, and the simulator
 * implements them from its own state.
 */
import { importsOf } from "./imports.ts";
import { packageOf } from "./packages.ts";
import { isTest } from "./repository.ts";
import type { SourceFile } from "./repository.ts";
import { codeOf } from "./tokens.ts";
import type { Token } from "./tokens.ts";

const withoutCommands: ReadonlySet<string> = new Set(["ports", "controller", "server", "simulator"]);

/** Names that only code which runs commands or imitates them needs. */
const commandNames: ReadonlySet<string> = new Set(["HostShell", "ShellResult", "stdout", "stderr"]);

export function commandUsesOf(file: SourceFile): readonly string[] {
  if (isTest(file.path) || file.path.endsWith(".fixture.ts")) return [];
  const name = packageOf(file.path) ?? "";
  const at = (found: readonly { readonly line: number }[], what: string): readonly string[] =>
    found.map(({ line }) => `${file.path}:${line}: ${what}`);
  if (withoutCommands.has(name)) {
    const imports = importsOf(file.text).filter(({ specifier }) => /^(?:node:)?child_process$/.test(specifier));
    const uses = codeOf(file.text).filter((token) => commandNames.has(token.text) || isText(token, /^(?:sh|sudo)$/));
    return at([...imports, ...uses], "commands belong in adapters: add a method to a port in ports/src/host");
  }
  if (name !== "adapters" || file.path.startsWith("packages/service/adapters/src/shell/")) return [];
  const code = codeOf(file.text);
  // Hints for a person may contain a sudo command.
  const callsSudo = (token: Token): boolean => isText(token, /^sudo$|(?<!: )sudo -n/);
  return [
    ...at(code.filter(callsSudo), "use shell/privileges.ts for sudo"),
    ...at(
      code.filter((token) => isText(token, /^\/\^== /)),
      "use shell/sections.ts to split an answer",
    ),
  ];
}

const isText = ({ kind, text }: Token, pattern: RegExp): boolean => kind !== "word" && pattern.test(text);
