/**
 * Runs one of the Python programs of this folder on a host without installing it. Its source and all messages
 * are sent over standard input and output, which other users cannot read. runtime.py is the other end.
 */
import { known } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import { sharedLimits, unlessAborted } from "@trunkline/ports";
import { lastLine, unknownOnError } from "../shell/commands.ts";
import type { HostShell } from "../shell/host-shell.ts";
import { systemClock } from "../system/system-clock.ts";
import { ProgramSession, launcherCommand, runLine, sourceLine } from "./program-sessions.ts";
import type { Program, ProgramSessions } from "./program-sessions.ts";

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

export interface ProgramOptions<Event> extends Program {
  /** Words that identify the process in the host's process list. */
  readonly label?: readonly string[];
  readonly onEvent?: (event: Event) => void;
}

/** Starts the program, and lets it answer one empty request. @returns why it cannot run, or null. */
export const lackOf = async (
  name: Program["name"],
  shell: HostShell,
  signal: AbortSignal,
): Promise<Known<string | null>> =>
  await unknownOnError(async () => {
    const input = sourceLine({ name }) + runLine(1, []) + runLine(1, {});
    const options = { input, timeoutMs: sharedLimits.shellMs, signal };
    const { stdout, stderr } = await shell.run(launcherCommand({ name }), options);
    return known(stdout.includes('{"answer"') ? null : lastLine(stderr) || "python3 gave no answer");
  });

export class HostProgram<Answer, Event = never> {
  /** Resolves with the reason when the program has ended or its connection is lost. */
  readonly ended: Promise<TrunklineError>;
  readonly #subject: string;
  readonly #session: ProgramSession;
  readonly #run: number;
  readonly #onEvent: ProgramOptions<Event>["onEvent"];
  readonly #waiting: ((answer: Answer) => void)[] = [];
  readonly #running = new AbortController();
  #isClosed = false;

  constructor(host: ProgramHost, options: ProgramOptions<Event>) {
    this.#subject = `the ${options.name} on ${host.name}`;
    this.#onEvent = options.onEvent;
    const { prefix, sessions } = host;
    this.#session = sessions?.of(prefix, options) ?? new ProgramSession(prefix, options);
    const heartbeat = setInterval(() => this.tell({}), limits.heartbeatMs).unref();
    this.ended = new Promise((resolve) => {
      this.#running.signal.addEventListener("abort", () => resolve(this.#running.signal.reason as TrunklineError));
    });
    this.#run = this.#session.start(options.label ?? [], {
      onMessage: (text) => this.#take(text),
      onEnd: (why) => {
        clearInterval(heartbeat);
        this.#isClosed = true;
        this.#running.abort(new TrunklineError("host.failed", `${this.#subject} ended: ${why ?? "it was closed"}`));
      },
    });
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
    this.#session.send(this.#run, request);
  }

  /** Never rejects. A program with last work to do completes it by itself. */
  async close(): Promise<void> {
    if (!this.#isClosed) this.#session.send(this.#run);
    this.#isClosed = true;
    await unlessAborted(this.ended, systemClock.deadline(limits.exitMs)).catch(() => this.#session.abandon(this.#run));
  }

  #take(text: string): void {
    try {
      const message = JSON.parse(text) as { readonly answer: Answer } | { readonly event: Event };
      if ("event" in message) this.#onEvent?.(message.event);
      else this.#waiting.shift()?.(message.answer);
    } catch {
      void this.close();
    }
  }
}
