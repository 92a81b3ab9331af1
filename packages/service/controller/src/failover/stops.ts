/**
 * Decides why a VM has stopped. Pure.
 *
 * A host that shuts down first shuts its guests down, which looks like their own decision. So an orderly stop counts as
 * planned only after the host has stayed up for a while. Otherwise the stop belongs to the failure of the host.
 */
import { holdsMemory, isBefore } from "@trunkline/model";
import type {
  HostName,
  HostObservation,
  LastSeenVm,
  PowerReason,
  VmId,
  VmStop,
  VmSummary,
  Timeline,
} from "@trunkline/model";

export const stopLimits = {
  /** Time that a host without running VMs must stay up after the last orderly stop. */
  emptyHostMs: 120_000,
  /** The same time while other VMs run on the host. libvirt-guests waits 300 s for a guest that ignores the request. */
  busyHostMs: 330_000,
  /** Longest shutdown of a host. An orderly stop of this age is planned, even if other guests have stopped since. */
  shutdownMs: 1_800_000,
  /** Time in which a guest must follow a user's request. A later stop has another cause. */
  requestMs: 600_000,
  crashWindowMs: 3_600_000,
  /** Automatic restarts of a VM within `crashWindowMs`. */
  crashRestarts: 3,
  /** Pause before such a restart. A host that kills its VMs because it shuts down is gone by then. */
  crashPauseMs: 10_000,
} as const;

/** libvirt's event about the end of a VM. Unlike the VM's state, it also exists for a transient VM. */
export interface HeardEnd {
  readonly host: HostName;
  readonly reason: PowerReason;
  readonly at: string;
}

/** True also for paused and panicked guests, because they have their memory on the host and end with it. */
export const ran = holdsMemory;

export const isStartingUp = ({ power, reason }: Pick<VmSummary, "power" | "reason">): boolean =>
  power === "paused" && reason === "starting-up";

/** True if the VM was saved or destroyed. `shutdown` does not count, because libvirt also reports it after a SIGTERM. */
export const isEnded = ({ reason }: Pick<VmSummary, "reason">): boolean => reason === "saved" || reason === "destroyed";

const causes: Partial<Record<PowerReason, VmStop["cause"] | "planned">> = {
  shutdown: "orderly",
  saved: "orderly",
  crashed: "crash",
  failed: "crash",
  destroyed: "planned",
  "migrated-away": "planned",
};

export const isCrashed = ({ reason }: Pick<VmSummary, "reason">): boolean => causes[reason] === "crash";

/** Returns the cause of the stop and the recent crashes of a VM that is now off. */
export function afterStop(
  before: LastSeenVm,
  { host, reason, at }: HeardEnd,
  timeline: Timeline,
): Pick<LastSeenVm, "stop" | "crashes"> {
  const { stop, crashes } = before;
  // A failed start is not a new stop or crash.
  if (!ran(before) || isStartingUp(before) || stop !== undefined) return { stop, crashes };
  if (before.stopRequestedAt !== undefined) return { stop: undefined, crashes };
  const cause = causes[reason] ?? "unknown";
  if (cause === "planned") return { stop: undefined, crashes };
  if (cause !== "crash") return { stop: { cause, host, at }, crashes };
  const recent = (crashes ?? []).filter((time) => timeline.msBetween(time, at) < stopLimits.crashWindowMs);
  return { stop: { cause, host, at }, crashes: [...recent, at].slice(-(stopLimits.crashRestarts + 1)) };
}

export const stoppedBy = (before: LastSeenVm, end: HeardEnd, timeline: Timeline): LastSeenVm => ({
  ...before,
  ...afterStop(before, end, timeline),
  power: "shutoff",
  reason: end.reason,
  stopRequestedAt: undefined,
});

export interface StopFacts {
  readonly timeline: Timeline;
  readonly records: readonly LastSeenVm[];
  readonly hosts: readonly HostObservation[];
  readonly ends: ReadonlyMap<VmId, HeardEnd>;
  /** Hosts that may have booted since their VMs stopped. */
  readonly failing: ReadonlySet<HostName>;
  /** VMs that migrate or wait for a restart. */
  readonly between: ReadonlySet<VmId>;
  /** Start time of a planned shutdown of the host, if there is one. Orderly stops of its VMs then count as planned. */
  readonly takenDownSince: (host: HostObservation) => string | undefined;
}

/** Returns the records that change with time, or by an event after which the host has not answered again. */
export function settledStops({
  timeline,
  records,
  hosts,
  ends,
  failing,
  between,
  takenDownSince,
}: StopFacts): readonly LastSeenVm[] {
  const isOpen = (vm: LastSeenVm): boolean => isOrderly(vm) || vm.stopRequestedAt !== undefined || ends.has(vm.id);
  if (!records.some(isOpen)) return [];
  const byHost = Map.groupBy(records, ({ host }) => host);
  return hosts.flatMap((host) => {
    const own = byHost.get(host.name) ?? [];
    const { observedAt } = host;
    const isUp = host.reach.kind === "up" && !failing.has(host.name);
    const ageMs = (at: string): number => (isUp && observedAt !== null ? timeline.msBetween(at, observedAt) : 0);
    const quietMs = own.some(ran) ? stopLimits.busyHostMs : stopLimits.emptyHostMs;
    const hasStayedUp = own.filter(isOrderly).every(({ stop }) => ageMs(stop.at) >= quietMs);
    const since = takenDownSince(host);
    // Maintenance for a host that has already gone down says nothing about its VMs.
    const isTakenDown =
      since !== undefined && (host.reach.kind !== "unreachable" || isBefore(timeline, since, host.reach.since));
    return own.flatMap((vm): readonly LastSeenVm[] => {
      const end = ends.get(vm.id);
      if (host.reach.kind === "unreachable" && end?.host === vm.host && ran(vm) && !between.has(vm.id))
        return [stoppedBy(vm, end, timeline)];
      // The VM was started and killed between two updates of its record.
      if (
        end?.reason === "crashed" &&
        vm.power === "shutoff" &&
        !between.has(vm.id) &&
        vm.stop?.cause !== "crash" &&
        ageMs(end.at) > 0
      )
        return [stoppedBy({ ...vm, power: "running", reason: "booted", stop: undefined }, end, timeline)];
      if (isOrderly(vm) && (hasStayedUp || isTakenDown || ageMs(vm.stop.at) >= stopLimits.shutdownMs))
        return [{ ...vm, stop: undefined }];
      if (vm.stopRequestedAt !== undefined && ageMs(vm.stopRequestedAt) >= stopLimits.requestMs)
        return [{ ...vm, stopRequestedAt: undefined }];
      return [];
    });
  });
}

/**
 * Returns the VMs that belong to the failure of a host. A shutdown of the host stops all guests, so orderly stops count
 * only if no VM kept running, and only with a reason from libvirt.
 * @param own the records of the host.
 */
export function lostWithHost(own: readonly LastSeenVm[]): readonly LastSeenVm[] {
  const hasShutDown = !own.some(ran);
  return own.filter(
    (vm) => ran(vm) || vm.stop?.cause === "host" || (hasShutDown && isOrderly(vm) && vm.reason !== "other"),
  );
}

/**
 * Returns the changed records of a host that is proven to have been off. An orderly stop beside running VMs may be the
 * guest's own decision or part of a shutdown that another guest ignored, so a person decides about it.
 * @param ofFailure the VMs that the failover restarts. The records may have changed since it chose them.
 */
export function afterHostWentDown(own: readonly LastSeenVm[], ofFailure?: readonly VmId[]): readonly LastSeenVm[] {
  const lost = new Set(lostWithHost(own).filter(({ id }) => ofFailure?.includes(id) ?? true));
  return own.filter(isOrderly).map((vm) => ({ ...vm, stop: { ...vm.stop, cause: lost.has(vm) ? "host" : "unknown" } }));
}

/** True if automatic failover restarts the VM after its last crash. A transient VM is left to the program that created it. */
export const mayRestartAfterCrash = ({ stop, host, persistent, crashes = [] }: LastSeenVm): boolean =>
  persistent && stop?.cause === "crash" && stop.host === host && crashes.length <= stopLimits.crashRestarts;

export const isOrderly = (vm: LastSeenVm): vm is LastSeenVm & { readonly stop: VmStop } => vm.stop?.cause === "orderly";

/**
 * Matches a copy that a broken migration has left paused. Its memory is outdated if the VM continued on another host.
 * Until the migration is settled, it may be the VM itself.
 */
export const isLeftByMove = ({ power, reason }: Pick<VmSummary, "power" | "reason">): boolean =>
  power === "paused" && reason === "migration";
