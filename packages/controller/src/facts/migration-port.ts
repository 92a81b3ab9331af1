import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { HostShell, ShellResult } from "@trunkline/ports";
import { hasTimedOut, lastLine, noShell, sharedLimits } from "@trunkline/ports";

/** libvirt's first migration port by default (qemu.conf, migration_port_min). */
const defaultPort = 49_152;

/**
 * Before a move nothing listens on this port: an open port refuses the connection, a filtered port does not answer or reports an error.
 * @param isQuick skips the confirmation of a timeout.
 */
export async function isPortOpen(
  shell: HostShell | undefined,
  address: string,
  port: number,
  signal: AbortSignal,
  isQuick = false,
): Promise<Known<boolean>> {
  if (shell === undefined) return unknown(noShell);
  const options = { timeoutMs: sharedLimits.shellMs, signal };
  let why = "";
  try {
    for (const program of dialers(address, port)) {
      const dial = async (seconds: number): Promise<ShellResult> =>
        await shell.run(["env", "LC_ALL=C", "timeout", String(seconds), ...program], options);
      let result = await dial(answerS);
      // A busy host may need this long to start the program, so a timeout is confirmed with a longer one.
      if (hasTimedOut(result.status) && !isQuick) result = await dial(silenceS);
      const isOpen = verdictOf(result);
      if (isOpen !== undefined) return known(isOpen);
      why = lastLine(result.stderr);
    }
    return unknown(why === "" ? "neither bash nor nc could open a connection on the source" : why);
  } catch (error) {
    return unknown(messageOf(error));
  }
}

const dialers = (address: string, port: number): readonly (readonly string[])[] => [
  // Without --norc, bash runs ~/.bashrc if it is started by ssh (bash(1), INVOCATION).
  ["bash", "--norc", "-c", 'exec 3<>"/dev/tcp/$0/$1"', address, String(port)],
  ["nc", "-v", "-w", String(silenceS), address, String(port)],
];

export async function firstPortOf(target: HostShell | undefined, signal: AbortSignal): Promise<number> {
  const command = ["grep", "-E", "^ *migration_port_min *=", "/etc/libvirt/qemu.conf"];
  const answer = await target?.run(command, { timeoutMs: sharedLimits.shellMs, signal });
  return Number(/= *(\d+)/.exec(answer?.stdout ?? "")?.[1] ?? defaultPort);
}

/** Timeouts of the first and second attempt. Within one network, even a busy host answers within the first. */
const answerS = 3;
const silenceS = 8;

export function verdictOf({ status, stderr }: ShellResult): boolean | undefined {
  if (status === 0 || /refused/i.test(stderr)) return true;
  if (hasTimedOut(status) || /timed out|no route to host|prohibited|unreachable/i.test(stderr)) return false;
  return undefined;
}
