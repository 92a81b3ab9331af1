import {
  hostsWithoutWayBack,
  isUpdateDue,
  isWithinHours,
  qemuOf,
  unconfirmedRemovals,
  updateDurationMs,
  updateWindowText,
  verdictsAfterUpdates,
  whyRefused,
  withNewQemu,
} from "@trunkline/scheduler";
import { isOlder, messageOf, unknownsText, versionText } from "@trunkline/model";
import type {
  HostName,
  PlannedHostUpdate,
  PlannedMove,
  Snapshot,
  UpdateOptions,
  UpdatePlan,
  UpdateRun,
  VmId,
} from "@trunkline/model";
import type { World } from "@trunkline/ports";
import type { MaintenanceController } from "../maintenance/maintenance-controller.ts";
import type { StandbyController } from "../power/standby-controller.ts";
import { whyNotOwnHost } from "./own-host.ts";
import type { UpdateChecks } from "./update-checks.ts";
import type { UpdateConfig } from "./update-config.ts";
import type { ChosenHosts } from "./update-hosts.ts";
import { withoutUpdates } from "./without-updates.ts";
import type { HostNeeds } from "./without-updates.ts";

interface PlanOptions {
  readonly world: World;
  readonly maintenance: MaintenanceController;
  readonly snapshot: () => Snapshot;
  readonly standby: Pick<StandbyController, "phaseOf">;
  readonly whyNeeded: (host: HostName, moves: readonly PlannedMove[]) => Promise<string | null>;
  readonly settings: UpdateConfig;
  readonly checks: UpdateChecks;
  readonly last: UpdateRun | undefined;
}

const limits = {
  /** Less than the time in which the API answers. Hosts that need longer are reported as a problem. */
  planMs: 50_000,
} as const;

/** Plans each host from the current placement, because VMs return to a host before the next one begins. */
export async function planUpdates(
  given: PlanOptions,
  { hosts, own, leftOut }: ChosenHosts,
  options: UpdateOptions,
  signal: AbortSignal,
): Promise<UpdatePlan> {
  const { world, standby, snapshot, checks } = given;
  const deadline = AbortSignal.any([signal, world.clock.deadline(limits.planMs)]);
  const needsOf = async (host: HostName): Promise<HostNeeds> =>
    options.install === false
      ? await withoutUpdates(world.software(host), deadline)
      : await checks.check(host, deadline);
  const asked = await Promise.all(
    hosts.map(async (host) => (standby.phaseOf(host) === "asleep" ? undefined : await answerOf(needsOf(host), signal))),
  );
  const ownProblem = own === undefined ? null : await whyNotOwnHost(world, signal);
  let later = snapshot();
  const planned = hosts.map(async (host, at): Promise<PlannedHostUpdate> => {
    const updates = asked[at];
    if (updates === undefined) return { ...unread(host), isAsleep: true };
    if (typeof updates === "string") return { ...unread(host), problems: [updates] };
    const before = later;
    if (isUpdateDue(updates, options)) later = withNewQemu(later, host, updates.updates);
    const from = { updates, later: before, options, problem: host === own ? ownProblem : null };
    return await planHost(given, host, from, deadline, signal);
  });
  const timed = (host: PlannedHostUpdate): PlannedHostUpdate =>
    host.isDue ? { ...host, takesMs: updateDurationMs(host.emptyingMs, options, given.last) } : host;
  const { hours, timeZone } = given.settings;
  const isOpen = isWithinHours(hours, timeZone, snapshot().takenAt);
  return {
    hosts: (await Promise.all(planned)).map(timed),
    leftOut,
    ...(!isOpen && options.now !== true && { closedWindow: updateWindowText(hours, timeZone) }),
  };
}

/** @returns the message of an error, unless the caller has given up. */
async function answerOf<Answer>(work: Promise<Answer>, signal: AbortSignal): Promise<Answer | string> {
  try {
    return await work;
  } catch (error) {
    signal.throwIfAborted();
    return messageOf(error);
  }
}

const unread = (host: HostName): PlannedHostUpdate => ({
  host,
  updates: 0,
  reboot: [],
  isDue: true,
  vms: [],
  emptyingMs: 0,
  problems: [],
});

interface PlannedFrom {
  readonly updates: HostNeeds;
  /** The cluster after the updates of the hosts before this one. */
  readonly later: Snapshot;
  readonly options: UpdateOptions;
  readonly problem: string | null;
}

async function planHost(
  { maintenance, snapshot, whyNeeded }: PlanOptions,
  host: HostName,
  { updates, later, options, problem }: PlannedFrom,
  deadline: AbortSignal,
  signal: AbortSignal,
): Promise<PlannedHostUpdate> {
  const refusal = whyRefused(updates, options);
  const { removes, keptBack = [], inhibitors = [] } = updates;
  const unconfirmed = refusal === null ? unconfirmedRemovals(removes, options) : [];
  const known = {
    ...unread(host),
    updates: updates.updates.length,
    ...(removes.length > 0 && { removes }),
    reboot: updates.reboot,
    isDue: isUpdateDue(updates, options),
    problems: refusal === null ? [] : [refusal],
  };
  if (!known.isDue) return known;
  const preview = maintenance.preview(host, {}, deadline, {
    lastChoices: hostsWithoutWayBack(later, host, updates.updates),
    verdicts: (of) => verdictsAfterUpdates(of, host, snapshot(), later),
  });
  const plan = await answerOf(preview, signal);
  // Checks that the deadline has interrupted may block VMs for wrong reasons.
  if (typeof plan === "string" || deadline.aborted) {
    const isLate = typeof plan !== "string" || deadline.aborted;
    const why = isLate ? "its VMs could not be checked in time; repeat the dry run" : plan;
    return { ...known, problems: [...known.problems, why] };
  }
  const isShutDown = ({ vm }: { readonly vm: VmId }): boolean => options.shutDown?.includes(vm) === true;
  const leaving = plan.waves.flat().filter((move) => !isShutDown(move));
  const blocked = plan.blocked.filter((vm) => !isShutDown(vm));
  const needed = await whyNeeded(host, leaving);
  const { qemu, warning } = qemuChange(later, host, updates);
  const warnings = [
    unconfirmed.length === 0
      ? null
      : `the run pauses until an operator confirms the removal of ${unconfirmed.join(", ")}`,
    keptBack.length === 0 ? null : `kept back, so not updated: ${keptBack.join(", ")}`,
    inhibitors.length === 0 ? null : `a reboot is blocked at the moment by ${inhibitors.join(", ")}`,
    needed === null ? null : `during its update, ${needed}`,
    warning,
    unknownsText(plan.unknowns ?? []) || null,
  ].filter((one) => one !== null);
  return {
    ...known,
    qemu,
    warnings: warnings.length === 0 ? undefined : warnings,
    vms: leaving.map(({ vm, name, target }) => ({ vm, name, target })),
    emptyingMs: plan.predictedMs,
    problems: [
      ...known.problems,
      ...(problem === null ? [] : [problem]),
      ...blocked.map(({ name, why }) => `${name} cannot leave: ${why}`),
    ],
  };
}

function qemuChange(
  before: Snapshot,
  host: HostName,
  { updates }: HostNeeds,
): Pick<PlannedHostUpdate, "qemu"> & { readonly warning: string | null } {
  const [from, to] = [qemuOf(before, host), qemuOf(withNewQemu(before, host, updates), host)];
  if (from === undefined || to === undefined || !isOlder(from, to)) return { warning: null };
  const others = before.hosts.flatMap(({ name }) => (name === host ? [] : (qemuOf(before, name) ?? [])));
  const isNewest = others.length > 0 && others.every((version) => isOlder(version, to));
  return {
    qemu: { from: versionText(from), to: versionText(to) },
    warning: isNewest ? "it cannot be emptied automatically until another host has its new QEMU, too" : null,
  };
}
