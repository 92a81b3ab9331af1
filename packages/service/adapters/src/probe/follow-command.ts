import type { HostShell, LineListener } from "../shell/host-shell.ts";
import { linesOf, spawnWith } from "../system/spawn-with.ts";

/** Passes on the lines of a command until it ends or the signal aborts. Rejects if its host is not reached. */
export type FollowCommand = (command: readonly string[], onLine: LineListener, signal: AbortSignal) => Promise<void>;

/** Uses the shared session of the shell if there is one, and else a process behind the prefix. */
export const followCommand =
  (prefix: readonly string[], shell?: HostShell): FollowCommand =>
  async (command, onLine, signal) => {
    if ((await shell?.follow?.(command, onLine, signal)) === true || signal.aborted) return;
    const child = spawnWith(prefix, command, { stdio: ["ignore", "pipe", "pipe"] });
    for (const stream of ["stdout", "stderr"] as const)
      linesOf(child[stream]).on("line", (line) => onLine(stream, line));
    const stop = (): void => {
      child.kill("SIGTERM");
      // Closing the pipes ends the command even if only its prefix was killed.
      child.stdout?.destroy();
      child.stderr?.destroy();
    };
    signal.addEventListener("abort", stop, { once: true });
    await new Promise((resolve) => {
      child.once("error", resolve).once("close", resolve);
    });
    signal.removeEventListener("abort", stop);
  };
