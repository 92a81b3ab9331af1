import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { HostShell, ShellOptions, ShellResult } from "./host-shell.ts";
import { sharedLimits } from "./limits.ts";

/**
 * Exit codes of the shell, not of the command: cannot be executed, not found (POSIX 2.8.2), and ssh's own failures
 * (ssh(1)).
 */
export const neverRan: readonly number[] = [126, 127, 255];

export const noShell = "the inventory gives no way to run a command there (shell)";

export const errorOutputOf = ({ stderr, status }: Pick<ShellResult, "status" | "stderr">): string =>
  lastLine(stderr) || `the command ended with status ${status} and no message`;

export const lastLine = (text: string): string => text.trim().split("\n").at(-1) ?? "";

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
  shell: HostShell | undefined,
  command: readonly string[],
  signal: AbortSignal,
  read: (answer: ShellResult) => Found | undefined,
): Promise<Known<Found>> {
  if (shell === undefined) return unknown(noShell);
  try {
    const answer = await shell.run(command, { timeoutMs: sharedLimits.shellMs, signal });
    const found = read(answer);
    return found === undefined ? unknown(errorOutputOf(answer)) : known(found);
  } catch (error) {
    return unknown(messageOf(error));
  }
}

/** Matches the messages of ping, tcpdump and other programs that may not open a raw socket. */
export const lacksPermission = (stderr: string): boolean => /not permitted|permission/i.test(stderr);

/**
 * Runs a network tool that may need privileges, such as ping or tcpdump. If the login user is denied, tries `sudo -n`. If
 * sudo refuses, returns the first result, whose message names the cause.
 */
export async function runNetworkTool(
  shell: HostShell,
  command: readonly string[],
  options: ShellOptions,
): Promise<ShellResult> {
  const words = ["env", "LC_ALL=C", ...command];
  const plain = await shell.run(words, options);
  if (!lacksPermission(plain.stderr)) return plain;
  const asRoot = await shell.run(["sudo", "-n", ...words], options);
  const isRefused =
    neverRan.includes(asRoot.status) ||
    (asRoot.status === 1 && asRoot.stdout === "" && /\bsudo|^Sorry/m.test(asRoot.stderr));
  return isRefused ? plain : asRoot;
}
