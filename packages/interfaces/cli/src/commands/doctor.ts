import type { Command } from "commander";
import { examine } from "../doctor/examine.ts";
import type { ExamineOptions } from "../doctor/examine.ts";
import { healthy } from "../doctor/finding.ts";
import { findingsText } from "../doctor/findings-text.ts";
import { thisMachine } from "../doctor/this-machine.ts";
import { exitCode, printJson, printText } from "../output/print.ts";

export function addDoctorCommand(program: Command): void {
  program
    .command("doctor")
    .description("check this machine and the hosts, and suggest fixes")
    .option("--config <file>", "also check this configuration file")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<ExamineOptions>();
      const findings = await examine(options, thisMachine());
      const ok = healthy(findings);
      if (options.json === true) printJson({ ok, findings });
      else printText(findingsText(findings).split("\n"));
      process.exitCode = ok ? exitCode.success : exitCode.failed;
    });
}
