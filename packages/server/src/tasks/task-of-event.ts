/**
 * Describes events as entries of the list of tasks. A task has one entry, made from its last event. Its earlier events
 * have none, because running tasks are listed with their present state (`running-tasks.ts`).
 */
import { actionTitle } from "@trunkline/api";
import type { Task } from "@trunkline/api";
import { changeText, countText, severityOfEvent } from "@trunkline/model";
import type { Batch, BulkTask, ClusterEvent, Evacuation, HostName, LoggedEvent, MoveId, VmId } from "@trunkline/model";
import type { JournalMove } from "@trunkline/ports";

type EventOf<Kind extends ClusterEvent["kind"]> = Extract<ClusterEvent, { readonly kind: Kind }>;

/** Fields that differ from those of an ordinary event. */
type Part = Partial<Omit<Task, "at" | "title">> & Pick<Task, "title">;

export const vmObject = (id: VmId, name: string): Task["object"] => ({ kind: "vm", id, name });
export const hostObject = (name: HostName): Task["object"] => ({ kind: "host", id: name, name });

export async function taskOfEvent(
  { sequence, at, event }: LoggedEvent,
  findMove: (id: MoveId) => Promise<JournalMove | undefined>,
): Promise<Task | undefined> {
  const part = event.kind === "move-reported" ? moveTask(event, await findMove(event.move)) : partOf(event);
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
    at,
    durationMs: durationMsOf(event, at),
    ...part,
  };
}

function durationMsOf(event: ClusterEvent, at: string): number | null {
  const task =
    event.kind === "evacuation"
      ? event.evacuation
      : event.kind === "batch"
        ? event.batch
        : event.kind === "bulk-task"
          ? event.task
          : undefined;
  return task === undefined ? null : Math.max(0, Date.parse(at) - Date.parse(task.requestedAt));
}

function partOf(event: Exclude<ClusterEvent, EventOf<"move-reported">>): Part | undefined {
  switch (event.kind) {
    case "move":
    case "move-checked":
    case "move-remark":
    case "task":
      return undefined;
    case "disk-move":
      return diskMovePart(event);
    case "vm":
      return vmPart(event);
    case "host":
      return { title: event.change === "added" ? "Add host" : "Remove host", object: hostObject(event.host), ...done };
    case "host-reach": {
      const object = hostObject(event.host);
      if (event.reach.kind === "unreachable")
        return { title: "Host not responding", object, result: capital(event.reach.why) };
      return { title: "Host connected", object };
    }
    case "maintenance":
      if (event.maintenance !== "no") return undefined;
      return { title: "Exit maintenance mode", object: hostObject(event.host), ...done };
    case "evacuation":
      return event.evacuation.state === "running" ? undefined : evacuationPart(event.evacuation);
    case "batch":
      return event.batch.state === "running" ? undefined : batchPart(event.batch);
    case "bulk-task":
      return event.task.state === "running" ? undefined : bulkPart(event.task);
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
      return { title: "Quarantine", object: hostObject(host), by, result: capital(quarantine.reason), kind: "task" };
    }
    case "standby":
      return standbyPart(event);
    case "host-failure": {
      const title = failureTitles[event.phase];
      return title === undefined
        ? undefined
        : { title, object: hostObject(event.host), result: capital(event.why ?? "") };
    }
    case "vm-restart":
      return restartPart(event);
    case "guest-reset": {
      const object = vmObject(event.vm, event.vmName);
      return { title: "Reset unresponsive guest", object, result: capital(event.why), ...byTrunkline };
    }
    case "host-update":
      return updatePart(event);
    case "automation": {
      const { automation } = event;
      if (!automation.paused) return { title: "Resume automation", ...done };
      return { title: "Pause automation", by: automation.by, result: automation.reason, ...done };
    }
    case "action":
      return actionPart(event);
  }
}

const done = { kind: "task", state: "completed" } as const;
const byTrunkline = { kind: "task", by: "Trunkline" } as const;

const actorNames: Readonly<Record<string, string>> = { drs: "DRS", dpm: "DPM", trunkline: "Trunkline" };
export const actorName = (by: string): string => actorNames[by] ?? by;

/** Texts can also begin with a name, which must stay as it is. */
const firstWord = /^(?:an?|no|only|the|there|this)\b/;
const capital = (text: string): string =>
  text.replace(firstWord, (word) => `${word.charAt(0).toUpperCase()}${word.slice(1)}`);

const ruleTitles: Readonly<Record<EventOf<"rule">["change"], string>> = {
  added: "Add rule",
  enabled: "Enable rule",
  disabled: "Disable rule",
  removed: "Remove rule",
};

/** Phases without a title are short, and the next phase has one. */
const failureTitles: Partial<Readonly<Record<EventOf<"host-failure">["phase"], string>>> = {
  suspect: "Host failure suspected",
  fenced: "Host failed and was powered off",
  unproven: "Host failure needs confirmation",
  up: "Host recovered",
};

function diskMovePart({ move, vm, vmName, disk, to, phase, why }: EventOf<"disk-move">): Part | undefined {
  const ends = { completed: "completed", cancelled: "cancelled", failed: "failed", refused: "failed" } as const;
  const state = new Map<string, (typeof ends)[keyof typeof ends]>(Object.entries(ends)).get(phase);
  if (state === undefined) return undefined;
  const result = `${disk} to ${to}${why === null ? "" : `. ${capital(why)}`}`;
  return { id: `disk-move:${move}`, kind: "task", title: "Move disk", object: vmObject(vm, vmName), state, result };
}

function vmPart({ vm, vmName, host, change, power }: EventOf<"vm">): Part {
  const object = vmObject(vm, vmName);
  if (change === "appeared") return { title: "VM appeared", object, result: `On ${host}` };
  if (change === "gone") return { title: "VM disappeared", object, result: `From ${host}` };
  return { title: powerTitles[power], object, result: `On ${host}` };
}

const powerTitles: Readonly<Record<EventOf<"vm">["power"], string>> = {
  running: "VM started",
  paused: "VM paused",
  shutoff: "VM powered off",
  crashed: "VM crashed",
  other: "VM changed its power state",
};

function standbyPart({ host, phase, why }: EventOf<"standby">): Part | undefined {
  const common = { object: hostObject(host), result: capital(why ?? ""), kind: "task" } as const;
  if (phase === "asleep") return { title: "Enter standby", state: "completed", ...common };
  if (phase === "awake") return { title: "Exit standby", state: "completed", ...common };
  return phase === "lost" ? { title: "Change host power", state: "failed", ...common } : undefined;
}

function updatePart({ host, phase, state, why }: EventOf<"host-update">): Part | undefined {
  const result = capital(why ?? "");
  if (host === null)
    return state === "stopped" || state === "paused"
      ? { title: state === "paused" ? "Host updates paused" : "Host updates stopped", result }
      : undefined;
  if (phase !== "done" && phase !== "failed") return undefined;
  const ended = phase === "done" ? "completed" : "failed";
  return { title: "Update host", object: hostObject(host), result, state: ended, kind: "task" };
}

function restartPart({ vm, vmName, from, phase, target, why }: EventOf<"vm-restart">): Part | undefined {
  const common = { title: "Restart after host failure", object: vmObject(vm, vmName), ...byTrunkline };
  switch (phase) {
    case "lost":
    case "starting":
      return undefined;
    case "running":
      return { ...common, state: "completed", result: `From ${from} on ${target ?? "another host"}` };
    case "held":
    case "given-up":
      return { ...common, state: "failed", result: capital(why ?? `${from} failed`) };
  }
}

function moveTask({ move, vmName, outcome }: EventOf<"move-reported">, found: JournalMove | undefined): Part {
  const state = outcome === "completed" || outcome === "cancelled" ? outcome : "failed";
  const common = { id: `move:${move}`, kind: "task", title: "Migrate", state, move } as const;
  // Old migrations are removed from the journal before their events.
  if (found === undefined) return { ...common, object: { kind: "vm", id: vmName, name: vmName } };
  const { request, report } = found;
  return {
    ...common,
    object: vmObject(request.vm, request.vmName),
    by: actorName(request.asked.by),
    isProblem: state === "failed" || report?.reached === false,
    result: moveResult(found),
    durationMs: report?.measured?.moveMs ?? null,
  };
}

function moveResult({ request: { source, target }, report }: JournalMove): string {
  const way = `From ${source} to ${target}`;
  const block = report?.checks.find(({ severity }) => severity === "block")?.message;
  const why = report?.failure?.message ?? (report?.outcome === "refused" ? block : undefined);
  if (report?.reached === false) return `${way}. The network does not reach the VM there`;
  return why === undefined ? way : `${way}. ${capital(why)}`;
}

export function evacuationPart({ host, requestedBy, requestedAt, state, vms }: Evacuation): Part & Pick<Task, "id"> {
  const leaving = vms.filter((vm) => vm.state !== "stays");
  const moved = leaving.filter((vm) => vm.state === "moved").length;
  const stuck = leaving.find((vm) => vm.state === "stuck");
  const count = countText(leaving.length, "VM");
  // The first record of an evacuation has no VMs yet.
  const isStarting = state === "running" && leaving.length === 0;
  const ended = isStarting ? "Planning migrations" : `${count} migrated`;
  const progress = moved === leaving.length ? ended : `${moved} of ${count} migrated`;
  return {
    id: `evacuation:${host}:${requestedAt}`,
    kind: "task",
    title: requestedBy === "dpm" ? "Evacuate for standby" : "Enter maintenance mode",
    object: hostObject(host),
    by: actorName(requestedBy),
    state: ({ done: "completed", running: "running", stuck: "failed", cancelled: "cancelled" } as const)[state],
    result: stuck === undefined ? progress : `${progress}. ${stuck.name}: ${stuck.why ?? "blocked"}`,
    progress: state === "running" && leaving.length > 0 ? moved / leaving.length : null,
  };
}

export function batchPart({ id, requestedBy, origin, state, steps, calledOff }: Batch): Part & Pick<Task, "id"> {
  const vms = new Set(steps.map(({ vm }) => vm));
  const left = new Set(steps.flatMap((step) => (step.state === "moved" ? [] : [step.vm])));
  const moved = vms.size - left.size;
  const failed = steps.find((step) => step.state === "failed");
  const reason = calledOff?.why ?? (failed === undefined ? undefined : `${failed.name}: ${failed.why ?? "failed"}`);
  const progress = `${moved} of ${countText(vms.size, "VM")} migrated`;
  return {
    id: `batch:${id}`,
    kind: "task",
    title: origin === "drs" ? "Balance load" : "Migrate several VMs",
    object: null,
    by: actorName(requestedBy),
    state,
    isProblem: state === "failed",
    result: reason === undefined ? progress : `${progress}. ${capital(reason)}`,
    progress: state === "running" && vms.size > 0 ? moved / vms.size : null,
    batch: id,
  };
}

export function bulkPart({
  id,
  action,
  requestedBy,
  state,
  vms,
  done: reached,
  failed,
  failures,
}: BulkTask): Part & Pick<Task, "id"> {
  const [first] = failures;
  const progress = `${reached} of ${countText(vms, "VM")} done${failed === 0 ? "" : `, ${failed} failed`}`;
  return {
    id: `bulk:${id}`,
    kind: "task",
    title: actionTitle("bulk.create", action),
    object: null,
    by: actorName(requestedBy),
    state,
    isProblem: state === "failed",
    result: first === undefined ? progress : `${progress}. ${first.name}: ${first.why}`,
    progress: state === "running" && vms > 0 ? (reached + failed) / vms : null,
  };
}

function actionPart(event: EventOf<"action">): Part {
  const { action, verb, subject, vm, host, changes = [], tookMs, why } = event;
  const other = subject === "" ? null : ({ kind: "other", id: subject, name: subject } as const);
  return {
    kind: "task",
    title: actionTitle(action, verb),
    object: vm !== undefined ? vmObject(vm, subject) : host !== undefined ? hostObject(host) : other,
    state: why === null ? "completed" : "failed",
    result: why === null ? changes.map(changeText).join("; ") : capital(why),
    durationMs: tookMs,
    changes: changes.length === 0 ? undefined : changes,
  };
}
