/** Decides whether a path that a program could not open is missing. `test -e` alone also fails on broken storage. */
import { isAbsent, lastLine, neverRan } from "./commands.ts";
import type { HostShell, ShellResult } from "./host-shell.ts";
import { isDenied, runAllowed } from "./privileges.ts";

/** A path is missing if its nearest existing folder can be listed, and has no entry with the next name. */
const script = [
  "for path; do case $path in /*) ;; *) exit 1;; esac; folder=${path%/*};",
  'while [ -n "$folder" ] && [ ! -d "$folder" ]; do path=$folder; folder=${path%/*}; done;',
  '[ ! -e "$path" ] && [ -x "$folder/" ] && ls "$folder/" >/dev/null || exit 1;',
  'for entry in "$folder"/* "$folder"/.*; do [ "$entry" != "$path" ] || exit 1; done;',
  "done; echo missing",
].join(" ");

/** Proves by exit codes that all these paths are missing. False proves nothing. */
export async function areUnlisted(shell: HostShell, paths: readonly string[], signal: AbortSignal): Promise<boolean> {
  const answer = await runAllowed(shell, ["sh", "-c", script, "missing-path", ...paths], signal).catch(() => undefined);
  return answer?.status === 0 && lastLine(answer.stdout) === "missing";
}

/** @param answer of the program that tried the path. If it names the system's error, no second command is needed. */
export async function isMissing(
  shell: HostShell,
  path: string,
  { status, stderr }: Pick<ShellResult, "status" | "stderr">,
  signal: AbortSignal,
): Promise<boolean> {
  if (status === 0 || neverRan.includes(status)) return false;
  return isAbsent(stderr) || (mayMeanMissing(stderr) && (await areUnlisted(shell, [path], signal)));
}

/** The texts of the C library for failed storage. A cached listing of the folder must not overrule them. */
export const storageErrors = "Input/output error|Stale file handle|not connected|No such device|Host is down";

export const mayMeanMissing = (stderr: string): boolean => !isDenied(stderr) && !new RegExp(storageErrors).test(stderr);
