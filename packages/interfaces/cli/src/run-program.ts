import { CommanderError } from "commander";
import type { Command } from "commander";
import { ReadingDefect, TrunklineError } from "@trunkline/model";
import { protectCommand } from "./command-line.ts";
import { exitCode, note, printError } from "./output/print.ts";
import { groupsIn, outlinedProgram, programOf } from "./program.ts";
import { commandName, inTermsOf } from "./usage-error.ts";

/** A defect while work in the background reads a fact is logged, and ends neither a migration nor a controller. */
export function surviveReadingDefects(): void {
  process.on("unhandledRejection", (error) => {
    if (!(error instanceof ReadingDefect)) throw error;
    process.emitWarning(error);
  });
}

export async function runProgram(args: readonly string[]): Promise<number> {
  const json = args.includes("--json");
  const groups = groupsIn(args);
  const program = groups.length > 0 ? await programOf(groups) : await outlinedProgram();
  process.exitCode = exitCode.success;
  const reached = reachedIn(program);
  try {
    await program.parseAsync(protectCommand(args), { from: "user" });
    return process.exitCode;
  } catch (error) {
    if (error instanceof CommanderError) {
      const isHelp = error.exitCode === 0;
      if (!isHelp && error.code === "commander.help") {
        const command = reached();
        if (json || command !== program) printError(missingSubcommand(command), json);
        return exitCode.usage;
      }
      if (isHelp) return exitCode.success;
      await explainSyntax(reached(), error, json);
      return exitCode.usage;
    }
    printError(inTermsOf(reached(), error), json);
    return error instanceof TrunklineError && error.code === "usage.invalid" ? exitCode.usage : exitCode.failed;
  }
}

/** The parser has already printed its message. */
async function explainSyntax(command: Command, error: CommanderError, json: boolean): Promise<void> {
  const { syntaxHint } = await import("./syntax-hint.ts");
  const hint = syntaxHint(command, error) ?? `For help, see: ${commandName(command)} --help`;
  if (json) printError(new TrunklineError("usage.invalid", error.message.replace(/^error: /, ""), { hint }), true);
  else note(hint);
}

function reachedIn(program: Command): () => Command {
  let reached = program;
  const watch = (command: Command): void => {
    if (command.commands.length === 0) return;
    command.hook("preSubcommand", (_, subcommand) => {
      reached = subcommand;
    });
    for (const subcommand of command.commands) watch(subcommand);
  };
  watch(program);
  return () => reached;
}

function missingSubcommand(command: Command): TrunklineError {
  const subcommands = command.commands.map((each) => each.name());
  const name = commandName(command);
  const what = command.parent === null ? "a command" : "a subcommand";
  return new TrunklineError(
    "usage.invalid",
    `${what} is missing after ${name}: choose one of ${subcommands.join(", ")}`,
    {
      hint: `Read their descriptions with: ${name} --help`,
      details: { subcommands },
    },
  );
}
