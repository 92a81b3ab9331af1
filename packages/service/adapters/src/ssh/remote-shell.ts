/**
 * Keeps a shell open on a host through ssh and runs commands in it one after the other. This avoids a login per
 * command, which can be slow: on one host, reading `.bashrc` took 5 s.
 *
 * No files are written on the host. If this process ends, the pipe closes and the shell and ssh end too.
 */
import { spawn } from "node:child_process";
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { createInterface } from "node:readline";
import { messageOf, shellWord } from "@trunkline/model";
import type { ShellResult } from "../shell/host-shell.ts";
import { systemRandom } from "../system/system-random.ts";
import { sharedLimits } from "@trunkline/ports";

const limits = {
  sshStderrCharacters: 4_096,
  /** Longer than the line that ends an output, which may arrive in pieces. */
  endLineCharacters: 64,
} as const;

export class RemoteShell {
  /** Resolves when the shell accepts commands. Rejects with ssh's error output. */
  readonly ready: Promise<void>;
  readonly ended: Promise<void>;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #mark = systemRandom.uuid();
  #isOpen = true;
  #status: number | undefined;
  #isBusy = true;
  #isTakenOver = false;
  #stderr = "";
  #reading: Reading | undefined;

  constructor(program: string, words: readonly string[]) {
    // Single quotes work in all login shells. The empty lines end output of the login that lacks a line break.
    const greeting = `echo; echo ${this.#mark}; echo >&2; echo ${this.#mark} >&2`;
    this.#child = spawn(program, [...words, `sh -c '${greeting}; exec sh'`], {
      stdio: ["pipe", "pipe", "pipe"],
    });
    const { stdin, stdout, stderr } = this.#child;
    stdin.on("error", () => undefined);
    this.ended = new Promise((resolve) => {
      const onEnd = (why: string): void => {
        this.#isOpen = false;
        this.#reading?.fail(new Error(this.#stderr.trim() || why));
        resolve();
      };
      this.#child.once("error", (error) => onEnd(`ssh cannot be started: ${messageOf(error)}`));
      this.#child.once("close", (status) => {
        this.#status = status ?? undefined;
        onEnd(`ssh ended with status ${status ?? "none"}`);
      });
    });
    stdout.setEncoding("utf8").on("data", (text: string) => this.#reading?.take("stdout", text));
    stderr.setEncoding("utf8").on("data", (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-limits.sshStderrCharacters);
      this.#reading?.take("stderr", text);
    });
    this.ready = this.#next().then(() => undefined);
    this.ready.catch(() => undefined);
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /**
   * Exit status of ssh: 255 for its own errors, else the status of the remote command (ssh(1)). Undefined while ssh
   * runs.
   */
  get status(): number | undefined {
    return this.#status;
  }

  take(): boolean {
    if (!this.#isOpen || this.#isBusy || this.#isTakenOver) return false;
    this.#isBusy = true;
    return true;
  }

  /**
   * @param before unquoted words before the command. If the caller aborts, the shell stays busy until the command ends.
   * @param input sent by the shell itself, so that no process has it among its arguments.
   */
  async run(command: readonly string[], before: readonly string[] = [], input?: string): Promise<ShellResult> {
    const answer = this.#next();
    const mark = `${this.#mark} %s\\n`;
    // The subshell keeps `cd` and `exit` from affecting later commands.
    const words = [...before, ...command.map(shellWord)].join(" ");
    const fed = input === undefined ? `(${words}) </dev/null` : `printf %s ${shellWord(input)} | (${words})`;
    const line = `${fed}; printf '\\n${mark}' $?; printf '\\n${mark}' 0 >&2\n`;
    this.#child.stdin.write(line);
    return await answer;
  }

  /** Gives the shell to the caller permanently. Call it before the shell is ready. @returns a function that sends a script. */
  takeOver(onLine: (line: string) => void): (script: string) => void {
    this.#isTakenOver = true;
    createInterface({ input: this.#child.stdout }).on("line", onLine);
    return (script) => void this.#child.stdin.write(`${script}\n`);
  }

  retire(): void {
    this.#child.stdin.end();
  }

  end(): void {
    this.#child.kill();
  }

  async #next(): Promise<ShellResult> {
    try {
      return await new Promise<ShellResult>((resolve, reject) => {
        this.#reading = new Reading(this.#mark, resolve, reject);
      });
    } finally {
      this.#reading = undefined;
      this.#stderr = "";
      this.#isBusy = false;
    }
  }
}

/** The ssh that shares its connection prints this whenever a host refuses a forwarded socket, whatever command runs. */
const refusedChannel = /channel \d+: open failed: .*\r\n?/g;

class Reading {
  readonly #outputs: Readonly<Record<"stdout" | "stderr", Output>>;
  readonly #resolve: (result: ShellResult) => void;
  readonly fail: (error: Error) => void;

  constructor(mark: string, resolve: (result: ShellResult) => void, reject: (error: Error) => void) {
    // Matches a whole line, because a process list can contain the mark too. Messages of ssh itself may follow it.
    const end = new RegExp(`\\n${mark} ?(\\d*)\\n`);
    this.#outputs = { stdout: new Output(end), stderr: new Output(end) };
    this.#resolve = resolve;
    this.fail = reject;
  }

  take(stream: "stdout" | "stderr", text: string): void {
    this.#outputs[stream].take(text);
    const { stdout, stderr } = this.#outputs;
    if (stdout.status === undefined || stderr.status === undefined) return;
    if (stdout.isTooLong || stderr.isTooLong)
      this.fail(new Error(`the output has more than ${sharedLimits.hostOutputBytes} bytes`));
    else
      this.#resolve({ status: stdout.status, stdout: stdout.text, stderr: stderr.text.replaceAll(refusedChannel, "") });
  }
}

/** Collects one stream up to its end line. Searches only new text, because outputs can have many megabytes. */
class Output {
  text = "";
  /** Set when the end line has arrived. */
  status: number | undefined;
  readonly #end: RegExp;
  #tail = "";

  constructor(end: RegExp) {
    this.#end = end;
  }

  get isTooLong(): boolean {
    return this.text.length > sharedLimits.hostOutputBytes;
  }

  take(text: string): void {
    if (this.status !== undefined) return;
    const recent = this.#tail + text;
    const end = this.#end.exec(recent);
    const length = end?.index ?? Math.max(0, recent.length - limits.endLineCharacters);
    if (!this.isTooLong) this.text += recent.slice(0, length);
    this.#tail = recent.slice(length);
    if (end !== null) this.status = Number(end[1]);
  }
}
