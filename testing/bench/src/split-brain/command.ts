import { spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { limits } from "./limits.ts";

export interface Ended {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Running {
  readonly ended: Promise<Ended>;
  /** Resolves with true when the program has printed the text, and with false when it ended before. */
  readonly says: (words: RegExp) => Promise<boolean>;
  readonly signal: (kind: NodeJS.Signals) => void;
  readonly kill: () => Promise<void>;
}

export function start(command: readonly string[], signal: AbortSignal): Running {
  const [file = "", ...args] = command;
  const child = spawn(file, args, { stdio: ["ignore", "pipe", "pipe"], timeout: limits.commandMs });
  const output = { stdout: "", stderr: "", isOver: false };
  const collect = (name: "stdout" | "stderr") => (text: string) => {
    if (output[name].length < limits.commandOutputBytes) output[name] += text;
  };
  child.stdout.setEncoding("utf8").on("data", collect("stdout"));
  child.stderr.setEncoding("utf8").on("data", collect("stderr"));
  const onAbort = (): void => void child.kill("SIGKILL");
  signal.addEventListener("abort", onAbort, { once: true });
  const ended = new Promise<Ended>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (exitCode) => {
      output.isOver = true;
      signal.removeEventListener("abort", onAbort);
      resolve({ exitCode, stdout: output.stdout, stderr: output.stderr });
    });
  });
  return {
    ended,
    says: async (words) => {
      while (!words.test(output.stderr)) {
        if (output.isOver) return false;
        await sleep(limits.pauseMs, undefined, { signal });
      }
      return true;
    },
    signal: (kind) => void child.kill(kind),
    kill: async () => {
      child.kill("SIGKILL");
      await ended;
    },
  };
}

export async function until(condition: () => Promise<boolean>, what: string, signal: AbortSignal): Promise<void> {
  const deadline = performance.now() + limits.timeoutMs;
  while (!(await condition())) {
    if (performance.now() > deadline)
      throw new Error(`timeout after ${limits.timeoutMs} ms while waiting until ${what}`);
    await sleep(limits.pauseMs, undefined, { signal });
  }
}
