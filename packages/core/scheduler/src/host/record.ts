import { commandLine, holdKinds, holdOwners } from "@trunkline/model";
import type {
  HostFailure,
  HostHold,
  HostName,
  HostObservation,
  HostRecord,
  HostStandby,
  NetworkLoss,
  Quarantine,
  StandbyPhase,
  Moment,
} from "@trunkline/model";

export type HostState = Required<Pick<HostObservation, "maintenance" | "holds">> &
  Pick<HostObservation, "quarantine" | "standby">;

export const openHost: HostState = { maintenance: "no", holds: [] };

/** Replaces the owner's earlier hold of the same kind. */
export function withHold(record: HostRecord, hold: HostHold): HostRecord {
  const others = record.holds.filter(({ by, kind }) => by !== hold.by || kind !== hold.kind);
  return { ...record, holds: [...others, hold].toSorted((one, other) => rankOf(one) - rankOf(other)) };
}

/** Removes the owner's hold. The evacuation ends with the last maintenance hold. */
export function withoutHold(record: HostRecord, by: HostHold["by"], kind: HostHold["kind"]): HostRecord {
  const holds = record.holds.filter((hold) => hold.by !== by || hold.kind !== kind);
  if (holds.length === record.holds.length) return record;
  const isEmptied = holds.some((hold) => hold.kind === "maintenance");
  return { ...record, holds, evacuation: isEmptied ? record.evacuation : undefined };
}

export function hostStateOf({ host, holds, evacuation, standby }: HostRecord, { at, timeline }: Moment): HostState {
  const current = holds.filter(({ until }) => until === null || timeline.msUntil(until, at) > 0);
  return {
    maintenance: evacuation === undefined ? "no" : evacuation.state === "done" ? "in" : "entering",
    quarantine: quarantineIn(host, current),
    holds: current,
    ...(standby !== undefined &&
      standby.phase !== "awake" && {
        standby: { phase: standby.phase, canWake: canWake(standby), size: standby.size },
      }),
  };
}

/** A host that is late, or has failed its network test, has a reason in `why`. VMs then do not wait for it. */
const canWake = ({ phase, why, automation, staysInMaintenance, lastExit }: HostStandby): boolean =>
  phase !== "lost" && why === null && automation !== "off" && !staysInMaintenance && lastExit?.outcome !== "failed";

export function quarantineIn(host: HostName, holds: readonly HostHold[]): Quarantine | undefined {
  const hold = holds.find(({ kind }) => kind === "quarantine");
  return hold && { host, since: hold.since, by: hold.actor, reason: hold.why, until: hold.until };
}

export const maintenanceHold = (host: HostName, actor: string, since: string): HostHold => ({
  by: "operator",
  kind: "maintenance",
  actor,
  why: `requested by ${actor}`,
  fix: commandLine`trunkline host maintenance exit ${host}`,
  since,
  until: null,
});

export const updateHold = (actor: string, since: string): HostHold => ({
  by: "update",
  kind: "maintenance",
  actor,
  why: "its software is being updated",
  fix: "wait: Trunkline ends this after the update; see trunkline host update show",
  since,
  until: null,
});

/** Name of the network check in evacuations. */
export const networkActor = "trunkline";

export const networkHold = ({ bridges, since }: NetworkLoss): HostHold => ({
  by: "network",
  kind: "maintenance",
  actor: networkActor,
  why: `its VMs have no network, because ${bridges.join(", ")} has no link`,
  fix: "repair the cable or the switch port; Trunkline ends this after the link has been up for 5 minutes",
  since,
  until: null,
});

export const quarantineHold = (by: "operator" | "quarantine", quarantine: Quarantine): HostHold => ({
  by,
  kind: "quarantine",
  actor: quarantine.by,
  why: quarantine.reason,
  fix: commandLine`trunkline host quarantine exit ${quarantine.host}`,
  since: quarantine.since,
  until: quarantine.until,
});

export function powerHold({ host, phase, since, asked, why }: HostStandby): HostHold | undefined {
  if (phase === "awake") return undefined;
  return {
    by: "power",
    kind: "maintenance",
    actor: asked?.by ?? powerActor,
    why: `${phaseTexts[phase]}${why === null ? "" : `: ${why}`}`,
    fix:
      phase === "waking" || phase === "checking"
        ? "wait: Trunkline ends this when the host is awake and its network works as before"
        : commandLine`trunkline host wake ${host}`,
    since,
    until: null,
  };
}

/** Name of power management in evacuations and requests that no user has made. */
export const powerActor = "dpm";

const phaseTexts: Readonly<Record<Exclude<StandbyPhase, "awake">, string>> = {
  emptying: "it is being emptied for standby",
  "turning-off": "it is being turned off for standby",
  asleep: "it is in standby",
  waking: "it is waking from standby",
  checking: "its network is being checked after standby",
  lost: "it did not wake from standby",
};

export function failoverHold({ phase, since }: HostFailure): HostHold | undefined {
  const text = phase === "fencing" || phase === "returning" ? failureTexts[phase] : undefined;
  return text && { by: "failover", kind: "quarantine", actor: "trunkline", ...text, since, until: null };
}

const failureTexts = {
  fencing: {
    why: "Trunkline is turning it off, because it did not answer",
    fix: "wait: Trunkline ends this when the host is off, or answers again",
  },
  returning: {
    why: "it was down, and still has old copies of VMs that were restarted on other hosts",
    fix: "wait: Trunkline removes these copies and then ends this",
  },
} as const;

const rankOf = ({ kind, by }: HostHold): number => holdKinds.indexOf(kind) * holdOwners.length + holdOwners.indexOf(by);
