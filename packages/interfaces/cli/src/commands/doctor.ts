import type { Command } from "commander";
import { nextStep } from "@trunkline/model";
import { runningService } from "../access/running-service.ts";
import { limits } from "../limits.ts";
import { nextStepLines } from "../output/verdict-text.ts";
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
      else printText([findingsText(findings, options.verbose).split("\n"), ok ? ["", await guideLines(options)] : []]);
      process.exitCode = ok ? exitCode.success : exitCode.failed;
    });
}

/** Continues with the guide of `status`. The findings already say why a controller does not answer. */
async function guideLines(options: ExamineOptions): Promise<readonly string[]> {
  const running = await runningService(options).catch(() => undefined);
  const signal = AbortSignal.timeout(limits.doctorQuestionMs);
  const steps = await running?.client.call("automation.checklist", {}, { signal }).catch(() => undefined);
  return steps === undefined ? ["See the next step with: trunkline status"] : nextStepLines(nextStep(steps.items));
}
