import type { Known } from "@trunkline/migration";
import { knownOr, unknownOnError } from "../../shell/commands.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { runAllowed } from "../../shell/privileges.ts";

/** Returns a function that runs a command and reads its answer. The result is unknown if `read` finds nothing. */
export const askingShell =
  (shell: HostShell) =>
  async <Found>(
    command: readonly string[],
    signal: AbortSignal,
    read: (answer: ShellResult) => Found | undefined,
    timeoutMs?: number,
  ): Promise<Known<Found>> =>
    await unknownOnError(async () => {
      const answer = await runAllowed(shell, command, signal, timeoutMs);
      return knownOr(read(answer), answer);
    });
