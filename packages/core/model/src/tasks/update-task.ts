import { countText } from "../text/count-text.ts";
import type { TaskRecord, TaskState } from "../records/task.ts";
import type { UpdatePhase, UpdateRun, UpdatedHost } from "../records/update-run.ts";
import { newTask, taskId, withReason } from "./task.ts";
import { runNoteOf } from "../hosts/run-state.ts";

/** A paused run stays open. A run that has stopped opens again when an operator continues it. */
export function taskOfUpdate(run: UpdateRun, at: string): TaskRecord {
  const { id, requestedBy, requestedAt, hosts, stoppedBy, why } = run;
  const done = hosts.filter(({ phase }) => phase === "done").length;
  const current = hosts.filter(({ phase }) => phase !== "waiting" && phase !== "done" && phase !== "failed");
  const counts = [
    `${done} of ${countText(hosts.length, "host")} done`,
    ...current.map(({ host, phase }) => `${host} is ${phase}`),
  ].join(", ");
  const state = stateOf(run);
  return newTask(
    {
      id: taskId("update", id),
      kind: "update",
      actor: requestedBy,
      title: run.options.install === false ? "Reboot hosts" : "Update hosts",
      state,
      result: withReason(
        counts,
        run.state === "paused" ? `Paused: ${why ?? "-"}` : state === "cancelled" ? null : (why ?? runNoteOf(run)),
      ),
      progress: runProgressOf(run),
      requestedAt,
      cancelledBy: stoppedBy,
    },
    at,
  );
}

function stateOf({ state, stoppedBy, hosts }: UpdateRun): TaskState {
  if (state !== "stopped") return state === "completed" ? state : "running";
  return stoppedBy === null || hosts.some(({ phase }) => phase === "failed") ? "failed" : "cancelled";
}

/** The phases of a host's update, in their order. */
const steps: readonly UpdatePhase[] = [
  "preparing",
  "emptying",
  "installing",
  "rebooting",
  "checking",
  "returning",
  "done",
];

/** Completed share of a host's update. A host that takes its VMs back before its installation has made no progress. */
export function updateProgressOf({ phase, failedIn, before, after }: UpdatedHost): number {
  if (phase === "returning" && before !== null && after === null) return 0;
  return Math.max(0, steps.indexOf(phase === "failed" ? (failedIn ?? "waiting") : phase)) / (steps.length - 1);
}

export const runProgressOf = ({ hosts }: Pick<UpdateRun, "hosts">): number | null =>
  hosts.length === 0 ? null : hosts.reduce((sum, host) => sum + updateProgressOf(host), 0) / hosts.length;
