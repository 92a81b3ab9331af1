import type { Command } from "commander";
import { TrunklineError } from "@trunkline/model";
import { completionScripts, shells } from "../completion/scripts.ts";
import { printDocument } from "../output/print.ts";

export function addCompletionCommand(program: Command): void {
  program
    .command("completion")
    .argument("<bash|zsh|fish>", "shell")
    .description("print the completion script for a shell")
    .action((wanted: string) => {
      const shell = shells.find((known) => known === wanted);
      if (shell === undefined)
        throw new TrunklineError(
          "usage.invalid",
          `completion does not support the shell ${wanted}; it supports ${shells.join(", ")}`,
        );
      printDocument(completionScripts[shell].trimEnd());
    });
}
