import { isCriticalFinding } from "@trunkline/fabric";
import type { FabricIndex, Finding } from "@trunkline/fabric";
import { commandLine, isDrillVm, listText, noFindings, ratioText, calendar } from "@trunkline/model";
import type {
  Alarm,
  Evacuation,
  FailoverStatus,
  HostName,
  HostStandby,
  LastSeenVm,
  LoadSample,
  NetworkMatrix,
  RuleStatus,
  SecondDefinition,
  Snapshot,
  StatusVerdict,
  StoragePool,
  UnprotectedVm,
  UpdateRun,
  VmAudit,
  VmId,
  VmObservation,
  VmRestart,
  Moment,
  Timeline,
} from "@trunkline/model";
import type { DiskMoveSummary, MoveSummary } from "@trunkline/ports";
import { isOffByOrder, isProvenOff, unprotectedText } from "@trunkline/scheduler";
import type { CutOffHost } from "@trunkline/scheduler";

import { wayOutOfPause } from "../moves/paused-guests.ts";
import { hasCutOff } from "../moves/cut-off-vms.ts";
import type { UnmatchedNames } from "../plane/control-plane.ts";
import type { StoppedByDisk } from "../plane/storage-plane.ts";
import { repeatsCutOff } from "../managers/network-alarms.ts";
import { auditAlarms } from "./audit-alarms.ts";
import { haltedGuests } from "./halted-guests.ts";
import { matrixAlarms } from "./matrix-alarms.ts";
import { critical, warning } from "./untitled.ts";
import type { Untitled } from "./untitled.ts";
import type { Overload } from "../hosts/own-delay.ts";
import type { OtherController, UnmarkedHost } from "../hosts/host-marks.ts";

const limits = {
  /** Number of load samples for the average: five minutes. */
  alarmLoadSamples: 20,
  /** A pool that is full within this time needs attention, even if it has more free space than the threshold. */
  fullSoonMs: 7 * 86_400_000,
  /** Time that a VM may wait for its restart without an alarm. It exceeds the three minutes for a storage lock. */
  restartWaitMs: 300_000,
  /** Time after a restart in which the restart plan of the VM may still describe its old host. */
  newPlanMs: 60_000,
} as const;

export interface FinishedReport {
  readonly vm: VmId;
  readonly at: string;
  readonly report: NonNullable<MoveSummary["report"]>;
}

export interface AlarmSources {
  readonly timeline: Timeline;
  readonly snapshot: Snapshot;
  /** Newest first. */
  readonly moves: readonly FinishedReport[];
  /** Newest first. */
  readonly diskMoves: readonly DiskMoveSummary[];
  readonly evacuations: readonly Evacuation[];
  readonly standbys: readonly HostStandby[];
  readonly updates: UpdateRun | undefined;
  readonly restarts: readonly VmRestart[];
  readonly failover?: Pick<FailoverStatus, "automation" | "protection" | "reserve" | "verdict" | "unprotected"> &
    Partial<Pick<FailoverStatus, "hosts">>;
  readonly overload?: Overload | undefined;
  readonly otherController?: OtherController | undefined;
  readonly unmarkedHosts?: readonly UnmarkedHost[];
  readonly audit?: VmAudit;
  readonly lostAutostarts?: readonly LastSeenVm[];
  readonly secondDefinitions: readonly SecondDefinition[];
  readonly cutOff?: readonly CutOffHost[];
  readonly powerProblems: readonly { readonly host: HostName; readonly why: string }[];
  /** Load samples of each host, oldest first. Empty if no samples are recorded. */
  readonly loads: ReadonlyMap<HostName, readonly LoadSample[]>;
  readonly thresholds: LoadThresholds;
  readonly rules: readonly RuleStatus[];
  readonly unmatchedNames?: readonly UnmatchedNames[];
  readonly storage: { readonly pools: readonly StoragePool[]; readonly stopped: readonly StoppedByDisk[] };
  readonly findings: readonly Finding[];
  readonly network?: FabricIndex | undefined;
  readonly matrix?: NetworkMatrix | undefined;
  readonly storeProblem?: StoreProblem | undefined;
  readonly ofManagers?: readonly Alarm[];
  readonly gaps: readonly { readonly subject: string; readonly why: string }[];
}

export interface StoreProblem {
  readonly machine: string;
  readonly why: string;
  readonly since: string;
}

export interface LoadThresholds {
  readonly hostCpuRatio: number;
  readonly hostMemoryRatio: number;
  readonly storageRatio: number;
}

export function findAlarms(sources: AlarmSources): readonly Alarm[] {
  const { snapshot, evacuations, standbys, restarts, rules, findings, gaps } = sources;
  // Power controls are not read while failover is off, so a stored problem would never end.
  const powerProblems = sources.failover?.automation === "off" ? [] : sources.powerProblems;
  const now = { at: snapshot.takenAt, timeline: sources.timeline };
  const late = restarts.flatMap((restart) => notRestarted(restart, now));
  const silent = silentHosts(sources);
  const ofAudit = { ...now, restarts, notRestarted: new Set(late.map(({ vm }) => vm)) };
  const found: readonly Untitled[] = [
    ...auditAlarms(sources.audit ?? noFindings, ofAudit),
    ...failedStore(sources.storeProblem),
    ...secondController(sources),
    ...movedVms(sources),
    ...movedDisks(sources),
    ...haltedGuests(snapshot),
    ...sources.storage.stopped.map(stoppedByDisk),
    ...late,
    ...restartedWithoutHost(sources, silent),
    ...(sources.lostAutostarts ?? []).map(lostAutostart),
    ...sources.secondDefinitions.map((second) => definedTwice(second, snapshot)),
    ...silent,
    ...overloadedController(sources.overload),
    ...(sources.cutOff ?? []).map(cutOffHost),
    ...failedUpdates(sources.updates),
    ...pausedUpdates(sources.updates),
    ...standbys.flatMap(notWaking),
    ...powerProblems.map(({ host, why }) => ({
      ...warning("power-control", host),
      title: `the power control of ${host} needs attention`,
      why,
      since: null,
      host,
    })),
    ...weakFailover(sources),
    ...evacuations.flatMap(stuckEvacuation),
    ...busyHosts(sources),
    ...fillingPools(sources),
    ...quarantinedHosts(snapshot),
    ...findings
      .filter((one) => isCriticalFinding(one) && !repeatsCutOff(one, sources.ofManagers))
      .map((finding) => ({ ...networkFault(finding), ...objectsOf(sources.network, finding) })),
    ...rules.filter(({ state }) => state === "broken" || state === "suspended").map(brokenRule),
    ...(sources.unmatchedNames ?? []).map(unmatchedName),
    ...gaps.map(({ subject, why }) => ({
      ...warning("not-known", subject),
      title: `could not check ${subject}`,
      why,
      since: null,
    })),
  ];
  const names = new Map(snapshot.vms.map(({ id, name }) => [id, name]));
  const withVmName = (alarm: Alarm): Alarm => {
    const name = alarm.vm === undefined ? undefined : names.get(alarm.vm);
    return name === undefined ? alarm : { ...alarm, vms: [name] };
  };
  return [...[...found, ...matrixAlarms(sources.matrix, found)].map(named), ...(sources.ofManagers ?? [])]
    .filter(({ vm }) => !isDrillVm(vm))
    .map(withVmName)
    .toSorted((one, other) => rank(one) - rank(other));
}

/** Returns the only alarms of a controller that does not lead. */
export const storeAlarms = (trouble: StoreProblem | undefined): readonly Alarm[] => failedStore(trouble).map(named);

const named = ({ of, ...alarm }: Untitled): Alarm => ({ id: `${alarm.kind}:${of}`, ...alarm });

function failedStore(trouble: StoreProblem | undefined): readonly Untitled[] {
  if (trouble === undefined) return [];
  const { machine, why, since } = trouble;
  const title = `the controller on ${machine} cannot use its database, so migrations and failover are at risk`;
  return [{ ...critical("store-failed", machine), title, why, since }];
}

/** The mark of a controller that has just died raises no alarm, because it ends by itself. */
function secondController({ otherController: other, unmarkedHosts = [] }: AlarmSources): readonly Untitled[] {
  const unknown = unmarkedHosts.map(({ host, why }) => ({
    ...warning("not-known", `controllers of ${host}`),
    title: `could not check whether another controller manages ${host}`,
    why: `${why}. Start libvirt's driver for secrets (virtsecretd), and allow Trunkline's login to define secrets`,
    since: null,
    host,
  }));
  if (other?.isProven !== true) return unknown;
  const { machine, since } = other;
  const why = `this controller fences, restarts, balances, powers off and updates nothing. Stop one of the two controllers, or remove the shared hosts from one. This one takes over a minute after the one on ${machine} has stopped`;
  return [{ ...critical("other-controller", machine), title: other.why, why, since }, ...unknown];
}

/** Returns alarms about failover that would not work. Skips silent hosts, which have their own alarm. */
function weakFailover({
  failover,
  snapshot,
  restarts,
  audit,
  timeline,
  otherController,
}: AlarmSources): readonly Untitled[] {
  if (failover === undefined || failover.automation === "off") return [];
  const up = new Set(snapshot.hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : [])));
  const leases = (failover.protection ?? []).flatMap(({ host, leaseProblem: why }) => {
    const title = `the lease of ${host} needs attention`;
    return why === undefined || !up.has(host)
      ? []
      : [{ ...warning("host-lease", host), title, why, since: null, host }];
  });
  const ofVerdict = (alarm: Omit<Untitled, "why" | "since">, verdict: StatusVerdict | undefined): readonly Untitled[] =>
    verdict?.state === "bad" ? [{ ...alarm, why: verdict.summary, since: null }] : [];
  const capacity = { ...warning("failover-reserve", "memory"), title: "too little memory for a failover" };
  const protection = { ...warning("failover-unprotected", "cluster"), title: "failover does not protect all VMs" };
  const fresh = new Set(
    restarts.flatMap(({ vm, since }) => (timeline.msBetween(since, snapshot.takenAt) < limits.newPlanMs ? vm : [])),
  );
  const { unprotected = [] } = failover;
  const lasting = unprotected.filter(({ vm }) => !fresh.has(vm));
  const isSettling = unprotected.length > 0 && lasting.length === 0;
  const isRepeated = failover.verdict?.summary === unprotectedText(unprotected);
  const doubled = new Set(audit?.doubled.map(({ vm }) => vm));
  return [
    ...leases,
    ...withController(lasting.filter(({ failsWithController }) => failsWithController === true)),
    ...lasting
      .filter(({ vm, failsWithController }) => !doubled.has(vm) && failsWithController !== true)
      .map(({ vm, name, host, why }) => ({
        ...warning("vm-unprotected", vm),
        title: `${name} would not restart if ${host} fails`,
        why,
        since: null,
        vm,
        host,
      })),
    ...ofVerdict(capacity, failover.reserve?.verdict),
    // A manual failover is the operator's choice.
    ...(failover.automation === "automatic" && !isSettling && !isRepeated && otherController === undefined
      ? ofVerdict(protection, failover.verdict)
      : []),
  ];
}

function withController(vms: readonly UnprotectedVm[]): readonly Untitled[] {
  const [first] = vms;
  if (first === undefined) return [];
  const { host } = first;
  const why = `${first.why}. Add a second controller on another host: trunkline help several-controllers`;
  const title = `no VM would restart if ${host} fails`;
  return [
    { ...warning("vm-unprotected", "controller"), title, why, since: null, host, vms: vms.map(({ name }) => name) },
  ];
}

const vmsText = (count: number): string => (count === 1 ? "1 VM" : `${count} VMs`);

const rank = ({ severity }: Alarm): number => (severity === "critical" ? 0 : 1);

/** Only the newest migration of each VM counts. */
function movedVms({ snapshot, moves }: AlarmSources): readonly Untitled[] {
  const newest = new Map<VmId, FinishedReport>();
  const verified = new Map<VmId, FinishedReport>();
  for (const move of moves) {
    if (!newest.has(move.vm)) newest.set(move.vm, move);
    if (!verified.has(move.vm) && move.report.reached !== undefined) verified.set(move.vm, move);
  }
  // A later migration that was refused or failed has not reconnected the VM.
  const cutOff = [...verified.values()].filter(({ report }) => hasCutOff(report));
  const places = new Set(
    snapshot.vms.filter(({ power }) => power === "running").map(({ id, host }) => `${id} ${host}`),
  );
  return [...new Set([...newest.values(), ...cutOff])].flatMap(({ vm, at, report }): readonly Untitled[] => {
    const about = { since: at, vm, move: report.moveId, occurrence: report.moveId };
    const { source, target, outcome, failure } = report;
    if (hasCutOff(report) && places.has(`${vm} ${target}`)) {
      const title = `${report.vm} is unreachable in the network`;
      return [
        { ...critical("vm-cut-off", vm), title, why: `since its migration from ${source} to ${target}`, ...about },
      ];
    }
    const why = failure?.message ?? "the migration's record contains no reason";
    const isPaused = (copy: VmObservation): boolean =>
      copy.id === vm && copy.host === source && copy.power === "paused" && copy.reason === "migration";
    if (outcome === "unsettled" && !places.has(`${vm} ${target}`) && snapshot.vms.some(isPaused)) {
      const title = `${report.vm} is paused on ${source}, because the result of its migration is unknown`;
      return [{ ...critical("move-failed", vm), title, why: `${why}. ${wayOutOfPause(report)}`, ...about }];
    }
    if (outcome === "unsettled")
      return [
        {
          ...critical("move-failed", vm),
          title: `the result of the migration of ${report.vm} is unknown`,
          why,
          ...about,
        },
      ];
    if (outcome !== "failed") return [];
    return [
      { ...warning("move-failed", vm), title: `the migration of ${report.vm} to ${target} failed`, why, ...about },
    ];
  });
}

/** Only the newest disk move of each disk counts. */
function movedDisks({ snapshot, diskMoves }: AlarmSources): readonly Untitled[] {
  const newest = new Map<string, DiskMoveSummary>();
  for (const move of diskMoves) {
    const disk = `${move.request.vm} ${move.request.disk}`;
    if (!newest.has(disk)) newest.set(disk, move);
  }
  return [...newest].flatMap(([of, { request, state, changedAt }]): readonly Untitled[] => {
    const { id, vm, vmName, disk, to, host } = request;
    const about = { since: changedAt, vm, host, occurrence: id };
    const more = commandLine`trunkline migration show ${id}`;
    const isUp = snapshot.hosts.some(({ name, reach }) => name === host && reach.kind === "up");
    if (state.phase === "unsettled" && isUp) {
      const title = `it is unknown which image of its disk ${disk} ${vmName} must use`;
      return [{ ...critical("move-failed", of), title, why: `${state.why ?? "reason unknown"}; ${more}`, ...about }];
    }
    if (state.phase !== "failed") return [];
    const title = `the move of the disk ${disk} of ${vmName} to ${to} failed`;
    return [{ ...warning("move-failed", of), title, why: `${state.failure.message}; ${more}`, ...about }];
  });
}

function failedUpdates(run: UpdateRun | undefined): readonly Untitled[] {
  if (run?.state !== "stopped" && run?.state !== "paused") return [];
  return run.hosts.flatMap(({ host, phase, why, since }) => {
    if (phase !== "failed") return [];
    const title = `the update of ${host} failed, and the host accepts no VMs`;
    const next = `after a repair, continue with: ${commandLine`trunkline host update continue`}`;
    const about = { since, host, occurrence: since };
    return [{ ...warning("update-failed", host), title, why: `${why ?? "reason unknown"}; ${next}`, ...about }];
  });
}

/** A failed host has its own alarm. */
function pausedUpdates(run: UpdateRun | undefined): readonly Untitled[] {
  if (run?.state !== "paused" || run.hosts.some(({ phase }) => phase === "failed")) return [];
  const title = "the host updates wait for an operator";
  return [{ ...warning("update-paused", run.id), title, why: run.why ?? "reason unknown", since: null }];
}

function silentHosts({
  snapshot: { hosts, vms },
  standbys,
  updates,
  restarts,
  failover,
  audit = noFindings,
}: AlarmSources): readonly Untitled[] {
  const phases = new Map(standbys.map(({ host, phase }) => [host, phase]));
  return hosts.flatMap(({ name, reach }): readonly Untitled[] => {
    if (reach.kind !== "unreachable" || isOffByOrder(name, { standby: phases.get(name), updates })) return [];
    // The snapshot lacks the VMs of a host that failed before this controller started.
    const down = audit.down.filter(({ host, cause }) => host === name && cause === "silent");
    const ranThere = vms.filter(({ host, power }) => host === name && power === "running");
    const affected = new Map([
      ...ranThere.map((vm) => [vm.id, vm.name] as const),
      ...down.map((vm) => [vm.vm, vm.name] as const),
    ]);
    const failure = failover?.hosts?.find(({ host }) => host === name);
    const own = restarts.filter(({ from }) => from === name);
    if (own.length > 0) {
      // Restarts may be left from an earlier failure of the host, so they do not list all VMs that are down now.
      const isDown = (restart: VmRestart): boolean => down.some(({ vm }) => vm === restart.vm);
      const others = down.filter(({ vm }) => !own.some((restart) => restart.vm === vm));
      const names = [...own, ...others].map((one) => one.name);
      return [
        failedHost(
          name,
          reach,
          names,
          own.filter((one) => one.phase === "running" && !isDown(one)),
        ),
      ];
    }
    if (affected.size > 0 && (failure?.phase === "fencing" || isProvenOff(failure)))
      return [failedHost(name, reach, [...affected.values()], [])];
    const running = affected.size;
    const list = down.length === 0 ? "" : `; affected VMs: ${listText(down.map((vm) => vm.name))}`;
    const about = { why: `${reach.why}${list}`, since: reach.since, host: name };
    if (running === 0) return [{ ...warning("host-silent", name), title: `${name} does not answer`, ...about }];
    const hasStopped = vms.some(({ id, host, power }) => host === name && power === "shutoff" && affected.has(id));
    const title = `${name} does not answer; ${vmsText(running)} ran on the host at its last answer${hasStopped ? " or shortly before" : ""}`;
    return [{ ...critical("host-silent", name), title, ...about, vms: [...affected.values()] }];
  });
}

/** Keeps the ID of the silent host's alarm, so that receivers get one message for the whole failover. */
function failedHost(
  host: HostName,
  { since, why: cause }: { readonly since: string; readonly why: string },
  vms: readonly string[],
  running: readonly VmRestart[],
): Untitled {
  const about = { since, host, failedHost: host, vms };
  if (running.length === vms.length) {
    const title = `${host} has failed; ${vmsText(vms.length)} restarted on other hosts`;
    return { ...warning("host-silent", host), title, why: placesText(running), ...about };
  }
  const waiting = vms.filter((vm) => !running.some(({ name }) => name === vm));
  const title = `${host} has failed; ${running.length} of ${vmsText(vms.length)} restarted so far`;
  return {
    ...critical("host-silent", host),
    title,
    why: `${cause}; not yet restarted: ${listText(waiting)}`,
    ...about,
  };
}

const placesText = (restarts: readonly VmRestart[]): string =>
  [...Map.groupBy(restarts, ({ target }) => target)]
    .map(([target, own]) => `${listText(own.map(({ name }) => name))} on ${target}`)
    .join("; ");

function overloadedController(overload: Overload | undefined): readonly Untitled[] {
  if (overload === undefined) return [];
  const why = `it could not work for ${ratioText(overload.lostRatio)} of the last minute, so it notices failures later. Give its machine more CPU time`;
  return [
    { ...warning("controller-overloaded", "cpu"), title: "the controller is overloaded", why, since: overload.since },
  ];
}

function cutOffHost({ host, bridges, since, whyKept }: CutOffHost): Untitled {
  const why = `${bridges.join(", ")} has no link; ${whyKept === null ? "the VMs leave the host" : `the VMs stay, because ${whyKept}`}`;
  return { ...critical("host-cut-off", host), title: `the VMs on ${host} have no network`, why, since, host };
}

/** Uses the average load, so that short peaks raise no alarm. Every sample must have a value. */
function busyHosts({ loads, thresholds }: AlarmSources): readonly Untitled[] {
  const percent = (ratio: number): string => `${Math.round(ratio * 100)} %`;
  return [...loads].flatMap(([host, samples]) => {
    const last = samples.slice(-limits.alarmLoadSamples);
    const since = last[0]?.at ?? null;
    const alarm = (
      kind: "host-cpu" | "host-memory",
      what: string,
      most: number,
      valueOf: (sample: LoadSample) => number | null,
    ): readonly Untitled[] => {
      const values = last.flatMap((sample) => valueOf(sample) ?? []);
      const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
      if (values.length < limits.alarmLoadSamples || mean < most) return [];
      const why = `average of the last minutes: ${percent(mean)}; alarm threshold: ${percent(most)}`;
      return [
        { ...warning(kind, host), title: `${host} uses more than ${percent(most)} of its ${what}`, why, since, host },
      ];
    };
    return [
      ...alarm("host-cpu", "CPU", thresholds.hostCpuRatio, ({ cpuRatio }) => cpuRatio),
      ...alarm("host-memory", "memory", thresholds.hostMemoryRatio, ({ memoryRatio }) => memoryRatio),
    ];
  });
}

function stoppedByDisk({ vm, vmName, host, target, reason, storage = "the storage" }: StoppedByDisk): Untitled {
  const about = { since: null, vm, host };
  if (reason === "silent")
    return {
      ...critical("storage-silent", `${vm} ${target}`),
      title: `the storage of the disk ${target} of ${vmName} does not answer`,
      why: `${host} gets no answer from ${storage}, so the guest waits for its disk. Check the storage server, and the storage network of ${host}`,
      ...about,
    };
  if (reason === "locked")
    return {
      ...critical("disk-locked", `${vm} ${target}`),
      title: `the failed host of ${vmName} still has the lock of its disk ${target}`,
      why: "every write of the guest fails if its Ceph user lacks the capability mon 'profile rbd'. Add it with ceph auth caps, then restart the VM",
      ...about,
    };
  const resume = `then continue the VM on ${host}: ${commandLine`virsh resume ${vmName}`}`;
  return reason === "no-space"
    ? {
        ...critical("storage-full", `${vm} ${target}`),
        title: `${vmName} is paused, because the storage of its disk ${target} is full`,
        why: `free some space in the storage pool, ${resume}`,
        ...about,
      }
    : {
        ...critical("disk-failed", `${vm} ${target}`),
        title: `${vmName} is paused, because its disk ${target} reported an error`,
        why: `repair the storage, ${resume}`,
        ...about,
      };
}

function fillingPools({ snapshot, storage: { pools }, thresholds }: AlarmSources): readonly Untitled[] {
  const named = new Set<string>();
  return pools.flatMap(({ id, sharesSpaceWith, capacityBytes, freeBytes, fullAt }): readonly Untitled[] => {
    if (capacityBytes === null || freeBytes === null || named.has(id)) return [];
    for (const other of sharesSpaceWith) named.add(other);
    const ratio = 1 - freeBytes / Math.max(1, capacityBytes);
    const isSoon = fullAt !== null && calendar.msUntil(fullAt, snapshot.takenAt) <= limits.fullSoonMs;
    if (ratio < thresholds.storageRatio && !isSoon) return [];
    const why = [
      `${(freeBytes / 2 ** 30).toFixed(1)} GiB free`,
      ...(fullAt === null ? [] : [`full on ${fullAt.slice(0, "2026-01-01".length)} if it grows as in the last week`]),
      "show disk moves that help with: trunkline storage balance",
    ];
    const title = `the storage pool ${id} is ${Math.floor(ratio * 100)} % full`;
    return [{ ...warning("storage-filling", id), title, why: why.join("; "), since: null }];
  });
}

const quarantinedHosts = ({ hosts }: Snapshot): readonly Untitled[] =>
  hosts.flatMap(({ name, quarantine }) =>
    quarantine === undefined
      ? []
      : [
          {
            ...warning("host-quarantined", name),
            title: `${name} is in quarantine`,
            why: quarantine.reason,
            since: quarantine.since,
            host: name,
          },
        ],
  );

function notRestarted(restart: VmRestart, { at, timeline }: Moment): readonly Untitled[] {
  const { vm, name, from, phase, why, tries } = restart;
  // Each failed attempt begins a new phase.
  const since = tries[0]?.at ?? restart.since;
  const isOverdue = phase !== "running" && timeline.msBetween(since, at) >= limits.restartWaitMs;
  if (phase !== "held" && phase !== "given-up" && !isOverdue) return [];
  const isMissing = phase === "given-up" && tries.length === 0;
  const title = isMissing
    ? `${name} no longer runs on ${from}`
    : restart.afterCrash === true
      ? `${name} has not restarted since it crashed on ${from}`
      : `${name} has not restarted since ${from} ${restart.afterBoot === true ? "booted" : "failed"}`;
  const about = { since, vm, vms: [name], host: from };
  return [{ ...critical("vm-not-restarted", vm), title, why: why ?? "reason unknown", ...about }];
}

/** For a failed host that has left the inventory, or is off on purpose. A host that answers again needs no alarm. */
function restartedWithoutHost(
  { restarts, snapshot }: Pick<AlarmSources, "restarts" | "snapshot">,
  silent: readonly Untitled[],
): readonly Untitled[] {
  const up = snapshot.hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : []));
  const explained = new Set([...up, ...silent.map(({ host }) => host)]);
  const moved = restarts.filter(
    ({ phase, from, target }) => phase === "running" && target !== from && !explained.has(from),
  );
  return [...Map.groupBy(moved, ({ from }) => from)].map(([host, own]) => ({
    ...warning("vm-restarted", host),
    title: `${vmsText(own.length)} of the failed host ${host} restarted on other hosts`,
    why: placesText(own),
    since: own[0]?.since ?? null,
    failedHost: host,
    vms: own.map(({ name }) => name),
  }));
}

const lostAutostart = ({ id, name, host }: LastSeenVm): Untitled => ({
  ...warning("autostart-lost", id),
  title: `${name} no longer starts with ${host}, which has left the inventory`,
  why: `automatic failover had taken its autostart over. If ${host} still has the only copy of the VM, run there: ${commandLine`virsh autostart ${name}`}. End this alarm with: ${commandLine`trunkline failover cancel ${name}`}`,
  since: null,
});

function definedTwice(
  { vm, name, host, place, isAutostarted, hasSavedMemory = false, otherDisks, since }: SecondDefinition,
  { vms }: Snapshot,
): Untitled {
  const isTransient = vms.some((copy) => copy.id === vm && copy.host === place && !copy.persistent);
  const disks =
    otherDisks.length === 0
      ? []
      : [`these disks may differ from the disks of ${name} on ${place}: ${otherDisks.join(", ")}`];
  const next = isAutostarted
    ? `${host} would start ${name} at boot, so that the VM would run twice. Prevent this on ${host}: ${commandLine`virsh autostart --disable ${name}`}`
    : hasSavedMemory
      ? `${host} has saved memory of ${name}. A start there, also by libvirt-guests at boot, would resume it on disks that have changed since. Do not start the VM there before that memory is discarded`
      : isTransient
        ? `${host} has the only stored definition, as after a migration without --persistent. Keep it until you have defined the VM on ${place}`
        : `compare the definitions before you remove one: ${commandLine`virsh dumpxml --inactive ${name}`}`;
  return {
    ...(isAutostarted || hasSavedMemory ? critical : warning)("vm-defined-twice", `${vm} ${host}`),
    title: `${name} belongs to ${place}, but ${host} also has a definition of the VM`,
    why: [...disks, next].join("; "),
    since,
    host,
    vm,
  };
}

function notWaking({ host, phase, why, since }: HostStandby): readonly Untitled[] {
  if (phase !== "lost" && (phase !== "checking" || why === null)) return [];
  const title =
    phase === "lost"
      ? `${host} does not answer after its wake-up`
      : `${host} accepts no VMs, because its network check fails after its wake-up`;
  return [{ ...warning("host-not-waking", host), title, why: why ?? "reason unknown", since, host }];
}

function stuckEvacuation({ host, state, vms, requestedAt }: Evacuation): readonly Untitled[] {
  if (state !== "stuck") return [];
  const left = vms.filter((vm) => vm.state === "stuck");
  const why = left.map((vm) => `${vm.name}: ${vm.why ?? "reason unknown"}`).join("; ");
  const title = `${vmsText(left.length)} cannot leave ${host} for its maintenance`;
  return [{ ...warning("evacuation-stuck", host), title, why, since: requestedAt, host }];
}

const networkFault = ({ rule, subjects, message, advice, fix }: Finding): Untitled => ({
  ...critical("network-fault", `${rule} ${subjects.join(" ")}`),
  title: message,
  why:
    advice ??
    (fix === undefined ? `reported by the check ${rule}` : "show a fix with: trunkline network fix --dry-run"),
  since: null,
  ...(fix === undefined ? {} : { hasFix: true }),
});

/** A finding names devices, ports, links and segments. It concerns the VMs that are in such a segment on such a host. */
function objectsOf(index: FabricIndex | undefined, { subjects }: Finding): Pick<Alarm, "vms" | "devices"> {
  if (index === undefined) return {};
  const names = subjects.flatMap((subject) => {
    const link = index.link(subject);
    return link === undefined ? subject.split("/", 1) : [link.a.device, link.b.device];
  });
  const devices = [...new Set(names)].filter((name) => index.device(name) !== undefined);
  const vms = [
    ...subjects.flatMap((name) => index.endpoint(name) ?? []),
    ...devices
      .flatMap((name) => index.endpointsAt(name))
      .filter(({ nics }) => nics.some(({ segment }) => subjects.includes(segment))),
  ];
  return { devices, vms: [...new Set(vms.filter(({ kind }) => kind === "vm").map(({ name }) => name))] };
}

const brokenRule = ({ rule, state, why }: RuleStatus): Untitled => ({
  ...warning("rule-broken", rule.name),
  title: `rule ${rule.name} is ${state}`,
  why: why.join("; "),
  since: null,
  vms: rule.vms.map(({ name }) => name),
});

/** The ID changes with the names, so that an acknowledgement does not hide a further one. */
const unmatchedName = ({ place: { kind, name }, names, problem, fix }: UnmatchedNames): Untitled => ({
  ...warning("name-unmatched", `${kind} ${name} ${listText(names)}`),
  title: `${problem} in the ${kind} ${name}`,
  why: `such an entry has no effect, as after a rename or a removal; ${fix}`,
  since: null,
});
