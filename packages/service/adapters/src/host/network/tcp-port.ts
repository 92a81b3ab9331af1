import { known, unknown, whyUnknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import { hasTimedOut, lastLine } from "../../shell/commands.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { isDenied } from "../../shell/privileges.ts";

/**
 * If nothing listens on the port, an open port refuses the connection. A filtered port does not answer or reports an error.
 * @param isQuick skips the confirmation of a timeout.
 */
export async function isPortOpen(
  shell: HostShell,
  address: string,
  port: number,
  signal: AbortSignal,
  isQuick: boolean,
): Promise<Known<boolean>> {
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
    return unknown(whyUnknown(error));
  }
}

const dialers = (address: string, port: number): readonly (readonly string[])[] => [
  // Without --norc, bash runs ~/.bashrc if it is started by ssh (bash(1), INVOCATION).
  ["bash", "--norc", "-c", 'exec 3<>"/dev/tcp/$0/$1"', address, String(port)],
  ["nc", "-v", "-w", String(silenceS), address, String(port)],
];

/** Timeouts of the first and second attempt. Within one network, even a busy host answers within the first. */
const answerS = 3;
const silenceS = 8;

export function verdictOf({ status, stderr }: ShellResult): boolean | undefined {
  if (status === 0 || /refused/i.test(stderr)) return true;
  if (hasTimedOut(status) || /timed out|no route to host|prohibited|unreachable/i.test(stderr)) return false;
  // Linux reports a rejection by ICMPv6 as EACCES. A program that may not be executed has another status.
  return status === 1 && isDenied(stderr) ? false : undefined;
}
