import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { HostDiagnostics, PingAccess, RootAccess } from "@trunkline/ports";
import { notFound, runsCommands, unknownOnError } from "../../shell/commands.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { lacksPermission, runNetworkTool, sudo } from "../../shell/privileges.ts";
import { listPrograms, missingProgramsIn } from "./programs.ts";

const limits = {
  /** Timeout of one command. A person waits for the result. */
  commandMs: 8_000,
  messageLength: 200,
} as const;

export function shellDiagnostics(shell: HostShell): HostDiagnostics {
  const ask = async <Found>(
    command: readonly string[],
    signal: AbortSignal,
    read: (answer: ShellResult) => Known<Found>,
  ): Promise<Known<Found>> =>
    await unknownOnError(async () => read(await shell.run(command, { timeoutMs: limits.commandMs, signal })));
  return {
    missingPrograms: async (signal) =>
      await ask(listPrograms, signal, (answer) =>
        answer.status === 0 ? known(missingProgramsIn(answer.stdout)) : unknown(whyOf(answer)),
      ),
    // Empty output means that the host lacks the address. A failed command, including ssh, means unknown.
    hasAddress: async (address, signal) =>
      await ask(["ip", "-o", "addr", "show", "to", address], signal, (answer) =>
        answer.status === 0 ? known(answer.stdout.trim() !== "") : unknown(whyOf(answer)),
      ),
    clockSkewMs: async (signal) => {
      // The first command includes the login, which would distort the measurement.
      await runsCommands(shell, limits.commandMs, signal);
      const askedAt = Date.now();
      return await ask(["date", "+%s.%N"], signal, (answer) => skewIn(answer, askedAt, Date.now()));
    },
    pingAccess: async (signal) =>
      await unknownOnError<PingAccess>(async () => {
        const ping = ["ping", "-n", "-q", "-c", "1", "-W", "1", "127.0.0.1"];
        const answer = await runNetworkTool(shell, ping, { timeoutMs: limits.commandMs, signal });
        if (answer.status === notFound) return known({ kind: "missing" });
        if (lacksPermission(answer.stderr)) return known({ kind: "denied", why: whyOf(answer) });
        return answer.status === 0 ? known({ kind: "allowed" }) : unknown(whyOf(answer));
      }),
    rootAccess: async (signal) => {
      const script = `user=$(id -un); [ "$(id -u)" != 0 ] || exit 0; echo "$user"; ${sudo} sh -c true`;
      return await ask<RootAccess>(["sh", "-c", script], signal, (answer) => {
        const user = answer.stdout.trim();
        if (user === "") return answer.status === 0 ? known({ kind: "root" }) : unknown(whyOf(answer));
        return known(answer.status === 0 ? { kind: "granted", user } : { kind: "denied", user, why: whyOf(answer) });
      });
    },
  };
}

/** The host read its clock between `askedAt` and `answeredAt`. Only a difference outside this range is skew. */
function skewIn(answer: ShellResult, askedAt: number, answeredAt: number): Known<number> {
  if (answer.status !== 0) return unknown(whyOf(answer));
  const theirs = Math.floor(Number(/^\d+\.\d+$/.exec(answer.stdout.trim())?.[0]) * 1_000);
  if (Number.isSafeInteger(theirs) && theirs !== 0) return known(Math.max(0, askedAt - theirs, theirs - answeredAt));
  return unknown(
    `the date command of the host printed ${JSON.stringify(answer.stdout.slice(0, limits.messageLength))}`,
  );
}

function whyOf({ status, stderr }: ShellResult): string {
  const [first = ""] = stderr.trim().split("\n");
  return first === "" ? `the command ended with status ${status}` : first.slice(0, limits.messageLength);
}
