/**
 * Runs commands on a host, if the inventory allows it, for data that libvirt does not provide.
 *
 * Duties: pass arguments unchanged and without a shell, and limit time and output. If the command cannot be started,
 * reject with `host.unreachable`. A non-zero exit status is a normal result.
 */
export interface HostShell {
  run(command: readonly string[], options: ShellOptions): Promise<ShellResult>;
  /**
   * Runs a command that prints a short line at least every second, until it ends or the signal aborts. All such commands
   * share one ssh session.
   * @returns false if the host offers no such session. The command has then not run.
   */
  follow?(command: readonly string[], onLine: LineListener, signal: AbortSignal): Promise<boolean>;
}

export type LineListener = (stream: "stdout" | "stderr", line: string) => void;

export interface ShellOptions {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  /** Standard input, for secrets: other users of the host can read the arguments of a command. */
  readonly input?: string;
  /**
   * The caller needs only the first line of the output, and the command then ends by itself. The shell may return this
   * line with status 0 before the command has ended.
   */
  readonly needsFirstLineOnly?: boolean;
  /** The command waits for packets, ends by itself, reads no input and prints only short lines. It must not delay others. */
  readonly listens?: boolean;
  /** The command changes nothing, so equal commands that have not started may share one run. */
  readonly onlyReads?: boolean;
}

const readers = new WeakMap<HostShell, HostShell>();

/** Always returns the same object for a shell, because the tools that need sudo are remembered for it. */
export function forReading(shell: HostShell): HostShell {
  const reader: HostShell = readers.get(shell) ?? {
    run: async (command, options) => await shell.run(command, { ...options, onlyReads: true }),
  };
  readers.set(shell, reader);
  return reader;
}

export interface ShellResult {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}
