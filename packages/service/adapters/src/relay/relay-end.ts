/** Runs relay.py on one host. The script and the secret travel on standard input, which other users cannot read. */
import type { ChildProcess } from "node:child_process";
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { TrunklineError, messageOf } from "@trunkline/model";
import { sharedLimits, unlessAborted } from "@trunkline/ports";
import { lastLine, unknownOnError } from "../shell/commands.ts";
import type { HostShell } from "../shell/host-shell.ts";
import { linesOf, spawnWith } from "../system/spawn-with.ts";
import { systemClock } from "../system/system-clock.ts";
import { relayScript } from "./script.ts";

const limits = {
  /** Interval of the requests that show the script that its controller is alive. */
  heartbeatMs: 5_000,
  /** Time for the script to end with its input. A script that hangs is ended by its watchdog. */
  exitMs: 1_000,
  stderrCharacters: 1_024,
} as const;

export interface RelayHost {
  readonly name: string;
  /** Runs a command on the host. */
  readonly prefix: readonly string[];
}

export interface LanePorts {
  readonly memory?: number;
  readonly disks?: number;
}

export interface RelayAnswer {
  readonly ports: LanePorts;
  /** Bytes on the wire. */
  readonly sentBytes: Readonly<Record<keyof LanePorts, number>>;
}

const mark = "trunkline-relay";
/** Prefers the distribution's Python, and keeps it from loading modules of the user. */
const command = [
  "sh",
  "-c",
  'PATH=/usr/bin:$PATH; exec python3 -IBSc "import json, sys; exec(json.loads(sys.stdin.buffer.readline()))" "$0" "$@"',
  mark,
];
const lineOf = (value: unknown): string => `${JSON.stringify(value)}\n`;

/** Starts the script, and lets it answer one empty request. */
export const canRelay = async (shell: HostShell, signal: AbortSignal): Promise<Known<true>> =>
  await unknownOnError<true>(async () => {
    const options = { input: lineOf(relayScript) + lineOf({}), timeoutMs: sharedLimits.shellMs, signal };
    const { stdout, stderr } = await shell.run(command, options);
    return stdout.includes(`\n${mark} {`) ? known(true) : unknown(lastLine(stderr) || "python3 gave no answer");
  });

export class RelayEnd {
  /** Resolves with the reason when the script has ended or its connection is lost. */
  readonly ended: Promise<TrunklineError>;
  readonly #host: string;
  readonly #child: ChildProcess;
  readonly #waiting: ((answer: RelayAnswer) => void)[] = [];
  readonly #running = new AbortController();

  /** @param label words that identify the process in the host's process list. */
  constructor({ name, prefix }: RelayHost, label: readonly string[]) {
    this.#host = name;
    // Without its own process group, Ctrl-C would break the migration instead of cancelling it.
    const child = (this.#child = spawnWith(prefix, [...command, ...label], { stdio: "pipe", detached: true }));
    let stderr = "";
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      stderr = (stderr + text).slice(-limits.stderrCharacters);
    });
    child.stdin?.on("error", () => undefined).write(lineOf(relayScript));
    linesOf(child.stdout).on("line", (line) => this.#take(line));
    const heartbeat = setInterval(() => this.#send({}, () => undefined), limits.heartbeatMs);
    this.ended = new Promise((resolve) => {
      const end = (why: string): void => {
        clearInterval(heartbeat);
        const error = new TrunklineError("host.failed", `the relay on ${name} ended: ${why}`);
        this.#running.abort(error);
        resolve(error);
      };
      child.on("error", (error) => end(messageOf(error)));
      child.once("close", () => end(lastLine(stderr) || "it was killed, or it hung"));
    });
  }

  async ask(request: object, signal: AbortSignal): Promise<RelayAnswer> {
    const bounded = AbortSignal.any([signal, this.#running.signal]);
    bounded.throwIfAborted();
    const answer = new Promise<RelayAnswer>((resolve) => {
      this.#send(request, resolve);
    });
    return await unlessAborted(answer, bounded).catch((error: unknown) => {
      if (!(error instanceof Error) || error.name !== "TimeoutError") throw error;
      throw new TrunklineError("host.failed", `the relay on ${this.#host} does not answer`);
    });
  }

  /** Never rejects. */
  async close(): Promise<void> {
    this.#child.stdin?.end();
    await unlessAborted(this.ended, systemClock.deadline(limits.exitMs)).catch(() => {
      this.#child.kill("SIGKILL");
      for (const stream of this.#child.stdio) stream?.destroy();
    });
  }

  #send(request: object, answered: (answer: RelayAnswer) => void): void {
    if (this.#child.stdin?.writable !== true) return;
    this.#waiting.push(answered);
    this.#child.stdin.write(lineOf(request));
  }

  /** Ignores the output of the login. */
  #take(line: string): void {
    if (!line.startsWith(`${mark} `)) return;
    try {
      this.#waiting.shift()?.(JSON.parse(line.slice(mark.length)) as RelayAnswer);
    } catch {
      void this.close();
    }
  }
}
