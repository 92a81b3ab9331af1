/** Gives commands to the shells of one ssh connection, in the order of their arrival. A shell with a stuck command is not reused. */
import { TrunklineError } from "@trunkline/model";
import { unlessAborted } from "@trunkline/ports";
import { adapterLimits } from "../limits.ts";
import type { LineListener, ShellOptions, ShellResult } from "../shell/host-shell.ts";
import { systemClock } from "../system/system-clock.ts";
import { sshLimits } from "./limits.ts";
import { ParallelShell } from "./parallel-shell.ts";
import type { RemoteShell } from "./remote-shell.ts";

const limits = {
  /** Maximum number of shells for ordinary commands. sshd allows ten sessions (`MaxSessions`). */
  sshShells: 4,
  /** Wait before another shell opens. Most commands take milliseconds, and opening a shell can take a second. */
  sshQueueMs: 150,
} as const;

interface Shells {
  readonly shells: readonly RemoteShell[];
  openShell(onStart?: (shell: RemoteShell) => void): Promise<RemoteShell>;
}

interface Started {
  readonly result: Promise<ShellResult>;
}

interface Waiting extends PromiseWithResolvers<Started> {
  readonly run: (shell: RemoteShell) => Promise<ShellResult>;
  callers: number;
}

export class CommandQueue {
  readonly #host: string;
  readonly #connection: Shells;
  readonly #waiting = new Map<string | symbol, Waiting>();
  #parallel: ParallelShell | undefined;
  #openingParallel: Promise<unknown> | undefined;

  constructor(host: string, connection: Shells) {
    this.#host = host;
    this.#connection = connection;
  }

  /** Resolves when the command has started. */
  async start(command: readonly string[], before: readonly string[], options: ShellOptions): Promise<Started> {
    const { signal, input, listens, onlyReads, needsFirstLineOnly } = options;
    signal.throwIfAborted();
    const parallel = listens === true ? await unlessAborted(this.#parallelShell(), signal) : undefined;
    if (parallel !== undefined) return this.#started(parallel.run(command, before, needsFirstLineOnly));
    const key = onlyReads === true ? JSON.stringify([before, command, input]) : Symbol("command");
    const waiting = this.#waiting.get(key) ?? {
      ...Promise.withResolvers<Started>(),
      run: async (shell) => await shell.run(command, before, input),
      callers: 0,
    };
    this.#waiting.set(key, waiting);
    waiting.callers += 1;
    const isWaiting = (): boolean => this.#waiting.get(key) === waiting;
    const sinceMs = systemClock.nowMs();
    try {
      for (this.#dispatch(); isWaiting(); this.#dispatch())
        await Promise.race([waiting.promise, this.#waitForShell(systemClock.nowMs() - sinceMs, signal)]);
      return await waiting.promise;
    } finally {
      waiting.callers -= 1;
      if (waiting.callers === 0 && isWaiting()) this.#waiting.delete(key);
    }
  }

  /** See `HostShell.follow`. */
  async follow(
    command: readonly string[],
    before: readonly string[],
    onLine: LineListener,
    signal: AbortSignal,
  ): Promise<boolean> {
    const parallel = await unlessAborted(this.#parallelShell(), signal);
    signal.throwIfAborted();
    await parallel?.follow(command, before, onLine, signal);
    return parallel !== undefined;
  }

  readonly #dispatch = (): void => {
    for (const [key, { run, resolve }] of this.#waiting) {
      const free = this.#connection.shells.find((shell) => shell.take());
      if (free === undefined) return;
      this.#waiting.delete(key);
      resolve(this.#started(run(free)));
    }
  };

  #started(result: Promise<ShellResult>): Started {
    result.then(this.#dispatch, this.#dispatch);
    return { result };
  }

  async #waitForShell(waitedMs: number, signal: AbortSignal): Promise<void> {
    if (waitedMs > adapterLimits.sshLoginMs)
      throw new TrunklineError("host.unreachable", `${this.#host} does not run commands over ssh`, {
        hint: "The key may be restricted to a single command, or the host may be overloaded.",
      });
    const count = (): number => this.#connection.shells.filter((shell) => shell !== this.#parallel?.shell).length;
    if (count() >= limits.sshShells || waitedMs < limits.sshQueueMs * count())
      return await systemClock.sleep(sshLimits.sshPollMs, signal);
    const opening = this.#connection.openShell().catch((error: unknown) => {
      if (count() === 0) throw error;
    });
    await unlessAborted(opening, signal);
  }

  /** @returns undefined if the host refuses another session. */
  async #parallelShell(): Promise<ParallelShell | undefined> {
    const isOpen = (): boolean => this.#connection.shells.some((shell) => shell === this.#parallel?.shell);
    if (!isOpen())
      this.#openingParallel ??= this.#connection
        .openShell((shell) => {
          this.#parallel = new ParallelShell(shell);
        })
        .catch(() => undefined)
        .finally(() => {
          this.#openingParallel = undefined;
        });
    await this.#openingParallel;
    return isOpen() ? this.#parallel : undefined;
  }
}
