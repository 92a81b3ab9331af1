/**
 * Runs any number of commands at the same time in one ssh session. Packet captures wait for seconds, and sshd allows
 * too few sessions to give one to each.
 *
 * Each line of output begins with the number of its command. Short lines do not mix, because a write of up to 512 bytes
 * to a pipe is atomic (POSIX, PIPE_BUF).
 */
import { shellWord } from "@trunkline/model";
import { deferred, sharedLimits } from "@trunkline/ports";
import type { Deferred } from "@trunkline/ports";
import type { ShellResult } from "../shell/host-shell.ts";
import type { RemoteShell } from "./remote-shell.ts";

interface Running extends Deferred<ShellResult> {
  readonly needsFirstLineOnly: boolean;
  readonly result: { status: number; stdout: string; stderr: string };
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
    this.#count += 1;
    const id = this.#count;
    // A command that is killed together with its shell reports no status.
    const result = { status: 255, stdout: "", stderr: "" };
    const running = { ...deferred<ShellResult>(), needsFirstLineOnly, result };
    this.#running.set(id, running);
    const words = [...before, ...command.map(shellWord)].join(" ");
    const output = `{ (${words}) </dev/null 5>&-; echo "${id} status $?" >&5; } | label "${id} stdout" >&5`;
    this.#send(`${labelFunction}; ({ { ${output}; } 2>&1 | label "${id} stderr"; echo "${id} end "; } 5>&1 &)`);
    return await running.promise.finally(() => this.#running.delete(id));
  }

  #take(line: string): void {
    const [, id, kind, text = ""] = /^(\d+) (\w+) (.*)$/s.exec(line) ?? [];
    const running = this.#running.get(Number(id));
    if (running === undefined) return;
    const { result, resolve, reject, needsFirstLineOnly } = running;
    if (kind === "status") result.status = Number(text);
    if (kind === "end") resolve(result);
    if (kind !== "stdout" && kind !== "stderr") return;
    result[kind] += `${text}\n`;
    if (needsFirstLineOnly && kind === "stdout") resolve({ ...result, status: 0 });
    if (result[kind].length > sharedLimits.hostOutputBytes)
      reject(new Error(`the output has more than ${sharedLimits.hostOutputBytes} bytes`));
  }
}
