import { spawn } from "node:child_process";
import { constants } from "node:os";
import { LabError, labMachineCommand, labMachines, listLabs } from "@trunkline/lab";
import { TrunklineError, commandLine } from "@trunkline/model";

/**
 * @param stdout file descriptor of this process that receives the output.
 * @returns the exit code, or 128 plus the signal number, as in a shell.
 */
export async function runOnMachine(
  lab: string | undefined,
  machine: string,
  command: readonly string[],
  stdout: 1 | 2 = 1,
): Promise<number> {
  const words = command[0] === "--" ? command.slice(1) : command;
  if (words.length === 0)
    throw new TrunklineError("usage.invalid", `the command for ${machine} is missing`, {
      hint: `For example: ${commandLine`trunkline lab run ${machine} hostname`}`,
    });
  const [file = "", ...argv] = [...labMachineCommand(labOf(lab, machine), machine), ...words];
  const child = spawn(file, argv, { stdio: [0, stdout, 2] });
  // The terminal also interrupts the command. Ignore the signal here and wait for the exit code.
  const stay = (): void => undefined;
  const hangUp = (): void => void child.kill("SIGTERM");
  process.on("SIGINT", stay).on("SIGTERM", hangUp);
  try {
    return await new Promise<number>((resolve, reject) => {
      child.once("error", reject);
      child.once("exit", (code, signal) => resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])));
    });
  } finally {
    process.off("SIGINT", stay).off("SIGTERM", hangUp);
  }
}

function labOf(named: string | undefined, machine: string): string {
  if (named !== undefined) return named;
  const labs = listLabs();
  const having = labs.filter((lab) => labMachines(lab).includes(machine));
  const [only, another] = having;
  if (only !== undefined && another === undefined) return only;
  if (only !== undefined)
    throw new TrunklineError("usage.invalid", `several labs have a machine named "${machine}": ${having.join(", ")}`, {
      hint: `Choose one: ${commandLine`trunkline --lab ${only} lab run ${machine}`} …`,
    });
  const known = labs.map((lab) => `${lab} has ${labMachines(lab).join(", ")}`);
  throw new LabError("lab.not-found", `no lab has a machine named "${machine}"`, {
    hint:
      known.length === 0 ? "No lab is running. Start one with: trunkline lab up linux-hosts" : `${known.join("; ")}.`,
  });
}
