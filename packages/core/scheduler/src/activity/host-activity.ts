/** Decides what a host is doing, and which actions it allows. Lists, pages and the requests all use the result. Pure. */
import {
  commandLine,
  countText,
  taskId,
  updatePhaseTexts,
  updateProgressOf,
  isRunOpen,
  isRunUnderWay,
} from "@trunkline/model";
import type {
  CurrentTask,
  Evacuation,
  HostActivity,
  HostHold,
  HostObservation,
  Refusal,
  TaskRecord,
  UpdateRun,
  UpdatedHost,
  StandbyPhase,
} from "@trunkline/model";
import { blocked, inapplicable, needless } from "./refusal.ts";

export interface HostFacts {
  readonly host: HostObservation;
  readonly evacuation?: Evacuation | undefined;
  /** The open or newest update run. */
  readonly run?: UpdateRun | undefined;
  /** Open tasks whose object is this host. */
  readonly tasks: readonly TaskRecord[];
  /** The current tasks of the VMs that leave the host, arrive there, or move a disk there. */
  readonly vmTasks: readonly CurrentTask[];
  /** Names of the VMs whose memory is on the host. */
  readonly activeVms: readonly string[];
  readonly canSleepAndWake: boolean;
}

export function hostActivity(facts: HostFacts): HostActivity {
  const state = stateOf(facts);
  const task = taskOf(facts);
  const danger = whyNotPowerOff(facts, state, task);
  return {
    state,
    task,
    powerOff: { isSafe: danger === null, advice: danger ?? "You can service it or power it off." },
    actions: {
      "enter-maintenance": whyNotEnter(facts),
      "exit-maintenance": whyNotExit(facts),
      standby: whyNoStandby(facts),
      wake: whyNotWake(facts, state),
    },
  };
}

const isHeldBy = ({ holds = [] }: HostObservation, owner: HostHold["by"]): boolean =>
  holds.some(({ by, kind }) => by === owner && kind === "maintenance");

/** Returns the part of the host in the run, unless its update is over. */
function updateOf({ host, run }: HostFacts): UpdatedHost | undefined {
  const updated = run?.hosts.find((one) => one.host === host.name);
  if (run === undefined || updated === undefined || updated.phase === "done") return undefined;
  if (updated.phase === "failed") return isHeldBy(host, "update") ? updated : undefined;
  return isRunOpen(run) ? updated : undefined;
}

const standbyStates = {
  emptying: "entering-standby",
  "turning-off": "entering-standby",
  asleep: "standby",
  waking: "waking",
  checking: "waking",
  lost: "not-woken",
} as const;

function stateOf(facts: HostFacts): HostActivity["state"] {
  const { host, evacuation } = facts;
  const { reach, standby, maintenance } = host;
  const update = updateOf(facts)?.phase ?? "waiting";
  if (host.manager?.silentSince !== undefined) return "old-data";
  if (update === "failed") return "update-failed";
  if (update === "rebooting") return "updating";
  // A host that is being emptied runs VMs, and must answer.
  const mustAnswer = standby === undefined || standby.phase === "awake" || standby.phase === "emptying";
  if (mustAnswer && reach.kind !== "up") return reach.kind === "unreachable" ? "unreachable" : "connecting";
  if (standby !== undefined && standby.phase !== "awake") return standbyStates[standby.phase];
  if (update !== "waiting" || isHeldBy(host, "update")) return "updating";
  if (maintenance === "entering") return evacuation?.state === "stuck" ? "evacuation-blocked" : "evacuating";
  if (maintenance === "in") return "maintenance";
  return host.quarantine === undefined ? "connected" : "quarantined";
}

/** A parent comes before its children: an update contains a standby, and both contain an evacuation. */
const kindOrder: readonly TaskRecord["kind"][] = ["failover", "update", "standby", "evacuation"];

function taskOf(facts: HostFacts): CurrentTask | null {
  const rank = ({ kind, isWaiting }: CurrentTask): number =>
    (isWaiting ? 2 * kindOrder.length : 0) + (kindOrder.includes(kind) ? kindOrder.indexOf(kind) : kindOrder.length);
  const own = facts.tasks.map(({ id, kind, title, result, progress }): CurrentTask => {
    const why = result === "" ? null : result;
    return { id, kind, label: title, text: title, isWaiting: false, why, progress };
  });
  const all = [...own, ...updateTaskOf(facts), ...facts.vmTasks];
  return all.toSorted((one, other) => rank(one) - rank(other))[0] ?? null;
}

function updateTaskOf(facts: HostFacts): readonly CurrentTask[] {
  const { run } = facts;
  const updated = updateOf(facts);
  if (run === undefined || updated === undefined) return [];
  const isWaiting = updated.phase === "waiting";
  // A stopped run begins no further host.
  if (isWaiting && run.stoppedBy !== null) return [];
  const label = run.options.install === false ? "Reboot" : "Update";
  const stop = run.stoppedBy === null || !isRunOpen(run) ? null : `${run.stoppedBy} has stopped the run`;
  const reasons = [updated.why, run.state === "paused" ? "the run is paused" : stop].filter((why) => why !== null);
  return [
    {
      id: taskId("update", run.id),
      kind: "update",
      label,
      text: `${label} of ${updated.host}: ${updatePhaseTexts[updated.phase]}`,
      isWaiting,
      why: reasons.length === 0 ? null : reasons.join("; "),
      progress: isWaiting ? null : updateProgressOf(updated),
    },
  ];
}

const stateDangers: Partial<Record<HostActivity["state"], string>> = {
  updating: "It is being updated. Do not power it off.",
  "update-failed": "Its update has failed. Read the reason before you reboot it or power it off.",
  "entering-standby": "Trunkline is putting it into standby. Do not power it off.",
  standby: "It is in standby, and Trunkline may wake it at any time. Wake it and enter maintenance mode first.",
  waking: "Trunkline is waking it. Do not power it off.",
  "not-woken": "It has not answered since its wake-up, so its state is unknown.",
  unreachable: "It does not answer, so its VMs are unknown.",
  "old-data": "There is no current data of it, so its VMs are unknown.",
  connecting: "It has not answered yet, so its VMs are unknown.",
  evacuating: "Its VMs are still leaving. Do not power it off.",
  "evacuation-blocked": "Some VMs cannot leave. Do not power it off.",
};

const namedVms = 5;

function whyNotPowerOff(facts: HostFacts, state: HostActivity["state"], task: CurrentTask | null): string | null {
  const { host, activeVms } = facts;
  const ofState = stateDangers[state];
  if (ofState !== undefined) return ofState;
  if (host.manager !== undefined)
    return "Its manager may start guests here. Check the host in its manager before you service it.";
  if (task !== null) return "A task still needs it. Do not power it off.";
  if (state !== "maintenance") return "VMs may arrive here. Enter maintenance mode before you service the host.";
  if (activeVms.length > 0) {
    const names = activeVms.slice(0, namedVms).join(", ");
    return `It has ${countText(activeVms.length, "active VM")} (${names}). Migrate or shut down each VM before you power it off.`;
  }
  if (isHeldBy(host, "operator")) return null;
  return "VMs may return when its network works again. Enter maintenance mode before you service the host.";
}

function whyNotEnter({ host, evacuation, activeVms }: HostFacts): Refusal | null {
  const { name, manager } = host;
  if (manager?.allows.length === 0)
    return inapplicable(
      "manager.read-only",
      "Read only",
      `Trunkline only reads ${manager.name}, the manager of ${name}`,
    );
  const hasWorkLeft = evacuation?.state === "stuck" || (evacuation?.state === "done" && activeVms.length > 0);
  if (!isHeldBy(host, "operator") || hasWorkLeft) return null;
  return needless("host.in-maintenance", "Already in maintenance mode", `${name} is already in maintenance mode`);
}

function whyNotExit(facts: HostFacts): Refusal | null {
  const { host, run } = facts;
  const { name, standby } = host;
  const phase = standby?.phase ?? "awake";
  if (phase !== "awake") return notAwake(name, phase);
  if (isHeldBy(host, "update"))
    return updateOf(facts)?.phase === "failed" || run === undefined ? null : beingUpdated(name, run);
  if (isHeldBy(host, "operator")) return null;
  return needless("host.in-maintenance", "No user has started maintenance", `no user has put ${name} into maintenance`);
}

export const notAwake = (host: string, phase: StandbyPhase): Refusal =>
  blocked(
    "host.not-awake",
    "Wake the host first",
    `${host} is ${phase === "asleep" ? "in standby" : phase}. Wake it first`,
  );

export const beingUpdated = (host: string, { id }: Pick<UpdateRun, "id">): Refusal =>
  blocked(
    "update.refused",
    "The host is being updated",
    `${host} is being updated`,
    `Stop the update first: ${commandLine`trunkline host update stop ${id}`}`,
  );

function whyNoStandby({ host, run, canSleepAndWake }: HostFacts): Refusal | null {
  const { name, standby, manager, reach } = host;
  if (manager !== undefined) return managedBy(host, manager.name);
  if (standby !== undefined && standby.phase !== "awake")
    return inapplicable("host.not-awake", "Not awake", `${name} is ${standby.phase}`);
  if (!canSleepAndWake)
    return blocked("power.no-way", "No power control", `no power control can turn ${name} off and wake it`);
  if (run !== undefined && isRunUnderWay(run))
    return blocked("power.needed", "Hosts are being updated", `${name} must stay on: hosts are being updated`);
  return reach.kind === "up" ? null : blocked("host.unreachable", "Unreachable", `${name} does not answer`);
}

function whyNotWake({ host }: HostFacts, state: HostActivity["state"]): Refusal | null {
  const { name, manager, reach, standby } = host;
  if (manager !== undefined) return managedBy(host, manager.name);
  if (state === "waking") return needless("host.waking", "Already waking up", `${name} is already waking up`);
  // A silent host may be off for another reason than standby.
  const mayBeOff = reach.kind === "unreachable" && state !== "updating";
  if (mayBeOff || (standby?.phase ?? "awake") !== "awake") return null;
  return needless("host.not-awake", "Already on", `${name} is already on`);
}

const managedBy = ({ name }: HostObservation, manager: string): Refusal =>
  inapplicable("host.managed", `Use ${manager} for this`, `${name} is managed by ${manager}`);
