/** Questions about the state of an update run. Pure. */
import type { UpdateRun, UpdatedHost } from "../records/update-run.ts";
import { listText } from "../text/list-text.ts";

export const currentHostsOf = ({ hosts }: Pick<UpdateRun, "hosts">): readonly UpdatedHost[] =>
  hosts.filter(({ phase }) => phase !== "waiting" && phase !== "done" && phase !== "failed");

export const isRunOpen = ({ state }: Pick<UpdateRun, "state">): boolean => state === "running" || state === "paused";

/** False while an open run only waits between two hosts: for its window, for an operator, or for a problem to end. */
export function isRunUnderWay(run: Pick<UpdateRun, "state" | "hosts">): boolean {
  if (!isRunOpen(run)) return false;
  if (currentHostsOf(run).length > 0) return true;
  return run.state === "running" && (run.hosts.find(({ phase }) => phase === "waiting")?.why ?? null) === null;
}

/** Returns what a running run waits for, or after which hosts a stopped one ends. null: it simply works. */
export function runNoteOf(run: Pick<UpdateRun, "state" | "hosts" | "stoppedBy">): string | null {
  if (run.state !== "running") return null;
  const current = currentHostsOf(run).map(({ host }) => host);
  if (run.stoppedBy !== null)
    return `Stopped by ${run.stoppedBy}${current.length === 0 ? "" : `; the run ends after ${listText(current)}`}`;
  const why = current.length === 0 ? run.hosts.find(({ phase }) => phase === "waiting")?.why : null;
  return typeof why === "string" ? `Waiting: ${why}` : null;
}
