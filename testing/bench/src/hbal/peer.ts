import { execFile } from "node:child_process";
import { TrunklineError } from "@trunkline/model";
import { limits } from "../limits.ts";

export interface PeerRun {
  readonly scoreBefore: number;
  readonly steps: readonly PeerStep[];
  readonly cpuS: number;
}

export interface PeerStep {
  readonly instance: string;
  readonly node: string;
  readonly score: number;
}

export async function runHbal(
  files: { readonly cluster: string; readonly loads: string },
  maxMoves: number | undefined,
  signal: AbortSignal,
): Promise<PeerRun> {
  const bound = maxMoves === undefined ? [] : ["-l", String(maxMoves)];
  const command = ["hbal", "-t", files.cluster, "-U", files.loads, "-v", "-v", ...bound];
  // Node.js does not report the CPU time of a single child process, so the shell measures it.
  const { stdout, stderr } = await ended(
    ["bash", "-c", 'TIMEFORMAT="cpu %U %S"; time "$@"', "bash", ...command],
    signal,
  );
  const [, user, system] = /cpu ([\d.]+) ([\d.]+)/.exec(stderr) ?? [];
  const before = /Initial coefficients: overall ([\d.]+)/.exec(stdout)?.[1];
  if (user === undefined || system === undefined || before === undefined)
    throw new TrunklineError(
      "lab.failed",
      `the output of hbal has an unknown format: ${stdout.slice(-limits.excerptChars)}`,
    );
  const lines = stdout.matchAll(/^ *\d+\. (\S+) +\S+ +=> (\S+) +([\d.]+) a=/gm);
  const steps = [...lines].map(([, instance = "", node = "", score]) => ({ instance, node, score: Number(score) }));
  return { scoreBefore: Number(before), steps, cpuS: Number(user) + Number(system) };
}

async function ended(
  [program = "", ...command]: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  return await new Promise((resolve, reject) => {
    const options = {
      signal,
      timeout: limits.hbalMs,
      maxBuffer: limits.commandOutputBytes,
      env: { ...process.env, LC_ALL: "C" },
    };
    execFile(program, command, options, (error, stdout, stderr) => {
      if (error === null) {
        resolve({ stdout, stderr });
        return;
      }
      const hint =
        "Install the package ganeti-htools (tools/install/packages.list); `hbal --version` shows that it is there.";
      const output = stderr.trim() === "" ? error.message : stderr.trim().slice(-limits.excerptChars);
      reject(new TrunklineError("lab.failed", `hbal failed: ${output}`, { hint, cause: error }));
    });
  });
}
