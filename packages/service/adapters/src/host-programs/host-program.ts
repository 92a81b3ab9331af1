/**
 * Runs one of the Python programs of this folder on a host without installing it. Its source and all messages
 * are sent over standard input and output, which other users cannot read. runtime.py is the other end.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import { sharedLimits, unlessAborted } from "@trunkline/ports";
import { lastLine, unknownOnError } from "../shell/commands.ts";
import type { HostShell } from "../shell/host-shell.ts";
import { sudo } from "../shell/privileges.ts";
import { systemClock } from "../system/system-clock.ts";
import { ProgramSession } from "./program-sessions.ts";
import type { ProgramSessions } from "./program-sessions.ts";
import { programSources, runtimeSource } from "./sources.ts";

const limits = {
  /** Interval of the empty requests that show the program that its controller is alive. */
  heartbeatMs: 1_000,
  /** Time for the program to end. A program that hangs is ended by its watchdog. */
  exitMs: 1_000,
} as const;

export interface ProgramHost {
  readonly name: string;
  /** Runs a command on the host. */
  readonly prefix: readonly string[];
  /** Absent: each program gets a session of its own. */
  readonly sessions?: ProgramSessions;
}

export interface ProgramOptions<Event> {
  readonly name: keyof typeof programSources;
  /** Words that identify the process in the host's process list. */
  readonly label?: readonly string[];
  readonly needsRoot?: boolean;
  readonly onEvent?: (event: Event) => void;
}

const mark = "trunkline-program ";
/** Has no single quotes or line breaks, so that every login shell passes it on unchanged. */
const loader = [
  "import json, sys",
  "runtime, program = json.loads(sys.stdin.buffer.readline())",
  'module = sys.modules["runtime"] = type(sys)("runtime")',
  "exec(runtime, vars(module))",
  "exec(program, {})",
].join("; ");
const lineOf = (value: unknown): string => `${JSON.stringify(value)}\n`;

/** Prefers the distribution's Python, and keeps it from loading modules of the user. */
function commandOf({ name, label = [], needsRoot = false }: ProgramOptions<never>): readonly string[] {
  const asRoot = needsRoot ? `[ "$(id -u)" = 0 ] || exec ${sudo} "$@"; ` : "";
  const script = `PATH=/usr/bin:$PATH; ${asRoot}exec "$@"`;
  return ["sh", "-c", script, "sh", "python3", "-IBSc", loader, `trunkline-${name}`, ...label];
}

const sourceLineOf = (name: keyof typeof programSources): string => lineOf([runtimeSource, programSources[name]]);

/** Starts the program, and lets it answer one empty request. */
export const canRun = async (
  name: keyof typeof programSources,
  shell: HostShell,
  signal: AbortSignal,
): Promise<Known<true>> =>
  await unknownOnError<true>(async () => {
    const options = { input: sourceLineOf(name) + lineOf({}), timeoutMs: sharedLimits.shellMs, signal };
    const { stdout, stderr } = await shell.run(commandOf({ name }), options);
    return stdout.includes(`\n${mark}{`) ? known(true) : unknown(lastLine(stderr) || "python3 gave no answer");
  });

export class HostProgram<Answer, Event = never> {
  /** Resolves with the reason when the program has ended or its connection is lost. */
  readonly ended: Promise<TrunklineError>;
  readonly #subject: string;
  readonly #session: ProgramSession;
  readonly #onEvent: ProgramOptions<Event>["onEvent"];
  readonly #waiting: ((answer: Answer) => void)[] = [];
  readonly #running = new AbortController();
  #isClosed = false;

  constructor(host: ProgramHost, options: ProgramOptions<Event>) {
    this.#subject = `the ${options.name} on ${host.name}`;
    this.#onEvent = options.onEvent;
    const { prefix, sessions } = host;
    const session = (this.#session = sessions?.take(prefix) ?? new ProgramSession(prefix));
    const heartbeat = setInterval(() => this.tell({}), limits.heartbeatMs).unref();
    this.ended = new Promise((resolve) => {
      const onEnd = (why: string | undefined): void => {
        clearInterval(heartbeat);
        this.#isClosed = true;
        if (why === undefined && sessions !== undefined) sessions.giveBack(prefix, session);
        else session.end();
        const error = new TrunklineError("host.failed", `${this.#subject} ended: ${why ?? "it was closed"}`);
        this.#running.abort(error);
        resolve(error);
      };
      session.run(commandOf(options), { onLine: (line) => this.#take(line), onEnd });
    });
    session.write(sourceLineOf(options.name));
  }

  async ask(request: object, signal: AbortSignal): Promise<Answer> {
    const bounded = AbortSignal.any([signal, this.#running.signal]);
    bounded.throwIfAborted();
    const answer = new Promise<Answer>((resolve) => {
      this.tell(request, resolve);
    });
    return await unlessAborted(answer, bounded).catch((error: unknown) => {
      if (!(error instanceof Error) || error.name !== "TimeoutError") throw error;
      throw new TrunklineError("host.failed", `${this.#subject} does not answer`);
    });
  }

  tell(request: object, answered: (answer: Answer) => void = () => undefined): void {
    if (this.#isClosed) return;
    this.#waiting.push(answered);
    this.#session.write(lineOf(request));
  }

  /** Never rejects. A program with last work to do completes it by itself. */
  async close(): Promise<void> {
    this.tell({ end: true });
    this.#isClosed = true;
    await unlessAborted(this.ended, systemClock.deadline(limits.exitMs)).catch(() => this.#session.kill());
  }

  /** Ignores the output of the login. */
  #take(line: string): void {
    if (!line.startsWith(mark)) return;
    try {
      const message = JSON.parse(line.slice(mark.length)) as { readonly answer: Answer } | { readonly event: Event };
      if ("event" in message) this.#onEvent?.(message.event);
      else this.#waiting.shift()?.(message.answer);
    } catch {
      void this.close();
    }
  }
}
