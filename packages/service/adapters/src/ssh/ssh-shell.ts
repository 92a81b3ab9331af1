/** Runs commands on a host through its ssh connection. The login does not count towards a command's timeout. */
import { TrunklineError, messageOf } from "@trunkline/model";
import { unlessAborted } from "@trunkline/ports";
import { systemClock } from "../system/system-clock.ts";
import type { SshConnection } from "./ssh-connection.ts";
import type { HostShell } from "../shell/host-shell.ts";

export function sshShell(host: string, connection: SshConnection, before: readonly string[] = []): HostShell {
  return {
    run: async (command, options) => {
      const { timeoutMs, signal } = options;
      await connection.open(signal);
      const { result } = await connection.commands.start(command, before, options);
      const bounded = AbortSignal.any([signal, systemClock.deadline(timeoutMs)]);
      try {
        return await unlessAborted(result, bounded);
      } catch (error) {
        signal.throwIfAborted();
        const why = bounded.aborted ? `no answer within ${timeoutMs} ms` : messageOf(error);
        throw new TrunklineError("host.unreachable", `${command[0] ?? ""} could not be run on ${host}: ${why}`, {
          cause: error,
        });
      }
    },
    follow: async (command, onLine, signal) => {
      await connection.open(signal);
      return await connection.commands.follow(command, before, onLine, signal);
    },
  };
}
