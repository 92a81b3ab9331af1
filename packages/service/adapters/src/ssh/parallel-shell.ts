/**
 * Runs any number of commands at the same time in one ssh session. Packet captures and pings run for a long time, and
 * sshd allows too few sessions to give one to each.
 *
 * Each line of output begins with the number of its command. Short lines do not mix, because a write of up to 512 bytes
 * to a pipe is atomic (POSIX, PIPE_BUF).
 */
import { shellWord } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { LineListener, ShellResult } from "../shell/host-shell.ts";
import type { RemoteShell } from "./remote-shell.ts";

interface Running {
  readonly take: (kind: string, text: string) => void;
  readonly reject: (error: Error) => void;
}

const labelFunction = `label() { while IFS= read -r l || [ -n "$l" ]; do printf '%s %s\\n' "$1" "$l"; done; }`;

export class ParallelShell {
  readonly shell: RemoteShell;
  readonly #send: (script: string) => void;
  readonly #running = new Map<number, Running>();
  #count = 0;

  constructor(shell: RemoteShell) {
    this.shell = shell;
    this.#send = shell.takeOver((line) => this.#take(line));
    void shell.ended.then(() => {
      for (const { reject } of this.#running.values()) reject(new Error("the ssh session ended"));
    });
  }

  /** @param before unquoted words before the command. */
  async run(command: readonly string[], before: readonly string[], needsFirstLineOnly = false): Promise<ShellResult> {
    // A command that is killed together with its shell reports no status.
    const result = { status: 255, stdout: "", stderr: "" };
    const { promise, resolve, reject } = Promise.withResolvers<ShellResult>();
    const take = (kind: string, text: string): void => {
      if (kind === "status") result.status = Number(text);
      if (kind === "end") resolve(result);
      if (kind !== "stdout" && kind !== "stderr") return;
      result[kind] += `${text}\n`;
      if (needsFirstLineOnly && kind === "stdout") resolve({ ...result, status: 0 });
      if (result[kind].length > sharedLimits.hostOutputBytes)
        reject(new Error(`the output has more than ${sharedLimits.hostOutputBytes} bytes`));
    };
    const id = this.#start(command, before, { take, reject }, (label) => `label "${label} stdout"`);
    return await promise.finally(() => this.#running.delete(id));
  }

  /**
   * Resolves when the command has ended or the signal aborts. An abort ends the reader of the output, and the command
   * follows by SIGPIPE. This also works for a command that runs as root.
   */
  async follow(
    command: readonly string[],
    before: readonly string[],
    onLine: LineListener,
    signal: AbortSignal,
  ): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<undefined>();
    let reader: number | undefined;
    const stop = (): void => {
      if (reader !== undefined) this.#send(`kill ${reader} 2>/dev/null`);
      resolve(undefined);
    };
    const take = (kind: string, text: string): void => {
      if (kind === "reader") reader = Number(text);
      // The reader ends with the command, and its process ID may be reused.
      if (kind === "status") reader = undefined;
      if (kind === "end") {
        this.#running.delete(id);
        resolve(undefined);
      } else if (signal.aborted) {
        if (kind === "reader") stop();
      } else if (kind === "stdout" || kind === "stderr") onLine(kind, text);
    };
    const readerOf = (label: number): string =>
      `sh -c ${shellWord(`${labelFunction}; echo "${label} reader $$"; label "${label} stdout"`)}`;
    const id = this.#start(command, before, { take, reject }, readerOf);
    signal.addEventListener("abort", stop, { once: true });
    await promise.finally(() => signal.removeEventListener("abort", stop));
  }

  /** @param readerOf returns the command that labels the standard output. */
  #start(
    command: readonly string[],
    before: readonly string[],
    running: Running,
    readerOf: (id: number) => string,
  ): number {
    this.#count += 1;
    const id = this.#count;
    this.#running.set(id, running);
    const words = [...before, ...command.map(shellWord)].join(" ");
    const output = `{ (${words}) </dev/null 5>&-; echo "${id} status $?" >&5; } | ${readerOf(id)} >&5`;
    this.#send(`${labelFunction}; ({ { ${output}; } 2>&1 | label "${id} stderr"; echo "${id} end "; } 5>&1 &)`);
    return id;
  }

  #take(line: string): void {
    const [, id, kind = "", text = ""] = /^(\d+) (\w+) (.*)$/s.exec(line) ?? [];
    this.#running.get(Number(id))?.take(kind, text);
  }
}
