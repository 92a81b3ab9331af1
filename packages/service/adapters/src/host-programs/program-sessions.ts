/**
 * A session is one ssh connection to launcher.py, which starts a process for each run of a program. Migrations share
 * sessions, because logging in and starting Python for every run would slow an evacuation down.
 */
import type { ChildProcess } from "node:child_process";
import { messageOf } from "@trunkline/model";
import { lastLine } from "../shell/commands.ts";
import { sudo } from "../shell/privileges.ts";
import { linesOf, spawnWith } from "../system/spawn-with.ts";
import { commonSources, programSources } from "./sources.ts";

const limits = {
  idleMs: 5_000,
  stderrCharacters: 1_024,
} as const;

export interface Program {
  readonly name: keyof typeof programSources;
  /** `optional`: the program runs without root if the login cannot become root. */
  readonly root?: "required" | "optional";
}

export interface SessionUser {
  /** Gets each message of the run, in JSON. */
  readonly onMessage: (text: string) => void;
  /** @param why undefined if the run ended after its input. */
  readonly onEnd: (why: string | undefined) => void;
}

/** Has no single quotes or line breaks, so that every login shell passes it on unchanged. */
const loader = [
  "import json, sys",
  "sources = json.loads(sys.stdin.buffer.readline())",
  'runtime = sys.modules["runtime"] = type(sys)("runtime")',
  "spaces = [vars(runtime), {}, {}]",
  "list(map(exec, sources, spaces))",
  'spaces[1]["launch"](spaces[2]["main"])',
].join("; ");
/** Other lines come from the login. */
const launcherLine = /^trunkline-program (\d+) (says|ends) /;
const killed = "it was killed, or it hung";

/** Prefers the distribution's Python, and keeps it from loading modules of the user. */
export function launcherCommand({ name, root }: Program): readonly string[] {
  const mayNot = root === "optional" ? `! ${sudo} python3 -V >/dev/null 2>&1 || ` : "";
  const asRoot = root === undefined ? "" : `[ "$(id -u)" = 0 ] || ${mayNot}exec ${sudo} "$@"; `;
  return ["sh", "-c", `PATH=/usr/bin:$PATH; ${asRoot}exec "$@"`, "sh", "python3", "-IBSc", loader, `trunkline-${name}`];
}

export const sourceLine = ({ name }: Program): string =>
  `${JSON.stringify([...commonSources, programSources[name]])}\n`;

/** @param message the words for the process list, which start the run; a request; or nothing, which ends its input. */
export const runLine = (run: number, message?: object): string => `${run} ${JSON.stringify(message) ?? ""}\n`;

export class ProgramSession {
  /** False after the end, and after a run that did not end in time: the connection may be dead. */
  isUsable = true;
  readonly #child: ChildProcess;
  readonly #name: string;
  readonly #idleMs: number;
  readonly #runs = new Map<number, SessionUser & { lastWords?: string }>();
  #lastRun = 0;
  #idle: NodeJS.Timeout | undefined;
  #stderr = "";

  /** @param idleMs time for which the session waits for another run. */
  constructor(prefix: readonly string[], program: Program, idleMs = 0) {
    this.#name = program.name;
    this.#idleMs = idleMs;
    // Without its own process group, Ctrl-C would break the migration instead of cancelling it.
    const child = (this.#child = spawnWith(prefix, launcherCommand(program), { stdio: "pipe", detached: true }));
    child.stdin?.on("error", () => undefined).write(sourceLine(program));
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-limits.stderrCharacters);
    });
    linesOf(child.stdout).on("line", (line) => this.#take(line));
    const close = (why: string): void => {
      this.isUsable = false;
      for (const run of this.#runs.keys()) this.#release(run, why);
    };
    child.on("error", (error) => close(messageOf(error)));
    child.once("close", () => close(lastLine(this.#stderr) || killed));
  }

  /** @returns the number of the run. */
  start(label: readonly string[], user: SessionUser): number {
    clearTimeout(this.#idle);
    this.#runs.set((this.#lastRun += 1), { ...user });
    this.send(this.#lastRun, ["python3", `trunkline-${this.#name}`, ...label]);
    return this.#lastRun;
  }

  send(run: number, message?: object): void {
    if (this.#child.stdin?.writable === true) this.#child.stdin.write(runLine(run, message));
  }

  /** Stops waiting for a run whose input has ended. */
  abandon(run: number): void {
    this.isUsable = false;
    this.#release(run, killed);
  }

  /** Ends the session as soon as it has no runs. */
  retire(): void {
    this.isUsable = false;
    clearTimeout(this.#idle);
    if (this.#runs.size > 0) return;
    // A run with last work to do needs neither the connection nor the launcher.
    this.#child.kill("SIGTERM");
    this.#child.unref();
    for (const stream of this.#child.stdio) stream?.destroy();
  }

  #take(line: string): void {
    const [head = "", number, verb] = launcherLine.exec(line) ?? [];
    const [user, text] = [this.#runs.get(Number(number)), line.slice(head.length)];
    if (user === undefined) return;
    if (verb === "ends") this.#release(Number(number), text === "0" ? undefined : (user.lastWords ?? killed));
    else if (text.startsWith("{")) user.onMessage(text);
    else if (text !== "") user.lastWords = text;
  }

  #release(run: number, why: string | undefined): void {
    const user = this.#runs.get(run);
    if (user === undefined) return;
    this.#runs.delete(run);
    if (this.#runs.size === 0) this.#idle = setTimeout(() => this.retire(), this.isUsable ? this.#idleMs : 0);
    // The callers of the last answers get them first.
    setImmediate(() => user.onEnd(why));
  }
}

/** Lets all runs of a program on a host share a session. */
export class ProgramSessions {
  readonly #sessions = new Map<string, ProgramSession>();
  #isClosed = false;

  of(prefix: readonly string[], program: Program): ProgramSession {
    if (this.#isClosed) return new ProgramSession(prefix, program);
    const key = JSON.stringify([prefix, program.name, program.root]);
    const known = this.#sessions.get(key);
    const session = known?.isUsable === true ? known : new ProgramSession(prefix, program, limits.idleMs);
    this.#sessions.set(key, session);
    return session;
  }

  close(): void {
    this.#isClosed = true;
    for (const session of this.#sessions.values()) session.retire();
    this.#sessions.clear();
  }
}
