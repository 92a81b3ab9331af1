import type { Command } from "commander";
import { examine } from "../doctor/examine.ts";
import type { ExamineOptions } from "../doctor/examine.ts";
import { areas, healthy } from "../doctor/finding.ts";
import type { Finding } from "../doctor/finding.ts";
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
      else printText(findingsText(findings));
      process.exitCode = ok ? exitCode.success : exitCode.failed;
    });
}

function findingsText(findings: readonly Finding[]): string {
  const width = Math.max(...findings.map(({ name }) => name.length));
  const blocks = areas.flatMap((area) => {
    const lines = findings.filter((finding) => finding.area === area).flatMap((finding) => linesOf(finding, width));
    return lines.length === 0 ? [] : [[area, ...lines].join("\n")];
  });
  const lacking = findings.filter(({ state, isNeeded }) => state === "missing" && isNeeded).map(({ name }) => name);
  const unchecked = findings
    .filter(({ area, state }) => area === "hosts" && state === "unknown")
    .map(({ name }) => name);
  const met =
    unchecked.length === 0
      ? "all requirements for migrations are met"
      : `no requirement for migrations is known to be missing; not checked: ${unchecked.join(", ")}`;
  const verdict = lacking.length === 0 ? met : `migrations will not work until this is fixed: ${lacking.join(", ")}`;
  return [...blocks, verdict].join("\n\n");
}

function linesOf({ name, state, message, consequence, fix }: Finding, width: number): readonly string[] {
  const indent = " ".repeat(2 + longestState + 2 + width + 2);
  const [first = "", ...others] = message.split("\n");
  return [
    `  ${state.padEnd(longestState)}  ${name.padEnd(width)}  ${first}`,
    ...others.map((line) => `${indent}${line.trim()}`),
    ...(consequence === undefined ? [] : [`${indent}${consequence}`]),
    ...(fix === undefined ? [] : [`${indent}fix: ${fix}`]),
  ];
}

const longestState = "degraded".length;
