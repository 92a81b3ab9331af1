import { execFile } from "node:child_process";
import { TrunklineError } from "@trunkline/model";
import type { HostShell, ShellResult } from "../shell/host-shell.ts";
import { wordsBehind } from "./command-prefix.ts";
import { sharedLimits } from "@trunkline/ports";

export function commandShell(host: string, prefix: readonly string[]): HostShell {
  return {
    run: async (command, { timeoutMs, signal, input, needsFirstLineOnly }) => {
      const [program, ...args] = wordsBehind(prefix, command);
      if (program === undefined)
        throw new TrunklineError("host.unreachable", `the shell of ${host} is an empty command`);
      return await new Promise<ShellResult>((resolve, reject) => {
        const options = {
          timeout: timeoutMs,
          signal,
          maxBuffer: sharedLimits.hostOutputBytes,
          encoding: "utf8" as const,
        };
        const { stdin, stdout: output } = execFile(program, args, options, (error, stdout, stderr) => {
          if (error === null) resolve({ status: 0, stdout, stderr });
          // Killed programs can also exit with a status, as ssh does with 255.
          else if (error.killed !== true && typeof error.code === "number")
            resolve({ status: error.code, stdout, stderr });
          else
            reject(
              notRun(host, command, error.killed === true ? `no answer within ${timeoutMs} ms` : error.message, error),
            );
        });
        if (needsFirstLineOnly === true) {
          let printed = "";
          output?.on("data", (text: string) => {
            printed += text;
            if (printed.includes("\n")) resolve({ status: 0, stdout: printed, stderr: "" });
          });
        }
        // A program that ends before it has read everything breaks the pipe. Its exit status tells the rest.
        stdin?.on("error", () => undefined);
        if (input !== undefined) stdin?.end(input);
      });
    },
  };
}

const notRun = (host: string, [program = ""]: readonly string[], why: string, cause: Error): TrunklineError =>
  new TrunklineError("host.unreachable", `${program} could not be run on ${host}: ${why}`, { cause });
