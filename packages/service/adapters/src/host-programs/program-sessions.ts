/**
 * Shells that run one program after another. A new ssh session costs several times more processor time than a program's
 * start, and an evacuation starts three programs for each VM.
 */
import type { ChildProcess } from "node:child_process";
import { commandLine, messageOf, remembered } from "@trunkline/model";
import { lastLine } from "../shell/commands.ts";
import { linesOf, spawnWith } from "../system/spawn-with.ts";

const limits = {
  idleMs: 5_000,
  stderrCharacters: 1_024,
} as const;

const freeMark = "trunkline-session is free";
/**
 * Only a program that was asked to end exits with 75 (runtime.py). After any other end, the rest of its input must not
 * be read as commands.
 */
const loop = `while read -r line; do eval "$line"; status=$?; [ $status = 75 ] || exit $status; echo; echo ${freeMark}; done`;
/** The shell's status after a signal. 255 is an error of ssh. */
const isKilled = (status: number | null): boolean => status !== null && status > 128 && status < 255;

export interface SessionUser {
  readonly onLine: (line: string) => void;
  /** @param why undefined if the program ended on request, so that the session can run another one. */
  readonly onEnd: (why: string | undefined) => void;
}

export class ProgramSession {
  isOpen = true;
  readonly #child: ChildProcess;
  #user: SessionUser | undefined;
  #stderr = "";

  constructor(prefix: readonly string[]) {
    // Without its own process group, Ctrl-C would break the migration instead of cancelling it.
    const child = (this.#child = spawnWith(prefix, ["sh", "-c", loop], { stdio: "pipe", detached: true }));
    child.stdin?.on("error", () => undefined);
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-limits.stderrCharacters);
    });
    linesOf(child.stdout).on("line", (line) => (line === freeMark ? this.#release() : this.#user?.onLine(line)));
    const close = (why: string): void => {
      this.isOpen = false;
      this.#release(why);
    };
    child.on("error", (error) => close(messageOf(error)));
    child.once("close", (status) =>
      close((isKilled(status) ? "" : lastLine(this.#stderr)) || "it was killed, or it hung"),
    );
  }

  run(command: readonly string[], user: SessionUser): void {
    this.#user = user;
    this.#stderr = "";
    this.write(`${commandLine(command.map((word) => word.replaceAll("\n", " ")))}\n`);
  }

  write(text: string): void {
    if (this.#child.stdin?.writable === true) this.#child.stdin.write(text);
  }

  end(): void {
    this.#child.stdin?.end();
  }

  kill(): void {
    this.#child.kill("SIGTERM");
    this.#child.unref();
    for (const stream of this.#child.stdio) stream?.destroy();
  }

  #release(why?: string): void {
    const user = this.#user;
    this.#user = undefined;
    // The callers of the last answers get them first.
    setImmediate(() => user?.onEnd(why));
  }
}

/** Keeps free sessions for a few seconds. */
export class ProgramSessions {
  readonly #free = new Map<string, Map<ProgramSession, NodeJS.Timeout>>();
  #isClosed = false;

  take(prefix: readonly string[]): ProgramSession {
    const free = this.#freeAt(prefix);
    for (const [session, timer] of free) {
      clearTimeout(timer);
      free.delete(session);
      if (session.isOpen) return session;
    }
    return new ProgramSession(prefix);
  }

  giveBack(prefix: readonly string[], session: ProgramSession): void {
    if (this.#isClosed) return session.end();
    const free = this.#freeAt(prefix);
    const end = (): void => {
      free.delete(session);
      session.end();
    };
    free.set(session, setTimeout(end, limits.idleMs));
  }

  close(): void {
    this.#isClosed = true;
    for (const [session, timer] of [...this.#free.values()].flatMap((free) => [...free])) {
      clearTimeout(timer);
      session.end();
    }
    this.#free.clear();
  }

  #freeAt(prefix: readonly string[]): Map<ProgramSession, NodeJS.Timeout> {
    return remembered(this.#free, JSON.stringify(prefix), () => new Map());
  }
}
