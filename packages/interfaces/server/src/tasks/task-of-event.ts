/**
 * Describes events as entries of the list of tasks. A task has one entry, made from its last event. Its earlier events
 * have none, because running tasks are listed with their present state.
 */
import { actionTitle } from "@trunkline/api";
import type { Task } from "@trunkline/api";
import {
  asSentence,
  changeText,
  hostObject,
  isTaskOpen,
  severityOfEvent,
  taskId,
  taskOfBatch,
  taskOfBulk,
  taskOfEvacuation,
  taskOfMove,
  vmObject,
} from "@trunkline/model";
import type { ClusterEvent, LoggedEvent, MoveId, TaskRecord } from "@trunkline/model";
import type { JournalMove } from "@trunkline/ports";
import { actorName, entryOf } from "./task-entry.ts";

type EventOf<Kind extends ClusterEvent["kind"]> = Extract<ClusterEvent, { readonly kind: Kind }>;

/** Overrides the default fields of the task. */
type Part = Partial<Omit<Task, "at" | "title">> & Pick<Task, "title">;

/** Returns the ID of the task that an event ends. */
export function endedTaskId(event: ClusterEvent): string | undefined {
  if (event.kind === "move-reported") return taskId("move", event.move);
  if (event.kind === "disk-move") return diskMovePart(event)?.id;
  return taskIn(event, "")?.id;
}

/** Returns the ended task that an event contains. */
function taskIn(event: ClusterEvent, at: string): TaskRecord | undefined {
  if (event.kind === "task") return event.task;
  if (event.kind === "evacuation" && event.evacuation.state !== "running")
    return taskOfEvacuation(event.evacuation, at);
  if (event.kind === "batch" && event.batch.state !== "running") return taskOfBatch(event.batch, at);
  return event.kind === "bulk-task" && event.task.state !== "running" ? taskOfBulk(event.task) : undefined;
}

/** @param stored the task that the event ends. Events of earlier versions and of pruned tasks have none. */
export async function taskOfEvent(
  { sequence, at, event }: LoggedEvent,
  stored: TaskRecord | undefined,
  findMove: (id: MoveId) => Promise<JournalMove | undefined>,
): Promise<Task | undefined> {
  // A stopped update that was continued, or an unsettled migration, is listed as running.
  if (event.taskId !== undefined || (stored !== undefined && isTaskOpen(stored))) return undefined;
  const task = event.kind === "move-reported" ? undefined : (stored ?? taskIn(event, at));
  if (task !== undefined) return { ...entryOf(task), at };
  const part = event.kind === "move-reported" ? movePart(event, await findMove(event.move), stored) : partOf(event);
  if (part === undefined) return undefined;
  return {
    id: `event:${sequence}`,
    kind: event.by === undefined ? "event" : "task",
    object: null,
    by: event.by === undefined ? null : actorName(event.by),
    state: null,
    isProblem: severityOfEvent(event) === "problem",
    result: "",
    progress: null,
    durationMs: null,
    parent: event.stepOf,
    ...part,
    at,
  };
}

function partOf(event: Exclude<ClusterEvent, EventOf<"move-reported">>): Part | undefined {
  switch (event.kind) {
    case "move":
    case "move-checked":
    case "move-remark":
    case "task":
    case "problems":
    case "evacuation":
    case "batch":
    case "bulk-task":
      return undefined;
    case "disk-move":
      return diskMovePart(event);
    case "vm":
      return vmPart(event);
    case "host":
      return { title: event.change === "added" ? "Add host" : "Remove host", object: hostObject(event.host), ...done };
    case "host-reach": {
      const object = hostObject(event.host);
      if (event.isOrdered) return { title: event.isRebooting ? "Host rebooting" : "Host off for standby", object };
      if (event.reach.kind === "unreachable")
        return { title: "Host unreachable", object, result: asSentence(event.reach.why) };
      return { title: "Host connected", object };
    }
    case "maintenance":
      // The evacuation is the entry for entering maintenance mode.
      if (event.maintenance !== "no") return undefined;
      return { title: "Exit maintenance mode", object: hostObject(event.host), ...done };
    case "rule":
      return { title: ruleTitles[event.change], object: { kind: "rule", id: event.rule, name: event.rule }, ...done };
    case "pool": {
      const title = event.change === "set" ? "Add or change resource pool" : "Remove resource pool";
      return { title, object: { kind: "pool", id: event.pool, name: event.pool }, ...done };
    }
    case "quarantine": {
      const { host, quarantine } = event;
      if (quarantine === null) return { title: "End quarantine", object: hostObject(host), ...done };
      const by = actorName(quarantine.by);
      return { title: "Quarantine", object: hostObject(host), by, result: asSentence(quarantine.reason), kind: "task" };
    }
    case "standby":
      return standbyPart(event);
    case "host-failure": {
      const title = failureTitles[event.phase];
      return title === undefined
        ? undefined
        : { title, object: hostObject(event.host), result: asSentence(event.why ?? "") };
    }
    case "vm-restart":
      return restartPart(event);
    case "alarm": {
      const { vm, vms: [name] = [], host, title } = event.alarm;
      const object =
        vm !== undefined && name !== undefined ? vmObject(vm, name) : host === undefined ? null : hostObject(host);
      return { title: `Alarm ${event.change}`, object, result: title };
    }
    case "guest-reset": {
      const object = vmObject(event.vm, event.vmName);
      return { title: "Reset unresponsive guest", object, result: asSentence(event.why), ...byTrunkline };
    }
    case "gateway":
      return { title: `Router change of gateway ${event.gateway}`, result: asSentence(event.change), ...byTrunkline };
    case "host-update":
      return updatePart(event);
    case "automation": {
      const { automation } = event;
      if (!automation.paused) return { title: "Resume automation", ...done };
      return { title: "Pause automation", by: automation.by, result: automation.reason, isProblem: false, ...done };
    }
    case "action":
      return actionPart(event);
  }
}

const done = { kind: "task", state: "completed" } as const;
const byTrunkline = { kind: "task", by: "Trunkline" } as const;

const ruleTitles: Readonly<Record<EventOf<"rule">["change"], string>> = {
  added: "Add rule",
  changed: "Change rule",
  enabled: "Enable rule",
  disabled: "Disable rule",
  removed: "Remove rule",
};

/** Phases without a title are short, and the next phase has one. */
const failureTitles: Partial<Readonly<Record<EventOf<"host-failure">["phase"], string>>> = {
  suspect: "Host failure suspected",
  fenced: "Host failed and is off",
  unproven: "Host failure needs confirmation",
  up: "Host recovered",
};

function diskMovePart({ move, vm, vmName, disk, to, phase, why }: EventOf<"disk-move">): Part | undefined {
  const ends = { completed: "completed", cancelled: "cancelled", failed: "failed", refused: "failed" } as const;
  const state = new Map<string, (typeof ends)[keyof typeof ends]>(Object.entries(ends)).get(phase);
  if (state === undefined) return undefined;
  const result = `${disk} to ${to}${why === null ? "" : `. ${asSentence(why)}`}`;
  return {
    id: taskId("disk-move", move),
    kind: "task",
    taskKind: "disk-move",
    title: "Move disk",
    object: vmObject(vm, vmName),
    state,
    result,
  };
}

function vmPart({ vm, vmName, host, change, power, isResumed }: EventOf<"vm">): Part {
  const object = vmObject(vm, vmName);
  if (change === "appeared") return { title: "VM appeared", object, result: `On ${host}` };
  if (change === "gone") return { title: "VM left its host", object, result: `From ${host}` };
  return { title: isResumed ? "VM resumed" : powerTitles[power], object, result: `On ${host}` };
}

const powerTitles: Readonly<Record<EventOf<"vm">["power"], string>> = {
  running: "VM started",
  paused: "VM paused",
  shutoff: "VM powered off",
  crashed: "VM crashed",
  other: "VM changed its power state",
};

function standbyPart({ host, phase, why }: EventOf<"standby">): Part | undefined {
  const common = { object: hostObject(host), result: asSentence(why ?? ""), kind: "task" } as const;
  if (phase === "asleep") return { title: "Enter standby", state: "completed", ...common };
  if (phase === "awake") return { title: "Exit standby", state: "completed", ...common };
  return phase === "lost" ? { title: "Change host power", state: "failed", ...common } : undefined;
}

function updatePart({ run, host, phase, state, why }: EventOf<"host-update">): Part | undefined {
  const result = asSentence(why ?? "");
  if (host === null)
    return state === "stopped" || state === "paused"
      ? { title: state === "paused" ? "Host updates paused" : "Host updates stopped", result }
      : undefined;
  if (phase !== "done" && phase !== "failed") return undefined;
  const ended = phase === "done" ? "completed" : "failed";
  return {
    title: "Update host",
    object: hostObject(host),
    result,
    state: ended,
    kind: "task",
    parent: taskId("update", run),
  };
}

function restartPart({ vm, vmName, from, phase, target, why, afterCrash }: EventOf<"vm-restart">): Part | undefined {
  const title = afterCrash === true ? "Restart after crash" : "Restart after host failure";
  const common = { title, object: vmObject(vm, vmName), ...byTrunkline };
  switch (phase) {
    case "lost":
    case "starting":
      return undefined;
    case "running":
      if (target === from)
        return {
          ...common,
          ...(afterCrash !== true && { title: "Start after boot of host" }),
          state: "completed",
          result: `On ${from}`,
        };
      return { ...common, state: "completed", result: `From ${from} on ${target ?? "another host"}` };
    case "held":
    case "given-up":
      return { ...common, state: "failed", result: asSentence(why ?? `${from} failed`) };
  }
}

function movePart(
  { move, vmName, outcome }: EventOf<"move-reported">,
  found: JournalMove | undefined,
  stored: TaskRecord | undefined,
): Part {
  if (found !== undefined)
    return { ...entryOf(stored ?? taskOfMove(found)), durationMs: found.report?.measured?.moveMs ?? null };
  // The setting `retention.taskDays` can delete a migration before its events.
  const state = outcome === "completed" || outcome === "cancelled" ? outcome : "failed";
  const object = { kind: "vm", id: vmName, name: vmName } as const;
  return { id: taskId("move", move), kind: "task", title: "Migrate", state, object };
}

function actionPart(event: EventOf<"action">): Part {
  const { action, verb, subject, vm, host, changes = [], tookMs, why } = event;
  const other = subject === "" ? null : ({ kind: "other", id: subject, name: subject } as const);
  return {
    kind: "task",
    title: actionTitle(action, verb),
    object: vm !== undefined ? vmObject(vm, subject) : host !== undefined ? hostObject(host) : other,
    state: why === null ? "completed" : "failed",
    result: why === null ? changes.map(changeText).join("; ") : asSentence(why),
    durationMs: tookMs,
    changes: changes.length === 0 ? undefined : changes,
  };
}
