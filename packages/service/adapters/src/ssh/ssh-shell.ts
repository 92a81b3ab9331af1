/** Runs commands on a host through its ssh connection. The login does not count towards a command's timeout. */
import { TrunklineError, messageOf } from "@trunkline/model";
import { unlessAborted } from "@trunkline/ports";
import { systemClock } from "../system/system-clock.ts";
import type { RemoteShell } from "./remote-shell.ts";
import type { SshConnection } from "./ssh-connection.ts";
import { adapterLimits } from "../limits.ts";
import type { HostShell, ShellResult } from "../shell/host-shell.ts";
import { sshLimits } from "./limits.ts";

const limits = {
  /**
   * Maximum number of shells per connection (sshd allows ten sessions, `MaxSessions`), and the wait for a free shell
   * before another one is opened.
   */
  sshShells: 4,
  sshQueueMs: 500,
} as const;

export function sshShell(host: string, connection: SshConnection, before: readonly string[] = []): HostShell {
  return {
    run: async (command, { timeoutMs, signal, input }) => {
      await connection.open(signal);
      const shell = await freeShell(host, connection, signal);
      const bounded = AbortSignal.any([signal, systemClock.deadline(timeoutMs)]);
      try {
        return await unlessAborted<ShellResult>(shell.run(command, before, input), bounded);
      } catch (error) {
        signal.throwIfAborted();
        const why = bounded.aborted ? `no answer within ${timeoutMs} ms` : messageOf(error);
        throw new TrunklineError("host.unreachable", `${command[0] ?? ""} could not be run on ${host}: ${why}`, {
          cause: error,
        });
      }
    },
  };
}

/**
 * Waits briefly for a free shell, because most commands take milliseconds and opening a shell takes a second or more. A
 * shell with a stuck command is not reused.
 */
async function freeShell(host: string, connection: SshConnection, signal: AbortSignal): Promise<RemoteShell> {
  const sinceMs = systemClock.nowMs();
  for (;;) {
    const { shells } = connection;
    const free = shells.find((shell) => shell.take());
    if (free !== undefined) return free;
    const waitedMs = systemClock.nowMs() - sinceMs;
    if (waitedMs > adapterLimits.sshLoginMs)
      throw new TrunklineError("host.unreachable", `${host} does not run commands over ssh`, {
        hint: "The key may be restricted to a single command, or the host may be overloaded.",
      });
    if (shells.length === 0 || (waitedMs > limits.sshQueueMs && shells.length < limits.sshShells))
      await unlessAborted(openAnother(connection), signal);
    else await systemClock.sleep(sshLimits.sshPollMs, signal);
  }
}

async function openAnother(connection: SshConnection): Promise<void> {
  try {
    await connection.openShell();
  } catch (error) {
    if (connection.shells.length === 0) throw error;
  }
}
