/**
 * State machine for restarting a VM of a failed host. Each call takes the stored record and the current status, and
 * returns the next record and whether to start the VM. Pure.
 *
 * DUTIES OF THE CALLER
 * 1. Store the returned record before starting the VM. After a crash, the next process asks the target for the result.
 * 2. Collect a new status for each step. Repeat the start request until the target reports a result.
 *
 * INVARIANTS
 * - A VM starts only while the failed host is proven off or reports that it does not run the VM, and while no other
 *   host runs it.
 * - No start begins while failover is off. A start that has begun is completed.
 * - A VM that is starting up does not run yet, but prevents other starts.
 * - Another target is tried only after the previous target has reported that it does not run the VM, or is proven off.
 */
import { commandLine, powerTimeoutMs, timestampAfter } from "@trunkline/model";
import type { FailoverAutomation, HostName, RestartPhase, RestartTry, VmRestart, Moment } from "@trunkline/model";
import { limits } from "../limits.ts";

export interface RestartStatus extends Moment {
  readonly automation: FailoverAutomation;
  /** Why this controller may start nothing. Absent or null: it may. */
  readonly whyPassive?: string | null;
  /**
   * State of the failed host. `off`: proven. `answers`: it answers and does not run the VM. `removed`: it is not in the
   * inventory, so its state cannot be checked.
   */
  readonly home: "off" | "answers" | "removed" | "unknown";
  /** The failed host has booted, and reports that the VM was shut down or destroyed since. */
  readonly wasStoppedAtHome?: boolean;
  /** A host that reports the VM as running or paused. */
  readonly runsOn: HostName | null;
  /** A host that reports the VM as starting up. */
  readonly startsOn: HostName | null;
  /** A silent host that may run the VM. */
  readonly mayRunOn: HostName | null;
  /** Hosts with a paused copy from a failed migration. Such a copy is older than the VM's disk. */
  readonly leftOn: readonly HostName[];
  readonly isMoving: boolean;
  /** Problem that a person must solve before a start on another host; null: none. */
  readonly obstacle: string | null;
  /** Problem that prevents the start although the VM's own host answers. */
  readonly homeObstacle?: string | null | undefined;
  /** Hosts that may report the VM as saved or destroyed without another start. */
  readonly endedOn: readonly HostName[];
  /** State of the VM on the target. `ended`: saved or destroyed. `off`: the target itself is proven off. */
  readonly onTarget: "runs" | "starting" | "stopped" | "ended" | "silent" | "off";
  /** Time between the first and the last report of the target that the VM is starting up, for the latest request. */
  readonly startingForMs: number;
  /**
   * Result of the start request. `unknown`: the answer was lost, another process sent the request, or it was not sent.
   */
  readonly outcome: "under-way" | "unknown" | Pick<RestartTry, "why" | "isLocked">;
  readonly startsAfter: readonly string[];
  /** Why the VM does not start on another host yet, although its host is off. Absent or null: no reason. */
  readonly awaitsHome?: string | null;
  readonly place: HostName | null;
  readonly placeWhy: string;
}

export interface RestartStep {
  readonly restart: VmRestart;
  readonly starts: boolean;
  /** The caller must end the start on the target, and take the next step only afterwards. */
  readonly endsStart?: true;
}

export const beginRestart = (vm: Pick<VmRestart, "vm" | "name" | "memoryMiB" | "from">, at: string): VmRestart => ({
  vm: vm.vm,
  name: vm.name,
  memoryMiB: vm.memoryMiB,
  from: vm.from,
  phase: "lost",
  since: at,
  target: null,
  oldCopies: [vm.from],
  tries: [],
  notBefore: null,
  why: null,
});

export function nextRestartStep(restart: VmRestart, status: RestartStatus): RestartStep {
  switch (restart.phase) {
    case "lost":
    case "held":
    case "given-up":
      return whileLost(restart, status);
    case "starting":
      return whileStarting(restart, status);
    case "running":
      return rest(restart);
  }
}

/**
 * Allows new attempts on every host at once, after a person has solved the problem. A held VM needs this only to
 * override autostart.
 */
export function retriedRestart(restart: VmRestart, at: string, despiteAutostart: boolean): VmRestart {
  const { phase } = restart;
  if (phase !== "lost" && phase !== "given-up" && !(phase === "held" && despiteAutostart)) return restart;
  const again = { ...inPhase(restart, "lost", at, null), tries: [], notBefore: null, isRetried: true };
  return despiteAutostart ? { ...again, despiteAutostart } : again;
}

const recordedTries = 64;

export const { startsAtOnce } = limits;

export const isWaiting = ({ phase }: VmRestart): boolean => phase === "lost" || phase === "starting";

export const spentHosts = ({ tries }: VmRestart): readonly HostName[] => {
  const failures = tries.filter(({ isLocked }) => !isLocked);
  return [...new Set(failures.map(({ host }) => host))].filter((host) => {
    const own = failures.filter((failure) => failure.host === host);
    return own.length >= limits.startsPerHost || own.some(({ isSlow }) => isSlow === true);
  });
};

function whileLost(restart: VmRestart, status: RestartStatus): RestartStep {
  const { at, runsOn, home, place } = status;
  if (runsOn !== null) return rest(running(restart, runsOn, status));
  if (restart.phase === "given-up") return rest(restart);
  if (status.automation === "off") return rest(inPhase(restart, "held", at, failoverOffText(restart)));
  if (status.startsOn !== null) return rest(lost(restart, at, `it is starting up on ${status.startsOn}`));
  if (status.mayRunOn !== null)
    return rest(lost(restart, at, `it may run on ${status.mayRunOn}, which does not answer`));
  if (status.isMoving) return rest(lost(restart, at, "the result of its last migration is not known yet"));
  if (status.wasStoppedAtHome === true && restart.isRetried !== true && restart.tries.length === 0)
    return rest(inPhase(restart, "given-up", at, `somebody has started and stopped it since ${restart.from} booted`));
  const obstacle = home === "answers" ? (status.homeObstacle ?? null) : status.obstacle;
  if (obstacle !== null) return rest(inPhase(restart, "held", at, obstacle));
  if (!cannotRun(home)) return rest(lost(restart, at, unprovenText(restart, home)));
  if (home === "off" && typeof status.awaitsHome === "string") return rest(lost(restart, at, status.awaitsHome));
  if (restart.afterCrash === true && home === "answers" && restart.tries.length >= limits.startsAfterCrash)
    return rest(givenUp(restart, at));
  if (isPausing(restart, status)) return rest(restart);
  if (spentHosts(restart).length >= limits.startHosts) return rest(givenUp(restart, at));
  if (status.startsAfter.length > 0) return rest(lost(restart, at, `it starts after ${status.startsAfter.join(", ")}`));
  if (place === null) return rest(lost(restart, at, status.placeWhy));
  if (typeof status.whyPassive === "string") return rest(lost(restart, at, status.whyPassive));
  const starting = { ...inPhase(restart, "starting", at, status.placeWhy), target: place, notBefore: null };
  // After a crash, the VM's own host has an old definition only once the VM starts elsewhere.
  const oldCopies = place === restart.from ? restart.oldCopies : withHost(restart.oldCopies, restart.from);
  return { restart: { ...starting, oldCopies, isStopNew: !status.endedOn.includes(place) }, starts: true };
}

function whileStarting(restart: VmRestart, status: RestartStatus): RestartStep {
  const { at, runsOn, onTarget, outcome, startingForMs } = status;
  const { target } = restart;
  if (target !== null && runsOn === target) return rest(running(restart, target, status));
  if (target === null || onTarget === "off") return rest(targetFailed(restart, at));
  const isLate = startingForMs >= powerTimeoutMs(restart.memoryMiB);
  const isSlow = startingForMs >= limits.slowStartMs;
  if (onTarget === "starting") {
    const waiting = isSlow ? { ...restart, why: `it is still starting up on ${target}` } : restart;
    return isLate && !status.isMoving ? { ...rest({ ...waiting, isStopNew: false }), endsStart: true } : rest(waiting);
  }
  if (outcome === "under-way") return rest(restart);
  if (onTarget === "silent")
    return rest({ ...restart, why: `${target} received the request to start it, but does not answer` });
  if (runsOn !== null)
    return rest(running({ ...restart, oldCopies: withHost(restart.oldCopies, target) }, runsOn, status));
  // The VM started, and a user saved or destroyed it before a controller saw it run. Do not start it again.
  if (onTarget === "ended" && restart.isStopNew === true) return rest(running(restart, target, status));
  if (typeof status.whyPassive === "string") return rest(restart);
  // libvirt may still be starting the VM. Repeating the request there is safe: libvirt refuses it if the VM runs.
  if (outcome === "unknown" && !isSlow) return { restart, starts: cannotRun(status.home) && status.startsOn === null };
  const hung = `the start did not finish within ${Math.round(startingForMs / 1_000)} s; check that the host reaches the VM's storage`;
  const failure = outcome === "unknown" || isLate ? { why: hung, isLocked: false } : outcome;
  // A host that is back tries without end, because its storage may return later. The first attempt dates the problem.
  const earlier = restart.tries.length < recordedTries ? restart.tries : restart.tries.toSpliced(1, 1);
  const tries = [...earlier, { host: target, at, ...failure, ...(isSlow ? { isSlow } : {}) }];
  const tried = { ...restart, tries, oldCopies: withHost(restart.oldCopies, target), target: null };
  const notBefore = timestampAfter(at, pauseMs(tried));
  if (isLockedTooLong(tried, status)) return rest(givenUp(tried, at));
  return rest({ ...lost(tried, at, failure.why), notBefore });
}

/** The target failed as well, so it becomes the failed host that may have run the VM. */
function targetFailed(restart: VmRestart, at: string): VmRestart {
  const from = restart.target ?? restart.from;
  // Drop the override of autostart, because a person has confirmed it only for the previous host.
  const { despiteAutostart: _ofFormerHost, ...rest } = restart;
  return {
    ...lost(rest, at, `${from} failed as well`),
    from,
    target: null,
    oldCopies: withHost(restart.oldCopies, from),
  };
}

const running = (restart: VmRestart, host: HostName, { at, leftOn }: RestartStatus): VmRestart => ({
  ...inPhase(restart, "running", at, null),
  ...(restart.phase === "starting" && restart.target === host ? {} : { wasFoundRunning: true }),
  target: host,
  notBefore: null,
  oldCopies: [...new Set([...restart.oldCopies, ...leftOn])].filter((other) => other !== host),
});

function givenUp(restart: VmRestart, at: string): VmRestart {
  const last = restart.tries.at(-1);
  return inPhase(restart, "given-up", at, last === undefined ? restart.why : `${last.host}: ${last.why}`);
}

const cannotRun = (home: RestartStatus["home"]): boolean => home === "off" || home === "answers";

const failoverOffText = ({ name }: VmRestart): string =>
  `failover is off. Turn it on, or cancel the restart with: ${commandLine`trunkline failover cancel ${name}`}`;

const unprovenText = ({ from }: VmRestart, home: RestartStatus["home"]): string =>
  home === "removed"
    ? `${from} is not in the inventory, so its power state cannot be checked: add it again, or cancel the restart`
    : `${from} is not proven off`;

const pauseMs = ({ tries }: VmRestart): number => {
  if (tries.at(-1)?.isLocked === true) return limits.lockRetryMs;
  const failures = tries.filter(({ isLocked }) => !isLocked).length;
  return limits.startPausesMs[failures - 1] ?? limits.startPausesMs.at(-1) ?? 0;
};

/** An end beyond the longest pause is from a controller with another time of day. */
function isPausing({ notBefore }: VmRestart, { at, timeline }: Moment): boolean {
  const leftMs = notBefore === null ? 0 : timeline.msUntil(notBefore, at);
  return leftMs > 0 && leftMs <= Math.max(limits.lockRetryMs, ...limits.startPausesMs);
}

function isLockedTooLong({ tries }: VmRestart, { at, timeline }: Moment): boolean {
  const first = tries.find(({ isLocked }) => isLocked);
  return (
    tries.at(-1)?.isLocked === true && first !== undefined && timeline.waitedMs(first.at, at) >= limits.lockTimeoutMs
  );
}

const withHost = (hosts: readonly HostName[], host: HostName): readonly HostName[] =>
  hosts.includes(host) ? hosts : [...hosts, host];

const inPhase = (restart: VmRestart, phase: RestartPhase, at: string, why: string | null): VmRestart => ({
  ...restart,
  phase,
  since: restart.phase === phase ? restart.since : at,
  why,
});
const lost = (restart: VmRestart, at: string, why: string): VmRestart => inPhase(restart, "lost", at, why);
const rest = (restart: VmRestart): RestartStep => ({ restart, starts: false });
