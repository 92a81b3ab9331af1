/** Decides what a VM is doing, and which actions it allows. Lists, pages and the requests all use the result. Pure. */
import { commandLine, holdsMemory, pausedText, pauseKindOf, taskId } from "@trunkline/model";
import type {
  CurrentTask,
  DiskMoveRequest,
  MoveRequest,
  Refusal,
  VmAction,
  VmActivity,
  VmObservation,
  VmRestart,
} from "@trunkline/model";
import { blocked, inapplicable, needless } from "./refusal.ts";

/** An unfinished migration or disk move. */
export interface VmJob<Request> {
  readonly request: Request;
  readonly phase: "queued" | "running" | "unsettled";
  /** What the job waits for. */
  readonly why: string | null;
  readonly progress: number | null;
}

export interface VmFacts {
  /** The VM's current copy, see `currentCopy`. */
  readonly vm: VmObservation;
  readonly move?: VmJob<Pick<MoveRequest, "id" | "source" | "target"> & { readonly isAutomatic?: boolean }> | undefined;
  readonly diskMove?: VmJob<Pick<DiskMoveRequest, "id" | "disk" | "to">> | undefined;
  /** The open restart after the failure of the VM's host, which is proven off. */
  readonly restart?: (VmRestart & { readonly taskId: string }) | undefined;
  /** A task on several VMs that has not finished this VM. */
  readonly planned?: CurrentTask | undefined;
  /** A start or stop of the VM is under way. */
  readonly isSwitching?: boolean;
  readonly isHostOff?: boolean;
  /** The controller runs in this VM. */
  readonly isOwn?: boolean;
}

export function vmActivity(facts: VmFacts): VmActivity {
  const of = (action: VmAction): Refusal | null => vmRefusal(facts, action);
  return {
    host: facts.vm.host,
    task: taskOf(facts),
    actions: {
      start: of("start"),
      shutdown: of("shutdown"),
      reboot: of("reboot"),
      reset: of("reset"),
      suspend: of("suspend"),
      resume: of("resume"),
      "power-off": of("power-off"),
      autostart: of("autostart"),
      console: of("console"),
      migrate: of("migrate"),
    },
  };
}

/** Returns null if nothing that the controller knows prevents the action. The hosts may still refuse it. */
export function vmRefusal(facts: VmFacts, action: VmAction): Refusal | null {
  const { vm } = facts;
  if (vm.allows?.some((allowed) => allowed === action) === false) {
    const manager = vm.manager ?? "its manager";
    return inapplicable("host.managed", `Use ${manager} for this`, `${vm.name} is managed by ${manager}`);
  }
  if (action === "migrate") return whyNoMigration(facts);
  const ofState = whyNotInState(facts, action);
  const busy = action === "console" ? null : whyBusy(facts);
  // Running work is the first reason, because it may change the state.
  if (busy !== null) return ofState === null ? busy : { ...busy, kind: "inapplicable" };
  return ofState ?? whyNotOnHost(facts, action);
}

function taskOf({ vm, move, diskMove, restart, planned }: VmFacts): CurrentTask | null {
  if (restart !== undefined) {
    const { taskId: id, from, target, phase, why } = restart;
    const isStarting = phase === "starting" && target !== null;
    const text = `${isStarting ? `Restarting on ${target}` : "Waiting for a restart"} after the failure of ${from}`;
    const label = isStarting ? "Restarting" : "Restart pending";
    return { id, kind: "failover", label, text, isWaiting: !isStarting, why, progress: null };
  }
  // A queued migration waits for a running disk move.
  if (move !== undefined && (move.phase !== "queued" || diskMove === undefined)) {
    const { request, phase, why, progress } = move;
    const [label, doing] = moveTexts[phase];
    const text = `${doing} from ${request.source} to ${request.target}`;
    return { id: taskId("move", request.id), kind: "move", label, text, isWaiting: phase !== "running", why, progress };
  }
  if (diskMove === undefined) return planned ?? null;
  const { request, phase, why, progress } = diskMove;
  const isWaiting = phase === "queued";
  return {
    id: taskId("disk-move", request.id),
    kind: "disk-move",
    label: isWaiting ? "Disk move queued" : "Moving disk",
    text: `${isWaiting ? "Queued to move" : "Moving"} disk ${request.disk} to ${request.to} on ${vm.host}`,
    isWaiting,
    why,
    progress,
  };
}

const moveTexts = {
  queued: ["Migration queued", "Queued to migrate"],
  running: ["Migrating", "Migrating"],
  unsettled: ["Result unknown", "Checking the result of the migration"],
} as const;

const migrating = "A migration is already running or queued";

function whyNoMigration({ vm: { name }, move }: VmFacts): Refusal | null {
  if (move === undefined) return null;
  const { id, source, target, isAutomatic = false } = move.request;
  if (move.phase === "unsettled")
    return blocked(
      "move.unsettled",
      "The result of its last migration is unknown",
      `the result of migration ${id} of ${name} from ${source} to ${target} is unknown: ${move.why ?? "-"}`,
    );
  // A user's migration goes before a queued automatic one.
  if (move.phase === "queued" && isAutomatic) return null;
  return alreadyMigrating(name, move.request);
}

export const alreadyMigrating = (name: string, { id, target }: Pick<MoveRequest, "id" | "target">): Refusal =>
  blocked(
    "vm.busy",
    migrating,
    `${name} is already being migrated to ${target} (migration ${id})`,
    "Cancel that migration, or start this one afterwards with --queue (`queue` in the API).",
  );

function whyBusy({ vm: { name }, move, diskMove, isSwitching = false }: VmFacts): Refusal | null {
  if (move !== undefined) return blocked("vm.busy", migrating, `${name} is being migrated to ${move.request.target}`);
  if (diskMove !== undefined && diskMove.phase !== "queued") {
    const { id, disk, to } = diskMove.request;
    const hint = `Wait until this ends, or cancel it with: ${commandLine`trunkline migration cancel ${id}`}`;
    return blocked("vm.busy", "A disk is being moved", `${disk} of ${name} is being moved to ${to}`, hint);
  }
  return isSwitching ? blocked("vm.busy", "Being started or stopped", `${name} is being started or stopped`) : null;
}

function whyNotInState({ vm, move, isHostOff = false }: VmFacts, action: VmAction): Refusal | null {
  const { name, isLastSeen } = vm;
  if (action === "autostart") return null;
  if (vm.power === "shutoff" || (isLastSeen && isHostOff))
    return action === "start" ? null : inapplicable("vm.not-running", "Not running", `${name} is not running`);
  // The last known state of a VM on a silent host proves nothing.
  if (isLastSeen) return action === "resume" && vm.power !== "paused" ? alreadyActive(vm) : null;
  // The pause of a switch-over ends by itself.
  const power = move !== undefined && pauseKindOf(vm) === "in-transit" ? "running" : vm.power;
  if (action === "start") return holdsMemory(vm) ? alreadyActive(vm) : null;
  if (action === "resume") return power === "paused" ? null : { ...alreadyActive(vm), summary: "Not suspended" };
  if (power !== "paused" && power !== "crashed") return null;
  const state = power === "paused" ? pausedText(vm.reason) : "crashed";
  if (action === "suspend" && power === "paused")
    return needless("vm.not-running", "Already suspended", `${name} is ${state}`);
  if (action !== "shutdown" && action !== "reboot" && action !== "suspend") return null;
  return inapplicable("vm.paused", "The guest cannot react", `${name} is ${state}, and cannot react`);
}

function whyNotOnHost({ vm, restart, isHostOff = false, isOwn = false }: VmFacts, action: VmAction): Refusal | null {
  const { name, host } = vm;
  if (action === "start") {
    if (!vm.isLastSeen) return null;
    if (restart !== undefined) return restartPending(restart);
    return holdsMemory(vm) && !isHostOff ? mayBeRunning(name, [host]) : null;
  }
  if (vm.isLastSeen)
    return blocked("host.unreachable", `${host} is unreachable`, `${host}, the host of ${name}, does not answer`);
  if (action === "resume" && pauseKindOf(vm) === "in-transit") return pausedByMigration(name);
  if (action === "autostart" && !vm.persistent)
    return blocked("vm.transient", "Transient", `${name} has no stored definition, so no host can start it`);
  const stops = action === "shutdown" || action === "power-off" || action === "suspend";
  return stops && isOwn ? wouldStopController(vm) : null;
}

export function alreadyActive(vm: Pick<VmObservation, "name" | "host" | "power" | "reason">): Refusal {
  const { name, host, power, reason } = vm;
  const refusal = (state: string, hint?: string): Refusal =>
    inapplicable("vm.running", "Already running", `${name} ${state}`, hint);
  const resume = commandLine`trunkline vm resume ${name}`;
  if (reason === "sleeping")
    return refusal(`sleeps on ${host}, which has its memory`, `Wake the guest with: ${resume}`);
  if (power === "crashed")
    return refusal(
      `has crashed on ${host}, which keeps its memory`,
      `End it, and then start it again: ${commandLine`trunkline vm power-off ${name}`}`,
    );
  if (power !== "paused") return refusal(`already runs on ${host}`);
  const hint = pauseKindOf(vm) === "requested" ? `Continue with: ${resume}` : "See: trunkline alarm list";
  return refusal(`is ${pausedText(reason)} on ${host}, which has its memory`, hint);
}

export const mayBeRunning = (name: string, hosts: readonly string[]): Refusal =>
  blocked(
    "vm.in-doubt",
    "May be running on an unreachable host",
    `${name} may be running on a host that does not answer: ${hosts.join(", ")}`,
  );

export const pausedByMigration = (name: string): Refusal =>
  blocked(
    "vm.busy",
    "Paused by a migration",
    `${name} was paused by a migration, so it may have run on another host since then`,
  );

export function restartPending({ name, from, phase, why }: VmRestart): Refusal {
  const hint =
    phase === "given-up"
      ? `Remove the cause, and run: ${commandLine`trunkline failover retry ${name}`}`
      : "The VM starts by itself when this reason ends. Follow it with: trunkline failover status";
  const message = `${from} is off, and the restart of ${name} is ${phase === "lost" ? "waiting" : phase}`;
  return blocked("vm.no-place", "Failover restarts this VM", why === null ? message : `${message}: ${why}`, hint);
}

export const wouldStopController = ({ name, host }: Pick<VmObservation, "name" | "host">): Refusal =>
  blocked(
    "vm.runs-trunkline",
    "Trunkline runs in this VM, and would stop with it",
    `Trunkline runs in ${name} and would stop with it: its work and all failover would end, and it could not start the VM again`,
    `If you want this, run on ${host}: ${commandLine`virsh shutdown ${name}`}`,
  );
