/** Runs programs on the machines of a lab. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Lab } from "@trunkline/lab";

const run = promisify(execFile);
const maxOutputBytes = 16 * 2 ** 20;

export interface Output {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number;
}

/** Returns the output, whatever the exit code is. */
export async function tryOn(lab: Lab, machine: string, ...words: readonly string[]): Promise<Output> {
  const [file = "", ...args] = [...lab.machineCommand(machine), ...words];
  return await run(file, args, { maxBuffer: maxOutputBytes }).then(
    (output) => ({ ...output, code: 0 }),
    (error: unknown) => error as Output,
  );
}

/** Returns the standard output. @throws if the program fails. */
export async function runOn(lab: Lab, machine: string, ...words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await tryOn(lab, machine, ...words);
  if (code !== 0) throw new Error(`${machine}: ${words.join(" ").slice(0, 200)} failed: ${stderr}${stdout}`);
  return stdout.trim();
}
