/**
 * Describes evacuations, standby and failover as tasks. The record of a host keeps only the present state, so the end
 * of these tasks is derived from the change of the record.
 */
import { countText } from "../text/count-text.ts";
import type { HostRecord } from "../hosts/host-record.ts";
import type { Evacuation } from "../records/evacuation.ts";
import type { HostFailure, VmRestart } from "../records/host-failure.ts";
import type { HostStandby } from "../records/standby.ts";
import type { TaskRecord } from "../records/task.ts";
import { asSentence, hostObject, newTask, taskId, withReason } from "./task.ts";

export const evacuationTaskId = ({ host, requestedAt }: Evacuation): string => taskId("evacuation", host, requestedAt);

export function taskOfEvacuation(evacuation: Evacuation, at: string): TaskRecord {
  const { host, parent, requestedBy, requestedAt, state, vms } = evacuation;
  const leaving = vms.filter((vm) => vm.state !== "stays");
  const moved = leaving.filter((vm) => vm.state === "moved").length;
  const stuck = leaving.find((vm) => vm.state === "stuck");
  const isSkipped = stuck !== undefined && leaving.every((vm) => vm.state !== "stuck" || vm.skippedBy !== undefined);
  const unfinished = isSkipped ? "cancelled" : "failed";
  const count = countText(leaving.length, "VM");
  // The first record of an evacuation has no VMs yet.
  const isStarting = state === "running" && leaving.length === 0;
  const ended = isStarting ? "Planning migrations" : `${count} migrated`;
  const counts = moved === leaving.length ? ended : `${moved} of ${count} migrated`;
  return newTask(
    {
      id: evacuationTaskId(evacuation),
      kind: "evacuation",
      parent,
      actor: requestedBy,
      title: evacuationTitle(evacuation),
      object: hostObject(host),
      state: ({ done: "completed", running: "running", stuck: unfinished, cancelled: "cancelled" } as const)[state],
      result: stuck === undefined ? counts : `${counts}. ${stuck.name}: ${stuck.why ?? "blocked"}`,
      progress: leaving.length > 0 ? moved / leaving.length : null,
      requestedAt,
    },
    at,
  );
}

function evacuationTitle({ parent, requestedBy }: Evacuation): string {
  if (parent?.startsWith("update:") === true) return "Evacuate for update";
  const isForStandby = parent?.startsWith("standby:") === true || requestedBy === "dpm";
  return isForStandby ? "Evacuate for standby" : "Enter maintenance mode";
}

/** Entering and leaving standby are two tasks. undefined: neither is under way, or somebody woke the host by hand. */
export function openStandbyTask(standby: HostStandby | undefined): TaskRecord | undefined {
  if (standby === undefined || standby.asked === null) return undefined;
  const { host, phase, asked, slept, why, since } = standby;
  const isEntering = phase === "emptying" || phase === "turning-off";
  const isLeaving = (phase === "waking" || phase === "checking") && asked.at >= (slept.at(-1) ?? "");
  if (!isEntering && !isLeaving) return undefined;
  return newTask(
    {
      id: taskId("standby", host, asked.at),
      kind: "standby",
      parent: asked.parent,
      actor: asked.by,
      title: isEntering ? "Enter standby" : "Exit standby",
      object: hostObject(host),
      isProblem: why !== null,
      result: withReason(standbyTexts[phase], why ?? asked.reason),
      requestedAt: asked.at,
    },
    since,
  );
}

const standbyTexts = {
  emptying: "Migrating the VMs away",
  "turning-off": "Turning the host off",
  waking: "Waiting for libvirt",
  checking: "Checking the network",
} as const;

export const failoverTaskId = ({ host, silentSince }: HostFailure): string => taskId("failover", host, silentSince);

/** A failover lasts from the order to turn the host off until no VM waits for its restart. */
export function openFailoverTask(
  failure: HostFailure | undefined,
  restarts: readonly VmRestart[],
): TaskRecord | undefined {
  if (failure?.phase !== "fencing" && failure?.phase !== "fenced") return undefined;
  const { host, phase, silentSince, since, proof, why } = failure;
  const { restarted, all } = restartCounts(failure, restarts);
  return newTask(
    {
      id: failoverTaskId(failure),
      kind: "failover",
      actor: proof?.by === "person" ? proof.name : "trunkline",
      title: "Restart VMs of failed host",
      object: hostObject(host),
      isProblem: true,
      result: withReason(phase === "fencing" ? "Turning the host off" : restartedText(restarted, all), why),
      progress: phase === "fenced" && all > 0 ? restarted / all : null,
      requestedAt: silentSince,
    },
    since,
  );
}

function restartCounts({ host, vms }: HostFailure, restarts: readonly VmRestart[]) {
  const lost = new Set(vms);
  const own = restarts.filter(({ from, vm }) => from === host && lost.has(vm));
  return { restarted: own.filter(({ phase }) => phase === "running").length, all: own.length };
}

const restartedText = (restarted: number, all: number): string => `${restarted} of ${countText(all, "VM")} restarted`;

export interface HostChange {
  readonly before: HostRecord;
  readonly after: HostRecord;
  readonly at: string;
  /** User who ends a hold. undefined: the record changes as part of its own course. */
  readonly by: string | undefined;
  readonly restarts: readonly VmRestart[];
}

/** Returns the tasks that a change of a host's record begins, advances or ends. */
export const tasksOfHostChange = (change: HostChange): readonly TaskRecord[] => [
  ...standbyTasks(change),
  ...evacuationTasks(change),
  ...failoverTasks(change),
];

/** Returns who ends the maintenance of a host: the given user, or the one who requested the hold that ends. */
export const endsMaintenance = ({ holds }: HostRecord, by: string | undefined): string =>
  by ?? holds.find(({ kind }) => kind === "maintenance")?.actor ?? "trunkline";

function evacuationTasks({ before, after, at, by }: HostChange): readonly TaskRecord[] {
  const [earlier, current] = [before.evacuation, after.evacuation];
  if (earlier === current) return [];
  const next = current === undefined ? [] : [taskOfEvacuation(current, at)];
  if (earlier?.state !== "running" || next[0]?.id === evacuationTaskId(earlier)) return next;
  const ended = taskOfEvacuation({ ...earlier, state: "cancelled" }, at);
  if (current === undefined) return [{ ...ended, cancelledBy: endsMaintenance(before, by) }];
  return [{ ...ended, result: withReason(ended.result, "a new evacuation replaces this one") }, ...next];
}

function standbyTasks({ before, after, at, by }: HostChange): readonly TaskRecord[] {
  if (before.standby === after.standby) return [];
  const { phase, why = null } = after.standby ?? {};
  const wasEntering = before.standby?.phase === "emptying" || before.standby?.phase === "turning-off";
  const result = asSentence(why ?? "");
  return changed(openStandbyTask(before.standby), openStandbyTask(after.standby), (task) => {
    if (phase === (wasEntering ? "asleep" : "awake"))
      return end(task, { state: "completed", result: result || asSentence(before.standby?.asked?.reason ?? "") }, at);
    if (by === undefined) return end(task, { state: "failed", result }, at);
    return end(task, { state: "cancelled", result: "", cancelledBy: by }, at);
  });
}

function failoverTasks({ before, after, at, restarts }: HostChange): readonly TaskRecord[] {
  const [earlier, current] = [before.failure, after.failure];
  if (earlier === current) return [];
  return changed(openFailoverTask(earlier, restarts), openFailoverTask(current, restarts), (task) => {
    if (current?.phase === "unproven")
      return end(task, { state: "failed", result: withReason("The host is not proven off", current.why) }, at);
    if (current?.phase !== "emptied") return end(task, { state: "cancelled", result: "The host answers again" }, at);
    const { restarted, all } = restartCounts(current, restarts);
    return end(task, { state: restarted === all ? "completed" : "failed", result: restartedText(restarted, all) }, at);
  });
}

function changed(
  earlier: TaskRecord | undefined,
  current: TaskRecord | undefined,
  ended: (task: TaskRecord) => TaskRecord,
): readonly TaskRecord[] {
  const hasEnded = earlier !== undefined && earlier.id !== current?.id;
  return [...(hasEnded ? [ended(earlier)] : []), ...(current === undefined ? [] : [current])];
}

const end = (task: TaskRecord, how: Pick<TaskRecord, "state" | "result"> & Partial<TaskRecord>, at: string) =>
  newTask({ ...task, ...how, isProblem: how.state === "failed" }, at);
