/** Finds the errors and the progress in the output of apt, dnf, zypper and apk. */
import type { InstallProgress } from "@trunkline/model";

const limits = {
  /** Lines in one message. The log on the host has the others. */
  lines: 8,
  lineChars: 300,
  /** Lines at the end of an output in which no error is recognized. */
  lastLines: 3,
} as const;

const error =
  /^(?:E: |dpkg(?:-deb)?: (?:error|unrecoverable)|Error\b|\[\S+\|\S+\] |ERROR|error: |Problem|sudo: |Aborting|Repository .* is invalid)|scriptlet failed|has failed|is locked/;
/** A script of a package prints its own message right before these lines. */
const failedScript = /^dpkg: error processing|scriptlet failed/;
const progress = /^\(?(?:Reading database|Setting up|Unpacking|Preparing|Running scriptlet|Upgrading|Installing)\b/;

/** Returns the error messages of an output in one line, or its last lines if it has no known error. */
export function errorsIn(output: string): string {
  const lines = linesOf(output);
  const errors = lines.filter((line, at) => {
    const isDetail = /^\s/.test(line) && error.test(lines[at - 1] ?? "");
    const isCause = failedScript.test(lines[at + 1] ?? "") && !progress.test(line.trim());
    return error.test(line) || isDetail || isCause;
  });
  const chosen = errors.length > 0 ? [...new Set(errors)].slice(0, limits.lines) : lines.slice(-limits.lastLines);
  return chosen
    .map((line) => line.trim().replaceAll(/\s+/g, " ").slice(0, limits.lineChars))
    .reduce((text, line) => (text === "" ? line : `${text}${/[:.]$/.test(text) ? "" : ";"} ${line}`), "");
}

/** @param answer the state or exit code of an installation in the first line, then the end of its log. */
export function progressIn(answer: string, logFile: string): InstallProgress {
  const [state = "", ...log] = linesOf(answer);
  if (state === "unknown") return { kind: state };
  if (state === "0") return { kind: "succeeded" };
  if (state === "lost") return { kind: "failed", why: "the installation was interrupted", logFile };
  if (state !== "running") {
    const why = `the package manager ended with status ${state}: ${errorsIn(log.join("\n")) || "no message"}`;
    return { kind: "failed", why, logFile };
  }
  const last = log.at(-1);
  if (last === undefined) return { kind: state };
  const lock = /Could not get lock .*?(?=\.\.\.|$)|Waiting for process with pid \d+ to finish/.exec(last)?.[0];
  return { kind: state, log: log.slice(-limits.lastLines).join("; "), ...(lock !== undefined && { lock }) };
}

/** Progress bars separate their steps by carriage returns. */
const linesOf = (output: string): readonly string[] => output.split(/[\r\n]+/).filter((line) => line.trim() !== "");
