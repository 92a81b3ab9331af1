/** Determines where each VM was last observed, whether it ran, and why it has stopped. Pure. */
import { vmSummaryOf, isBefore } from "@trunkline/model";
import type { HostName, LastSeenVm, Snapshot, VmId, VmObservation, Timeline, Moment } from "@trunkline/model";
import { afterStop, isStartingUp, ran, stopLimits, stoppedBy } from "./stops.ts";
import type { HeardEnd } from "./stops.ts";

export interface SeenBefore {
  readonly timeline: Timeline;
  readonly snapshot: Snapshot;
  readonly known: ReadonlyMap<VmId, LastSeenVm>;
  /** Hosts that are failing or have just returned. The records of their VMs must be kept. */
  readonly failing: ReadonlySet<HostName>;
  /** VMs that migrate or wait for a restart. Only a running copy proves where they are. */
  readonly between: ReadonlySet<VmId>;
  /** Times at which VMs have arrived on their recorded host. Older observations are ignored. */
  readonly cameAt: ReadonlyMap<VmId, string>;
  /** The last event about the end of each VM. */
  readonly ends: ReadonlyMap<VmId, HeardEnd>;
}

export interface SeenChanges {
  readonly changed: readonly LastSeenVm[];
  readonly gone: readonly VmId[];
}

export function seenSince({ snapshot, known, failing, between, cameAt, ends, timeline }: SeenBefore): SeenChanges {
  const up = new Set(snapshot.hosts.filter(({ reach }) => reach.kind === "up").map(({ name }) => name));
  const isOutdated = (id: VmId, observedAt: string | null | undefined): boolean => {
    const at = cameAt.get(id);
    return at !== undefined && !isBefore(timeline, at, observedAt ?? at);
  };
  const asBefore = new Set<VmId>();
  const copies = new Map<VmId, VmObservation[]>();
  for (const vm of snapshot.vms) {
    if (vm.isLastSeen || !up.has(vm.host) || isOutdated(vm.id, vm.observedAt)) continue;
    const before = known.get(vm.id);
    if (vm.power === "running" && before !== undefined && isCurrent(before, vm)) {
      asBefore.add(vm.id);
      continue;
    }
    const others = copies.get(vm.id);
    if (others === undefined) copies.set(vm.id, [vm]);
    else others.push(vm);
  }
  for (const id of copies.keys()) if (asBefore.has(id)) copies.delete(id);
  const observedAt = new Map(cameAt.size === 0 ? [] : snapshot.hosts.map((host) => [host.name, host.observedAt]));
  // A boot erases libvirt's reasons, so a guest that has one did not die with its host.
  const hasReason = (id: VmId, host: HostName): boolean =>
    copies.get(id)?.some((vm) => vm.host === host && (vm.reason === "shutdown" || vm.reason === "saved")) === true;
  // While a VM migrates or its host is silent, stopped or paused copies on other hosts prove nothing.
  const isOpen = ({ id, host, isUnverified }: LastSeenVm): boolean =>
    between.has(id) ||
    !up.has(host) ||
    isOutdated(id, observedAt.get(host)) ||
    (failing.has(host) && (isUnverified === true || !hasReason(id, host)));
  const changed: LastSeenVm[] = [];
  for (const [id, there] of copies) {
    const before = known.get(id);
    const copy = copyThatCounts(there, before, before !== undefined && isOpen(before), failing);
    if (copy === undefined) continue;
    // A transient VM leaves nothing behind when it stops. A stopped copy on another host is an old definition.
    if (before?.persistent === false && copy.power === "shutoff" && copy.host !== before.host) {
      const ended = withoutCopy(before, ends.get(id), { at: snapshot.takenAt, timeline });
      if (ended !== undefined && ended !== before) changed.push(ended);
      if (ended !== undefined) continue;
    }
    if (before !== undefined && isCurrent(before, copy)) continue;
    const mayRunOn =
      before !== undefined && ran(before) && !up.has(before.host) && !between.has(id) ? before.host : undefined;
    const earlierHost = before?.earlierHost ?? mayRunOn;
    const seen = seenOf(copy, before, ends.get(id), timeline);
    changed.push(earlierHost === undefined || earlierHost === copy.host ? seen : { ...seen, earlierHost });
  }
  const gone: VmId[] = [];
  for (const [id, vm] of known) {
    if (asBefore.has(id) || copies.has(id) || isOpen(vm)) continue;
    const ended = withoutCopy(vm, ends.get(id), { at: snapshot.takenAt, timeline });
    if (ended === undefined) gone.push(id);
    else if (ended !== vm) changed.push(ended);
  }
  return { changed, gone };
}

/** Returns the record of a VM that its host no longer lists. Undefined if somebody has deleted or moved the VM. */
function withoutCopy(before: LastSeenVm, end: HeardEnd | undefined, { at, timeline }: Moment): LastSeenVm | undefined {
  if (before.isMissing === true) return ran(before) ? { ...before, power: "shutoff", reason: "other" } : before;
  if (before.persistent) return undefined;
  const { host, stop = { cause: "orderly", host, at } } = before;
  // Without an event, the stop counts as planned once the host has stayed up, like a guest's shutdown.
  const unheard = { ...before, power: "shutoff", reason: "other", stop } as const;
  const after = !ran(before) ? before : end?.host === host ? stoppedBy(before, end, timeline) : unheard;
  return after.stop === undefined ? undefined : after;
}

/** Returns the records whose earlier host answers again, and no longer runs the VM. */
export function withoutEarlierHosts(records: readonly LastSeenVm[], { hosts, vms }: Snapshot): readonly LastSeenVm[] {
  return records.flatMap((record) => {
    const { id, earlierHost } = record;
    if (earlierHost === undefined) return [];
    const isSilent = hosts.some(({ name, reach }) => name === earlierHost && reach.kind !== "up");
    const mayRun = isSilent || vms.some((vm) => vm.id === id && vm.host === earlierHost && ran(vm));
    return mayRun ? [] : [{ ...record, earlierHost: undefined }];
  });
}

/** Returns the records that have got a paused second copy, or whose two copies a person has sorted out. */
export function withSecondCopies(
  records: readonly LastSeenVm[],
  { hosts, vms }: Snapshot,
  timeline: Timeline,
): readonly LastSeenVm[] {
  const isPaused = ({ power, reason }: VmObservation): boolean => power === "paused" && reason === "user";
  if (!vms.some(isPaused) && records.every(({ secondCopy }) => secondCopy === undefined)) return [];
  const observed = Map.groupBy(
    vms.filter(({ isLastSeen }) => !isLastSeen),
    ({ id }) => id,
  );
  return records.flatMap((record): readonly LastSeenVm[] => {
    const { id, secondCopy: known } = record;
    const copies = observed.get(id) ?? [];
    const [first, second] = [copies.find(({ power }) => power === "running"), copies.find(isPaused)];
    if (first !== undefined && second !== undefined) {
      const secondCopy = { host: second.host, firstHost: first.host };
      return known?.host === second.host && known.firstHost === first.host && known.stoppedAt === undefined
        ? []
        : [{ ...record, secondCopy }];
    }
    if (known === undefined) return [];
    const isGone =
      hosts.some(({ name, reach }) => name === known.host && reach.kind === "up") &&
      !copies.some((copy) => copy.host === known.host && isPaused(copy));
    const home = copies.find(({ host }) => host === known.firstHost);
    // The stop may be the beginning of its host's shutdown.
    const isOrderly = home?.reason === "shutdown" || home?.reason === "saved";
    const stoppedAt = isOrderly ? (known.stoppedAt ?? home.observedAt) : undefined;
    const isBusy = vms.some((vm) => vm.host === known.firstHost && ran(vm));
    const hasStayedUp =
      home !== undefined &&
      stoppedAt !== undefined &&
      timeline.msBetween(stoppedAt, home.observedAt) >= (isBusy ? stopLimits.busyHostMs : stopLimits.emptyHostMs);
    if (isGone || home?.reason === "destroyed" || hasStayedUp) return [{ ...record, secondCopy: undefined }];
    return stoppedAt === known.stoppedAt ? [] : [{ ...record, secondCopy: { ...known, stoppedAt } }];
  });
}

export const areAsKnown = (vms: readonly VmObservation[], known: ReadonlyMap<VmId, LastSeenVm>): boolean =>
  vms.length === known.size &&
  vms.every((vm) => {
    const before = known.get(vm.id);
    return before !== undefined && isCurrent(before, vm);
  });

export const areAsListed = (vms: readonly VmObservation[], before: readonly VmObservation[]): boolean =>
  vms.length === before.length &&
  vms.every((vm, index) => {
    const other = before[index];
    return other?.id === vm.id && isSame(other, vm);
  });

function copyThatCounts(
  copies: readonly VmObservation[],
  before: LastSeenVm | undefined,
  isOpen: boolean,
  failing: ReadonlySet<HostName>,
): VmObservation | undefined {
  const running = copies.filter(({ power }) => power === "running");
  const atHome = ({ host }: VmObservation): boolean => host === before?.host;
  if (running.length > 0) return running.find(atHome) ?? running[0];
  if (isOpen && before !== undefined && shouldRun(before)) return undefined;
  const paused = copies.find(({ power, reason }) => power === "paused" && reason !== "migration");
  // A second copy that somebody has paused or is starting does not replace the one that has crashed.
  const home = copies.find(atHome);
  const hasCrashed =
    before !== undefined && (ran(before) ? home?.reason === "crashed" : before.stop?.cause === "crash");
  if (hasCrashed && home !== undefined && paused !== undefined) return home;
  // The VM may have migrated to a host that failed right afterwards. Definitions on other hosts are older.
  return paused ?? home ?? copies.find(({ host }) => failing.has(host)) ?? copies[0];
}

/** True if the VM is expected to run after a boot of its host. */
export const shouldRun = (vm: LastSeenVm): boolean => ran(vm) || vm.startsWithHost || vm.stop !== undefined;

function stopOf(
  vm: VmObservation,
  before: LastSeenVm,
  end: HeardEnd | undefined,
  timeline: Timeline,
): Partial<LastSeenVm> {
  const { stop, crashes, stopRequestedAt } = before;
  if (isStartingUp(vm)) return { stop, crashes };
  if (vm.power !== "shutoff") return { crashes, stopRequestedAt };
  // Only the VM's own host counts, because another host may give the reason of an earlier run.
  const own = { host: before.host, at: vm.observedAt };
  const isHeard = end?.host === before.host || end?.host === vm.host;
  const after = afterStop(before, { ...own, reason: isHeard ? end.reason : vm.reason }, timeline);
  // Somebody has moved the stopped VM, so its old host did not stop it.
  return after.stop?.cause === "orderly" && vm.host !== before.host ? { ...after, stop: undefined } : after;
}

const seenOf = (
  vm: VmObservation,
  before: LastSeenVm | undefined,
  end: HeardEnd | undefined,
  timeline: Timeline,
): LastSeenVm => ({
  ...vmSummaryOf(vm),
  ...(before && { ...stopOf(vm, before, end, timeline), endedCopy: before.endedCopy, secondCopy: before.secondCopy }),
  vcpus: vm.vcpus,
  startsWithHost: before?.startsWithHost ?? false,
  // A migration may have copied autostart, until the new host is asked. A transient VM cannot have autostart.
  hostStartsIt:
    vm.persistent &&
    before !== undefined &&
    (before.hostStartsIt || (before.startsWithHost && before.host !== vm.host)),
});

type Noted =
  | "host"
  | "power"
  | "reason"
  | "name"
  | "manager"
  | "memoryMiB"
  | "hasHugePages"
  | "hugePageKiB"
  | "vcpus"
  | "persistent"
  | "isUnverified";

const isSame = (one: Pick<LastSeenVm, Noted>, other: Pick<LastSeenVm, Noted>): boolean =>
  one.host === other.host &&
  one.power === other.power &&
  one.reason === other.reason &&
  one.name === other.name &&
  one.manager === other.manager &&
  one.memoryMiB === other.memoryMiB &&
  one.hasHugePages === other.hasHugePages &&
  one.hugePageKiB === other.hugePageKiB &&
  one.vcpus === other.vcpus &&
  one.persistent === other.persistent &&
  one.isUnverified === other.isUnverified;

const isCurrent = (record: LastSeenVm, vm: VmObservation): boolean =>
  isSame(record, vm) && record.isMissing !== true && (record.stop === undefined || vm.power !== "running");

export const observationOf = (vm: LastSeenVm, observedAt: string): VmObservation => ({
  ...vmSummaryOf(vm),
  vcpus: vm.vcpus,
  cpuUsedRatio: null,
  memoryInUseMiB: null,
  rxBps: null,
  txBps: null,
  observedAt,
  isLastSeen: true,
});
