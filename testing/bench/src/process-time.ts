import { readFileSync } from "node:fs";

/** Seconds since the process started: fields 14 and 15 of /proc/PID/stat (proc(5)), in 1/100 s. */
export function processorSecondsOf(pid: number): number {
  const [, , , , , , , , , , , user, system] = readFileSync(`/proc/${pid}/stat`, "utf8")
    .replace(/^.*\) /, "")
    .split(" ")
    .map(Number);
  return ((user ?? Number.NaN) + (system ?? Number.NaN)) / 100;
}

export function processorSecondsWithChildren(pid: number): number {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean).map(Number);
  return [pid, ...children].reduce((sum, one) => sum + processorSecondsOf(one), 0);
}
