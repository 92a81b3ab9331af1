/** Describes batches of migrations and actions on many VMs as tasks. */
import { countText } from "../text/count-text.ts";
import type { Batch } from "../records/batch.ts";
import type { BulkAction, BulkTask } from "../records/bulk-task.ts";
import type { TaskRecord } from "../records/task.ts";
import { hostObject, newTask, taskId, withReason } from "./task.ts";

export function taskOfBatch(batch: Batch, at: string): TaskRecord {
  const { id, parent, requestedBy, requestedAt, origin, returnsTo, state, steps, calledOff } = batch;
  const vms = new Set(steps.map(({ vm }) => vm));
  const left = new Set(steps.flatMap((step) => (step.state === "moved" ? [] : [step.vm])));
  const moved = vms.size - left.size;
  const failed = steps.find((step) => step.state === "failed");
  const skipped = steps.find((step) => step.skippedBy !== undefined);
  const named = failed ?? skipped;
  const failure = named === undefined ? undefined : `${named.name}: ${named.why ?? "failed"}`;
  return newTask(
    {
      id: taskId("batch", id),
      kind: "batch",
      parent,
      actor: requestedBy,
      title: returnsTo !== undefined ? "Return VMs" : origin === "drs" ? "Balance load" : "Migrate several VMs",
      object: returnsTo === undefined ? null : hostObject(returnsTo),
      state,
      result: withReason(
        `${moved} of ${countText(vms.size, "VM")} migrated`,
        calledOff?.by === undefined ? (calledOff?.why ?? failure) : failure,
      ),
      progress: vms.size > 0 ? moved / vms.size : null,
      requestedAt,
      // A cancelled task begins no further work, so a skip counts only at the end.
      cancelledBy: calledOff?.by ?? (state === "cancelled" ? skipped?.skippedBy : undefined),
    },
    at,
  );
}

export const bulkTitles: Readonly<Record<BulkAction, string>> = {
  migrate: "Migrate several VMs",
  start: "Start several VMs",
  shutdown: "Shut down several VMs",
  reboot: "Reboot several VMs",
  reset: "Reset several VMs",
  suspend: "Suspend several VMs",
  resume: "Resume several VMs",
  "power-off": "Power off several VMs",
};

export function taskOfBulk(bulk: BulkTask): TaskRecord {
  const { id, action, requestedBy, requestedAt, endedAt, state, vms, done, failed, failures, cancelledBy } = bulk;
  const [first] = failures;
  const { skipped = 0, skippedBy } = bulk;
  const others = [...(failed > 0 ? [`${failed} failed`] : []), ...(skipped > 0 ? [`${skipped} cancelled`] : [])];
  const counts = [`${done} of ${countText(vms, "VM")} done`, ...others].join(", ");
  return newTask(
    {
      id: taskId("bulk", id),
      kind: "bulk",
      actor: requestedBy,
      title: bulkTitles[action],
      state,
      result: first === undefined ? counts : `${counts}. ${first.name}: ${first.why}`,
      progress: vms > 0 ? (done + failed + skipped) / vms : null,
      requestedAt,
      cancelledBy: cancelledBy ?? (state === "cancelled" ? skippedBy : undefined),
    },
    endedAt ?? requestedAt,
  );
}
