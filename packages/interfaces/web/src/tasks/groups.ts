/** Describes batches, actions on many VMs and evacuations alike, for one progress bar and one result each. Pure. */
import { evacuationTaskId, listText, taskId } from "@trunkline/model";
import type { Batch, BulkTask, Evacuation, MoveId, TaskState } from "@trunkline/model";
import { bulkActionTexts } from "../show/bulk-action-text.ts";
import { plural } from "../show/units.ts";

export interface Group {
  /** The tasks that "Cancel the rest" cancels. */
  readonly tasks: readonly [string, ...string[]];
  readonly title: string;
  readonly state: Exclude<TaskState, "queued">;
  readonly requestedBy: string;
  readonly requestedAt: string;
  readonly cancelledBy: string | undefined;
  readonly all: number;
  readonly done: number;
  readonly failed: number;
  readonly cancelled: number;
  /** Requested migrations that have not ended. */
  readonly moves: readonly MoveId[];
  /** VMs that did not reach their goal. */
  readonly left: readonly { readonly name: string; readonly why: string }[];
}

export function groupOfBulk(task: BulkTask): Group {
  const { id, action, vms, done, failed, skipped = 0, state, failures, requestedBy, requestedAt } = task;
  return {
    tasks: [taskId("bulk", id)],
    title: `${bulkActionTexts[action].title} ${plural(vms, "VM")}`,
    state,
    requestedBy,
    requestedAt,
    cancelledBy: task.cancelledBy ?? (state === "cancelled" ? task.skippedBy : undefined),
    all: vms,
    done,
    failed,
    cancelled: state === "cancelled" ? vms - done - failed : skipped,
    moves: [],
    left: failures,
  };
}

export function groupOfBatch({ id, steps, state, requestedBy, requestedAt, calledOff, returnsTo }: Batch): Group {
  // A VM that moves through an intermediate host has two steps, and the last one counts.
  const last = [...new Map(steps.map((step) => [step.vm, step])).values()];
  const inState = (wanted: string) => last.filter((step) => step.state === wanted);
  const skippedBy = state === "cancelled" ? last.find((step) => step.skippedBy)?.skippedBy : undefined;
  return {
    tasks: [taskId("batch", id)],
    title: `${returnsTo === undefined ? "Migrate" : "Return"} ${plural(last.length, "VM")}`,
    state,
    requestedBy,
    requestedAt,
    cancelledBy: calledOff?.by ?? skippedBy,
    all: last.length,
    done: inState("moved").length,
    failed: inState("failed").length,
    cancelled: inState("called-off").length,
    moves: inState("moving").flatMap(({ move }) => move ?? []),
    left: [...inState("failed"), ...inState("called-off")].map(({ name, why }) => ({ name, why: why ?? "" })),
  };
}

/** Evacuations that run at the same time share one bar. */
export function groupOfEvacuations([first, ...others]: readonly [Evacuation, ...Evacuation[]]): Group {
  const all = [first, ...others];
  const vms = all.flatMap((one) => one.vms).filter(({ state }) => state !== "stays");
  const stuck = vms.filter(({ state }) => state === "stuck");
  const skipped = stuck.filter(({ skippedBy }) => skippedBy !== undefined);
  const [open = first, ...otherOpen] = all.filter(({ state }) => state === "running");
  const ended = stuck.length > skipped.length ? "failed" : stuck.length > 0 ? "cancelled" : "completed";
  const state = open.state === "running" ? "running" : ended;
  return {
    tasks: [evacuationTaskId(open), ...otherOpen.map(evacuationTaskId)],
    title: `Evacuate ${listText(all.map(({ host }) => host))}`,
    state,
    requestedBy: first.requestedBy,
    requestedAt: first.requestedAt,
    cancelledBy: state === "cancelled" ? skipped[0]?.skippedBy : undefined,
    all: vms.length,
    done: vms.filter((vm) => vm.state === "moved").length,
    failed: stuck.length - skipped.length,
    cancelled: skipped.length,
    moves: vms.flatMap((vm) => (vm.state === "moving" ? (vm.move ?? []) : [])),
    left: stuck.map(({ name, why }) => ({ name, why: why ?? "" })),
  };
}

/** For example "cancelled by vera, 3 done, 2 cancelled". */
export function groupResultText({ state, cancelledBy, done, failed, cancelled }: Group): string {
  const by = cancelledBy === undefined ? "" : ` by ${cancelledBy}`;
  const states = {
    running: by === "" ? [] : [`being cancelled${by}`],
    completed: ["completed"],
    failed: ["ended"],
    cancelled: [`cancelled${by}`],
  };
  const others = [...(failed > 0 ? [`${failed} failed`] : []), ...(cancelled > 0 ? [`${cancelled} cancelled`] : [])];
  return [...states[state], `${done} done`, ...others].join(", ");
}
