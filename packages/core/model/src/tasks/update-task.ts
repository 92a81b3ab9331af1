import { countText } from "../text/count-text.ts";
import type { TaskRecord, TaskState } from "../records/task.ts";
import type { UpdateRun } from "../records/update-run.ts";
import { newTask, taskId, withReason } from "./task.ts";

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
      result: withReason(counts, run.state === "paused" ? `Paused: ${why ?? "-"}` : state === "failed" ? why : null),
      progress: hosts.length > 0 ? done / hosts.length : null,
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
