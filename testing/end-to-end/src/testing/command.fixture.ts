/** The real command as a child process that tests can observe, stop and kill. */
import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";

export interface Ended {
  readonly exitCode: number | null;
  readonly signal: NodeJS.Signals | null;
  /** The JSON document on standard output, or undefined if the command printed none. */
  readonly json: unknown;
  readonly stdout: string;
  readonly stderr: string;
}

/** Longer than any command of these tests, and shorter than the timeout of a test. */
const commandMs = 270_000;

export class RunningCommand {
  readonly ended: Promise<Ended>;
  readonly #child: ChildProcess;
  readonly #listeners = new Set<() => void>();
  #stdout = "";
  #stderr = "";
  #isOver = false;

  /** @param through command line prefix, such as that of a lab's client, where the command then runs. */
  constructor(
    args: readonly string[],
    env: NodeJS.ProcessEnv = {},
    through: readonly string[] = [],
    timeoutMs = commandMs,
  ) {
    // The launcher replaces itself by Node, so the child's pid is the command's.
    const launcher = fileURLToPath(new URL("../../../../trunkline", import.meta.url));
    const [file = launcher, ...rest] = [...through, launcher, ...args];
    const child = spawn(file, rest, {
      stdio: ["ignore", "pipe", "pipe"],
      timeout: timeoutMs,
      env: { ...process.env, NO_COLOR: "1", ...env },
    });
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      this.#stdout += text;
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      this.#stderr += text;
      this.#logLine();
    });
    this.#child = child;
    this.ended = new Promise((resolve, reject) => {
      child.once("error", reject);
      child.once("close", (exitCode, signal) => {
        this.#isOver = true;
        this.#logLine();
        const [stdout, stderr] = [this.#stdout, this.#stderr];
        resolve({ exitCode, signal, json: documentIn(stdout), stdout, stderr });
      });
    });
  }

  get pid(): number {
    return this.#child.pid ?? Number.NaN;
  }

  signal(name: NodeJS.Signals): void {
    this.#child.kill(name);
  }

  async killed(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.ended;
  }

  /** Waits for this text on standard error. @throws if the command ends without it. */
  async says(words: RegExp): Promise<void> {
    while (!words.test(this.#stderr)) {
      if (this.#isOver)
        throw new Error(`the command did not print ${words.source}, but:\n${this.#stderr}${this.#stdout}`);
      await new Promise<void>((resolve) => {
        this.#listeners.add(resolve);
      });
    }
  }

  #logLine(): void {
    for (const listener of this.#listeners) listener();
    this.#listeners.clear();
  }
}

/** Returns undefined while the document is incomplete. */
export function documentIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
