/**
 * Runs commands through a prefix that may log in each time. sshd drops random logins if more than ten are pending
 * (`MaxStartups 10:30:100`, the default in sshd_config(5)). So the number of parallel commands is limited, and dropped
 * logins are repeated.
 */
import { TrunklineError } from "@trunkline/model";
import { Slots } from "@trunkline/ports";
import type { HostShell } from "../shell/host-shell.ts";
import { isOverSsh } from "../system/command-prefix.ts";
import { commandShell } from "../system/command-shell.ts";
import { systemClock } from "../system/system-clock.ts";
import { retryDropped } from "./retry-dropped.ts";
import { isDropped, sshFailure } from "./ssh-failure.ts";

const limits = {
  /** Maximum number of parallel logins per command prefix, below sshd's `MaxStartups`. */
  sshLoginsAtOnce: 6,
} as const;

export function pacedShell(host: string, prefix: readonly string[]): HostShell {
  const slots = new Slots(limits.sshLoginsAtOnce);
  const shell = commandShell(host, prefix);
  return {
    run: async (command, options) => {
      const { signal } = options;
      const release = await slots.take(() => systemClock.nowMs(), signal);
      try {
        return await retryDropped(async () => {
          const answer = await shell.run(command, options);
          // With this exit status, ssh itself failed and the command did not run (ssh(1), EXIT STATUS).
          if (answer.status === sshFailed && (isOverSsh(prefix) || isDropped(answer.stderr)))
            throw new SshFailed(answer.stderr);
          return answer;
        }, signal);
      } catch (error) {
        if (!(error instanceof SshFailed)) throw error;
        const { message, details } = sshFailure(host, { host, text: host, options: [] }, error.message);
        throw new TrunklineError("host.unreachable", message, { hint: `Try: ${prefix.join(" ")} true`, details });
      } finally {
        release();
      }
    },
  };
}

const sshFailed = 255;

class SshFailed extends Error {}
