import { TrunklineError, messageOf } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { QemuUserFiles } from "@trunkline/ports";
import { errorOutputOf, knownOr, unknownOnError } from "../../shell/commands.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { isMissing } from "../../shell/missing-path.ts";
import { qemuUserScript, runAllowed, scriptAsRoot } from "../../shell/privileges.ts";

/** `set -C` refuses an existing file, which qemu-img would overwrite. */
const createScript =
  'umask 077; set -C; : >"$1" || exit; qemu-img create -q -f "$2" "$1" "$3" && chmod "$4" "$1" || { rm -f "$1"; exit 1; }';

const ownerAccess = 0o600;

export function qemuUserFiles(shell: HostShell): QemuUserFiles {
  const run = async (command: readonly string[], signal: AbortSignal): Promise<ShellResult> =>
    await shell.run(scriptAsRoot("qemu-user", qemuUserScript(), "env", "LC_ALL=C", ...command), {
      timeoutMs: sharedLimits.shellMs,
      signal,
    });
  const change = async (doing: string, command: readonly string[], signal: AbortSignal): Promise<void> => {
    const answer = await run(command, signal).catch((cause: unknown) => {
      throw new TrunklineError("host.unreachable", `could not ${doing}: ${messageOf(cause)}`, { cause });
    });
    if (answer.status !== 0)
      throw new TrunklineError("host.failed", `the user of QEMU could not ${doing}: ${errorOutputOf(answer)}`);
  };
  return {
    create: async ({ path, format, capacityBytes, permissions }, signal) => {
      // The file belongs to the user of QEMU, whoever owned the old one.
      const mode = ((permissions?.mode ?? 0) | ownerAccess).toString(8);
      const words = [path, format, String(capacityBytes), mode];
      await change(`create ${path}`, ["sh", "-c", createScript, "sh", ...words], signal);
    },
    remove: async (path, signal) => await change(`delete ${path}`, ["rm", "-f", "--", path], signal),
    exists: async (path, signal) =>
      await unknownOnError(async () => {
        const answer = await runAllowed(shell, ["stat", "--", path], signal);
        const isAbsent = await isMissing(shell, path, answer, signal);
        return knownOr(answer.status === 0 ? true : isAbsent ? false : undefined, answer);
      }),
  };
}
