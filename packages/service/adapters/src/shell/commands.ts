/** Builds commands that work with GNU tools and with BusyBox, and interprets their results. */
import { known, unknown, whyUnknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { TrunklineError, hintOf, messageOf } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { HostShell, ShellResult } from "./host-shell.ts";

/**
 * Exit codes of the shell, not of the command: cannot be executed, not found (POSIX 2.8.2), and ssh's own failures
 * (ssh(1)).
 */
export const neverRan: readonly number[] = [126, 127, 255];

/** Exit status for a missing command (POSIX 2.8.2). */
export const notFound = 127;

export const errorOutputOf = ({ stderr, status }: Pick<ShellResult, "status" | "stderr">): string =>
  lastLine(stderr) || `the command ended with status ${status} and no message`;

export const lastLine = (text: string): string => text.trim().split("\n").at(-1) ?? "";

export const linesIn = (text: string): readonly string[] => text.split("\n").filter((line) => line !== "");

/** True if the last error message ends with the text of ENOENT or ENOTDIR. Programs in Rust add the number. */
export const isAbsent = (stderr: string): boolean =>
  /: (?:No such file or directory|Not a directory)(?: \(os error \d+\))?$/.test(lastLine(stderr));

export const bootIdCommand: readonly string[] = ["cat", "/proc/sys/kernel/random/boot_id"];

/** Ignores the output of login scripts. Otherwise two hosts with the same greeting would count as one kernel. */
export const bootIdIn = (stdout: string): string | undefined => stdout.match(/^[\da-f][\da-f-]{35}$/gm)?.at(-1);

/**
 * Limits the time of a capture. SIGINT makes tcpdump print its results. BusyBox supports only the short option, GNU
 * both.
 * @param seconds Whole seconds.
 */
export const interruptedAfter = (seconds: number, command: readonly string[]): readonly string[] => [
  "timeout",
  "-s",
  "INT",
  String(seconds),
  ...command,
];

/**
 * Exit status of `timeout` after a timeout: 124 for GNU. BusyBox returns the status of a program ended by SIGTERM or
 * SIGINT.
 */
export const hasTimedOut = (status: number | null | undefined): boolean =>
  status === 124 || status === 143 || status === 130;

/**
 * Runs a command from the sbin folders. On Debian they are not in the PATH of ordinary users, who may still run most of
 * these commands.
 */
export const inSystemPath = (command: readonly string[]): readonly string[] => [
  "sh",
  "-c",
  'PATH="$PATH:/usr/sbin:/sbin"; exec "$0" "$@"',
  ...command,
];

/** @param read Parses the answer. If it returns undefined, the last error line of the command is the reason. */
export async function askShell<Found>(
  shell: HostShell,
  command: readonly string[],
  signal: AbortSignal,
  read: (answer: ShellResult) => Found | undefined,
): Promise<Known<Found>> {
  try {
    const answer = await shell.run(command, { timeoutMs: sharedLimits.shellMs, signal });
    return knownOr(read(answer), answer);
  } catch (error) {
    return unknown(whyUnknown(error));
  }
}

/** Returns the value, or the complaint of the command if it gave none. */
export const knownOr = <Found>(found: Found | undefined, answer: ShellResult): Known<Found> =>
  found === undefined ? unknown(errorOutputOf(answer)) : known(found);

/** Returns "unknown" if the query rejects. */
export async function unknownOnError<Found>(query: () => Promise<Known<Found>>): Promise<Known<Found>> {
  try {
    return await query();
  } catch (error) {
    return unknown(whyUnknown(error), hintOf(error));
  }
}

/** Returns false on any error. */
export async function runsCommands(shell: HostShell, timeoutMs: number, signal: AbortSignal): Promise<boolean> {
  try {
    return (await shell.run(["true"], { timeoutMs, signal })).status === 0;
  } catch {
    return false;
  }
}

/** Awaits a command that changes the host. @param doing completes "could not …". @throws host.failed, host.unreachable. */
export async function requireSuccess(doing: string, running: Promise<ShellResult>, hint?: string): Promise<void> {
  const answer = await running.catch((cause: unknown) => {
    throw new TrunklineError("host.unreachable", `could not ${doing}: ${messageOf(cause)}`, { cause });
  });
  if (answer.status !== 0)
    throw new TrunklineError("host.failed", `could not ${doing}: ${errorOutputOf(answer)}`, { hint });
}
