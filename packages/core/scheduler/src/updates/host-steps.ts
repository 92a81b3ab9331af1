/**
 * State machine for the update of one host. Each call takes the stored record and the current status, and returns the
 * next record and at most one action. Pure: the same input gives the same result.
 *
 * DUTIES OF THE CALLER
 * 1. Store the returned record before running the action. After a crash, look at the host again.
 * 2. Read `running`, `bootId` and `isHeld` again for each step.
 *
 * INVARIANTS
 * - A host is installed or rebooted only if its own libvirt reported in the same step that no VM runs there, while the
 *   host accepts no VMs.
 * - After an order to reboot, the host accepts no VMs until it has another boot ID: the order may take effect late.
 * - A host with half installed packages is not rebooted.
 * - A host accepts VMs again only after it was as before for `settleMs`, and without half installed packages.
 * - The power of a host is cut only if it was empty when it was ordered to reboot, and has been silent for `bootMs`.
 * - VMs are shut down only after all other VMs have left, so that none is off in vain.
 * - A failed host stays empty until an operator decides.
 */
import { isRebootDue, isUpdateDue, unconfirmedRemovals, whyRefused } from "./need.ts";
import type { Waiting } from "./need.ts";
import { countText, defined } from "@trunkline/model";
import type {
  Batch,
  HostHealth,
  HostObstacles,
  HostPower,
  InstallProgress,
  StandbyPhase,
  UpdateRun,
  UpdatedHost,
  VmId,
  Moment,
} from "@trunkline/model";
import { healthProblems, healthRemarks } from "./compare.ts";

export interface UpdateSettings {
  readonly installMs: number;
  readonly bootMs: number;
  readonly checkMs: number;
}

export interface UpdateStatus extends Moment {
  /** Waiting updates and the state of the host, or why they could not be read. null: not read in this step. */
  readonly preparation: Preparation | string | null;
  readonly standby: StandbyPhase;
  /** VMs to shut down that still run on the host. null: unknown. */
  readonly toShutDown: readonly VmId[] | null;
  /** VMs that the evacuation has not moved yet. Absent: there is no evacuation. */
  readonly remaining?: readonly VmId[] | undefined;
  readonly isHeld: boolean;
  readonly evacuation: "none" | "running" | "stuck" | "done";
  readonly stuckWhy?: string;
  /** A host of the cluster that should answer, but does not. */
  readonly silentHost?: string | undefined;
  /** VMs with memory on the host, and VMs that are moving from or to the host. null: libvirt does not answer. */
  readonly running: readonly string[] | null;
  /** VMs that the host starts at boot. null: unknown. */
  readonly autostarts: readonly VmId[] | null;
  readonly bootId: string | null;
  readonly installation: InstallProgress | null;
  readonly reboot: readonly string[] | null;
  /** null: the host did not answer. Absent: this step does not need them. */
  readonly obstacles?: HostObstacles | null;
  /** Packages that still have updates after a failed installation. null or absent: not read. */
  readonly stillWaiting?: readonly string[] | null;
  readonly health: HostHealth | null;
  /** Answer of the command after the update. null: not asked in this step. */
  readonly hook: HookAnswer | null;
  /** Power state of a host that is overdue after its reboot. null: not read, or its power must not be cut. */
  readonly power: HostPower | null;
  /** The last order to reboot was given by this process, and its answer is known. */
  readonly hasOrdered: boolean;
  readonly batch: Batch | null;
}

export interface Preparation {
  readonly updates: Waiting;
  /** Why the packages could not be downloaded. Absent: they were downloaded, or are not needed. */
  readonly downloadError?: string;
  readonly health: HostHealth;
  readonly hook: HookAnswer;
}

/** Answer of an administrator's command. `later`: the host must wait. */
export type HookAnswer = { readonly kind: "passed" } | { readonly kind: "later" | "refused"; readonly why: string };

export type UpdateAction =
  | "wake"
  | "shut-down"
  | "empty"
  | "stop-autostart"
  | "install"
  | "reboot"
  | "cut-power"
  | "power-on"
  | "start-autostart"
  | "open"
  | "start-vms"
  | "return"
  | "sleep";

export interface HostUpdateStep {
  readonly host: UpdatedHost;
  readonly action: UpdateAction | null;
  /** Why an operator must look at the host before the run continues. */
  readonly pause?: string;
}

const limits = {
  /** Timeout for preparing an update. Another package manager may hold its lock for minutes. */
  prepareMs: 600_000,
  reorderMs: 120_000,
  /** Time for which an updated host must pass its checks before VMs return. */
  settleMs: 60_000,
  cutMs: 120_000,
  guestShutdownMs: 300_000,
  returnsAgain: 2,
  startAttempts: 5,
  /** Packages that a remark names. */
  namedPackages: 5,
} as const;

export function nextHostUpdateStep(
  host: UpdatedHost,
  status: UpdateStatus,
  { options }: Pick<UpdateRun, "options">,
  settings: UpdateSettings,
): HostUpdateStep {
  switch (host.phase) {
    case "waiting":
    case "done":
    case "failed":
      return rest(host);
    case "preparing":
      return whilePreparing(host, status, options);
    case "emptying":
      return whileEmptying(host, status, options);
    case "installing":
      return whileInstalling(host, status, options, settings);
    case "rebooting":
      return whileRebooting(host, status, options, settings);
    case "checking":
      return whileChecking(host, status, options, settings);
    case "returning":
      return whileReturning(host, status, options);
  }
}

export const waitingHost = (host: UpdatedHost["host"], at: string): UpdatedHost => ({
  host,
  phase: "waiting",
  since: at,
  why: null,
  packages: [],
  before: null,
  after: null,
  failedIn: null,
  orders: [],
  healthySince: null,
  autostarts: [],
  batch: null,
  tookMs: {},
});

export function inUpdatePhase(host: UpdatedHost, phase: UpdatedHost["phase"], now: Moment): UpdatedHost {
  const tookMs = (host.tookMs[host.phase] ?? 0) + now.timeline.msBetween(host.since, now.at);
  return {
    ...host,
    phase,
    since: now.at,
    why: null,
    healthySince: null,
    tookMs: { ...host.tookMs, [host.phase]: tookMs },
  };
}

/** The VMs return at once if nothing was installed. Otherwise the update of the host ends normally. */
export function releasedHost(host: UpdatedHost, now: Moment): UpdatedHost {
  if (host.phase === "preparing")
    return { ...waitingHost(host.host, now.at), ...defined({ wasAsleep: host.wasAsleep }) };
  return host.phase === "emptying" && !isTouched(host) ? inUpdatePhase(host, "returning", now) : host;
}

/** A host that waits for its reboot because a VM was started there cannot finish by itself. */
export function stoppedHost(host: UpdatedHost, now: Moment): UpdatedHost {
  if (host.phase !== "emptying" || !isTouched(host)) return releasedHost(host, now);
  return failed(host, "the run was stopped between its installation and its reboot", now).host;
}

/** True if the host has passed its installation, or was ordered to reboot. */
const isTouched = ({ orders, packages, tookMs }: UpdatedHost): boolean =>
  orders.length > 0 || (packages.length > 0 && tookMs.rebooting !== undefined);

/** True while the guests of a released host may still obey the request to shut down. */
export const maySoonShutDown = (host: UpdatedHost, now: Moment): boolean =>
  host.after === null && !isLate(host, limits.guestShutdownMs, now);

export const isBootOverdue = (host: UpdatedHost, { bootMs }: UpdateSettings, now: Moment): boolean =>
  isRebootingForUpdate(host) && (host.powerCycle !== undefined || isBootLate(host, bootMs, now));

/**
 * True if the boot takes too long. The time counts from the last order to reboot, because an inhibitor may delay the
 * order.
 */
const isBootLate = (host: UpdatedHost, bootMs: number, now: Moment): boolean =>
  isLate(host, bootMs, now) && now.timeline.waitedMs(host.orders.at(-1) ?? host.since, now.at) >= bootMs;

/**
 * Ends the update of a host to which no VM can return. A host that was released before its update can be updated later.
 */
export const withoutReturn = (host: UpdatedHost, why: string | null, now: Moment): UpdatedHost =>
  host.before !== null && host.after === null
    ? waitingHost(host.host, now.at)
    : { ...inUpdatePhase(host, "done", now), why };

/**
 * Returns the state of a host after an operator continues the run. The installation on a failed host is not repeated.
 */
export function continuedHost(host: UpdatedHost, now: Moment): UpdatedHost {
  // The time limit of the phase starts again.
  if (host.phase === "preparing" || host.phase === "emptying") return inUpdatePhase(host, host.phase, now);
  if (host.phase !== "failed") return host;
  const phase = host.failedIn ?? "checking";
  const { logFile: _, ...again } = { ...inUpdatePhase(host, phase, now), failedIn: null };
  return phase === "installing" ? { ...again, isAccepted: true } : again;
}

export const isRebootingForUpdate = ({ phase, orders }: UpdatedHost): boolean =>
  phase === "rebooting" && orders.length > 0;

type Options = UpdateRun["options"];

function whilePreparing(
  host: UpdatedHost,
  { preparation, standby, running, ...now }: UpdateStatus,
  options: Options,
): HostUpdateStep {
  if (standby === "asleep" || standby === "turning-off")
    return { host: { ...host, wasAsleep: true, why: "it is waking from standby" }, action: "wake" };
  if (standby === "lost") return failed(host, "it did not wake from standby", now);
  if (host.wasAsleep === true && running !== null && running.length > 0) {
    // The host has got VMs since it woke up, so it stays on.
    const { wasAsleep: _, ...awake } = host;
    return rest(awake);
  }
  if (preparation === null || standby !== "awake") return rest(host);
  if (typeof preparation === "string") return waitOrFail(host, preparation, limits.prepareMs, now);
  const { updates, removes } = preparation.updates;
  return afterReading({ ...host, packages: updates, removes }, preparation, options, now);
}

function afterReading(host: UpdatedHost, preparation: Preparation, options: Options, now: Moment): HostUpdateStep {
  const { updates, downloadError, health, hook } = preparation;
  const refusal = whyRefused(updates, options);
  if (refusal !== null) return failed(host, refusal, now);
  if (!isUpdateDue(updates, options)) {
    const { keptBack = [] } = updates;
    const why = `nothing to update${keptBack.length === 0 ? "" : `; ${keptBack.length} kept back`}`;
    return rest({ ...inUpdatePhase(host, host.wasAsleep === true ? "returning" : "done", now), why });
  }
  const removed = unconfirmedRemovals(updates.removes, options);
  if (removed.length > 0)
    return paused(host, `the updates would remove ${removed.join(", ")}; to accept this, continue the run`);
  if (downloadError !== undefined) return waitOrFail(host, downloadError, limits.prepareMs, now);
  if (hook.kind === "refused") return failed(host, hook.why, now);
  if (hook.kind === "later") return rest({ ...host, why: hook.why });
  return rest({ ...inUpdatePhase(host, "emptying", now), before: health });
}

function whileEmptying(host: UpdatedHost, status: UpdateStatus, options: Options): HostUpdateStep {
  const { isHeld, evacuation, stuckWhy, running, autostarts, toShutDown, remaining } = status;
  if (toShutDown === null) return rest(host);
  if (!isHeld || evacuation === "none") return { host, action: "empty" };
  // A new evacuation starts with the entries of the last one, and lists the VMs of the host only after its first step.
  const hasLooked = evacuation !== "running" || toShutDown.every((vm) => remaining?.includes(vm));
  const areOthersGone = remaining?.every((vm) => options.shutDown?.includes(vm)) === true;
  if (toShutDown.length > 0 && hasLooked && areOthersGone) return shutDownStep(host, toShutDown, status);
  if (evacuation === "stuck" && status.silentHost !== undefined)
    return rest({ ...host, emptiesAgain: true, why: `${status.silentHost} does not answer` });
  if (host.emptiesAgain === true) {
    const { emptiesAgain: _, ...again } = host;
    return { host: { ...again, why: null }, action: "empty" };
  }
  if (evacuation === "stuck") return paused(host, stuckWhy ?? "not all of its VMs can leave");
  if (evacuation === "running" || running === null || autostarts === null) return rest(host);
  if (running.length > 0) return paused(host, `${running.join(", ")} was started there after the other VMs had left`);
  if (autostarts.length > 0) {
    return { host: { ...host, autostarts: united(host.autostarts, autostarts) }, action: "stop-autostart" };
  }
  const isInstalled = host.packages.length === 0 || isTouched(host);
  return rest(inUpdatePhase(host, isInstalled ? phaseAfterInstallation(host, status, options) : "installing", status));
}

function shutDownStep(host: UpdatedHost, vms: readonly VmId[], status: UpdateStatus): HostUpdateStep {
  const shutDown = united(host.shutDown, vms);
  // The time limit of the guests starts with their first request.
  if (shutDown.length > (host.shutDown ?? []).length)
    return { host: { ...inUpdatePhase(host, "emptying", status), shutDown }, action: "shut-down" };
  if (isLate(host, limits.guestShutdownMs, status)) return paused(host, "not all guests shut down that were asked to");
  return { host, action: "shut-down" };
}

/** The phase `rebooting` also waits for the reasons to reboot if they are unknown. */
const phaseAfterInstallation = (
  { orders }: UpdatedHost,
  { reboot }: UpdateStatus,
  options: Options,
): "rebooting" | "checking" =>
  orders.length > 0 || reboot === null || isRebootDue(reboot, options) ? "rebooting" : "checking";

function whileInstalling(
  host: UpdatedHost,
  status: UpdateStatus,
  options: Options,
  { installMs }: UpdateSettings,
): HostUpdateStep {
  const { installation, bootId, running } = status;
  const late = (why: string): HostUpdateStep =>
    isLate(host, installMs, status) ? failed(host, why, status) : rest(host);
  const installed = (): HostUpdateStep => {
    const problems = problemsOf(status);
    if (problems === null) return late(packagesUnknown);
    if (problems.length > 0) return failed(host, problems.join("; "), status);
    const noted = installation?.kind === "succeeded" ? host : withRemarks(host, [remarkOnFailure(host, status)]);
    return rest(inUpdatePhase(noted, phaseAfterInstallation(host, status, options), status));
  };
  if (installation === null) return late("it does not answer during the installation");
  switch (installation.kind) {
    case "running": {
      const { log, lock } = installation;
      if (isLate(host, installMs, status))
        return failed(host, `the installation is still running${log === undefined ? "" : `: ${log}`}`, status);
      return rest({ ...host, why: lock === undefined ? null : `it waits for another package manager: ${lock}` });
    }
    case "succeeded":
      return installed();
    case "failed":
      if (host.isAccepted === true) return installed();
      return failed({ ...host, ...defined({ logFile: installation.logFile }) }, installation.why, status);
    case "unknown":
      if (bootId !== null && bootId !== host.before?.bootId)
        return host.isAccepted === true
          ? installed()
          : failed(host, "it restarted during the installation, so packages may be half installed", status);
      if (bootId === null || running === null) return late("it does not answer");
      return isEmpty(status) ? { host, action: "install" } : rest(inUpdatePhase(host, "emptying", status));
  }
}

function remarkOnFailure({ packages }: UpdatedHost, { stillWaiting = null }: UpdateStatus): string {
  const remark = "an operator continued after its installation had failed";
  if (stillWaiting === null) return remark;
  const left = packages.flatMap(({ name }) => (stillWaiting.includes(name) ? [name] : []));
  const names = left.length > limits.namedPackages ? [...left.slice(0, limits.namedPackages), "…"] : left;
  return left.length === 0
    ? remark
    : `${remark}; ${countText(left.length, "update")} not installed: ${names.join(", ")}`;
}

const withRemarks = (host: UpdatedHost, remarks: readonly string[]): UpdatedHost =>
  remarks.length === 0 ? host : { ...host, remarks: [...(host.remarks ?? []), ...remarks] };

/** null: unknown. */
const problemsOf = ({ obstacles }: UpdateStatus): readonly string[] | null =>
  obstacles === null ? null : (obstacles?.problems ?? []);

const packagesUnknown = "it does not report the state of its packages";

function whileRebooting(
  host: UpdatedHost,
  status: UpdateStatus,
  options: Options,
  { bootMs }: UpdateSettings,
): HostUpdateStep {
  const { reboot, bootId, running, hasOrdered } = status;
  const { orders } = host;
  const late = (why: string): HostUpdateStep => (isLate(host, bootMs, status) ? failed(host, why, status) : rest(host));
  const cycle = powerCycleStep(host, status, bootMs);
  if (cycle !== undefined) return cycle;
  if (bootId === null || running === null) {
    const why = orders.length === 0 ? "it does not answer" : "it has not answered since it was ordered to reboot";
    return isBootLate(host, bootMs, status) ? failed(host, why, status) : rest(host);
  }
  if (orders.length > 0 && bootId !== host.before?.bootId) return rest(inUpdatePhase(host, "checking", status));
  if (orders.length === 0) {
    if (reboot === null) return late("it does not report whether it needs a reboot");
    if (!isRebootDue(reboot, options)) return rest(inUpdatePhase(host, "checking", status));
  }
  if (!isEmpty(status)) return rest(inUpdatePhase(host, "emptying", status));
  const last = orders.at(-1);
  if (last !== undefined && hasOrdered && status.timeline.waitedMs(last, status.at) < limits.reorderMs)
    return rest(host);
  return rebootOrder(host, status, bootId, bootMs);
}

/** An order is stored only if nothing is known to forbid it, because a host with an order counts as rebooting. */
function rebootOrder(host: UpdatedHost, status: UpdateStatus, bootId: string, bootMs: number): HostUpdateStep {
  const { obstacles } = status;
  const { orders, why } = host;
  const problems = problemsOf(status);
  if (problems === null) return waitOrFail(host, packagesUnknown, bootMs, status);
  if (problems.length > 0) return failed(host, problems.join("; "), status);
  const inhibitors = obstacles?.inhibitors ?? [];
  if (inhibitors.length > 0)
    return waitOrFail(host, `its reboot is blocked by ${inhibitors.join(", ")}`, bootMs, status);
  if (orders.length > 0 && isLate(host, bootMs, status))
    return failed(host, `it was ordered to reboot, but has not rebooted${why === null ? "" : `: ${why}`}`, status);
  // Somebody else may have restarted the host after its installation.
  const before = host.before && { ...host.before, bootId };
  return { host: { ...host, before, orders: [...orders, status.at] }, action: "reboot" };
}

/** Cuts the power of a host that has not returned from its reboot, and switches it on, once. */
function powerCycleStep(host: UpdatedHost, status: UpdateStatus, bootMs: number): HostUpdateStep | undefined {
  const { power, bootId, running } = status;
  const isSilent = bootId === null && running === null;
  const order = (powerCycle: "cut" | "on"): HostUpdateStep => ({
    host: host.powerCycle === powerCycle ? host : { ...inUpdatePhase(host, "rebooting", status), powerCycle },
    action: powerCycle === "cut" ? "cut-power" : "power-on",
  });
  switch (host.powerCycle) {
    case undefined:
      if (!isSilent || !isRebootingForUpdate(host) || !isBootLate(host, bootMs, status)) return undefined;
      return power === "on" ? order("cut") : power === "off" ? order("on") : undefined;
    case "cut":
      if (isSilent && power === "off") return order("on");
      // The order may take effect late, so a host that answers must wait, too.
      if (!isLate(host, limits.cutMs, status)) return isSilent && power === "on" ? order("cut") : rest(host);
      return isSilent
        ? failed(host, "it does not answer after its reboot, and its power could not be cut", status)
        : undefined;
    case "on":
      return isSilent && power === "off" && !isLate(host, bootMs, status) ? order("on") : undefined;
  }
}

function whileChecking(
  host: UpdatedHost,
  status: UpdateStatus,
  options: Options,
  { checkMs }: UpdateSettings,
): HostUpdateStep {
  const { running, health } = status;
  const problems = problemsOf(status);
  const isOver = isLate(host, checkMs, status);
  // A single lost answer says nothing about the host.
  if ((health === null || problems === null) && running !== null)
    return isOver ? failed(host, silent, status) : rest(host);
  const lost =
    health === null || running === null
      ? [silent]
      : [...(problems ?? []), ...(host.before === null ? [] : healthProblems(host.before, health, options))];
  if (lost.length > 0) {
    const why = lost.join("; ");
    return isOver ? failed({ ...host, after: health }, why, status) : rest({ ...host, why, healthySince: null });
  }
  const { healthySince } = host;
  if (healthySince === null) return rest({ ...host, why: null, healthySince: status.at });
  if (status.timeline.waitedMs(healthySince, status.at) < limits.settleMs) return rest(host);
  const remarks = host.before === null || health === null ? [] : healthRemarks(host.before, health);
  return rest({ ...inUpdatePhase(withRemarks(host, remarks), "returning", status), after: health });
}

const silent = "it does not answer completely";

function whileReturning(host: UpdatedHost, status: UpdateStatus, options: Options): HostUpdateStep {
  const { isHeld, hook, batch } = status;
  if (host.autostarts.length > 0) return { host, action: "start-autostart" };
  if (isHeld) {
    if (hook?.kind === "refused") return failed(host, hook.why, status);
    return hook?.kind === "passed" ? { host, action: "open" } : rest({ ...host, why: hook?.why ?? host.why });
  }
  if ((host.shutDown ?? []).length > 0) {
    const { startsFailed = 0 } = host;
    const why = host.why ?? "not all VMs that were shut down have started again";
    // An operator may remove the cause during the pause, so the attempts are repeated once afterwards.
    if (startsFailed === limits.startAttempts) return paused({ ...host, startsFailed: startsFailed + 1 }, why);
    if (startsFailed <= 2 * limits.startAttempts) return { host, action: "start-vms" };
    return rest({ ...withRemarks(host, [why]), shutDown: [] });
  }
  // No VM was on a host in standby.
  if (host.wasAsleep === true)
    return status.standby === "awake" ? { host, action: "sleep" } : rest(withoutReturn(host, host.why, status));
  if (options.return === "none" && host.after !== null) return rest(inUpdatePhase(host, "done", status));
  if (host.batch === null) return { host, action: "return" };
  if (batch === null || batch.state === "running") return rest(host);
  const left = batch.steps.filter(({ state }) => state !== "moved");
  if (left.length === 0) return rest(withoutReturn(host, null, status));
  const why = left.map(({ name, why: reason }) => `${name} did not return: ${reason ?? "reason unknown"}`).join("; ");
  const { returnsFailed = 0 } = host;
  // A restart of the controller may have interrupted the migrations.
  if (returnsFailed < limits.returnsAgain)
    return { host: { ...host, why, batch: null, returnsFailed: returnsFailed + 1 }, action: "return" };
  const done = rest(withoutReturn(host, why, status));
  return left.length === batch.steps.length && host.after !== null ? { ...done, pause: why } : done;
}

const united = (some: readonly VmId[] = [], others: readonly VmId[]): readonly VmId[] => [
  ...new Set([...some, ...others]),
];

const isEmpty = ({ isHeld, evacuation, running }: UpdateStatus): boolean =>
  isHeld && evacuation === "done" && running?.length === 0;

const rest = (host: UpdatedHost): HostUpdateStep => ({ host, action: null });

const paused = (host: UpdatedHost, why: string): HostUpdateStep => ({
  host: { ...host, why },
  action: null,
  pause: why,
});

const failed = (host: UpdatedHost, why: string, now: Moment): HostUpdateStep =>
  rest({ ...inUpdatePhase(host, "failed", now), failedIn: host.phase, why });

const waitOrFail = (host: UpdatedHost, why: string, ms: number, now: Moment): HostUpdateStep =>
  isLate(host, ms, now) ? failed(host, why, now) : rest({ ...host, why });

const isLate = ({ since }: UpdatedHost, ms: number, now: Moment): boolean => now.timeline.waitedMs(since, now.at) >= ms;
