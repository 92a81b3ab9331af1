import { execFile } from "node:child_process";
import { TrunklineError } from "@trunkline/model";
import { limits } from "./limits.ts";

export interface CommandResult {
  readonly stdout: string;
  readonly wallMs: number;
}

export async function runCommand(
  command: readonly string[],
  signal: AbortSignal,
  timeoutMs: number = limits.commandMs,
): Promise<CommandResult> {
  const [program = "", ...args] = command;
  const startedMs = performance.now();
  const stdout = await new Promise<string>((resolve, reject) => {
    const options = {
      signal,
      timeout: timeoutMs,
      maxBuffer: limits.commandOutputBytes,
      // Error messages are parsed and must be in English. No command needs extra certificates, which Node reads at its start.
      env: { ...process.env, LC_ALL: "C", NODE_EXTRA_CA_CERTS: undefined },
    };
    execFile(program, args, options, (error, out, err) => {
      if (error === null) resolve(out);
      else {
        const output = [err, out].map((text) => text.trim().slice(-limits.excerptChars)).filter((text) => text !== "");
        reject(failure(command, output.length === 0 ? error.message : output.join("\n"), error));
      }
    });
  });
  return { stdout, wallMs: performance.now() - startedMs };
}

function failure(command: readonly string[], output: string, cause: Error): TrunklineError {
  return new TrunklineError("lab.failed", `\`${command.join(" ")}\` failed: ${output}`, {
    hint: "Run the command by hand to see more.",
    cause,
  });
}
