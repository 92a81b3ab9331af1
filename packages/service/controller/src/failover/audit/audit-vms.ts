/**
 * Compares what runs with what should run. Pure.
 *
 * 1. Every VM that should run runs exactly once.
 * 2. Every writable disk has one writer, unless it is shareable.
 * 3. Every stop has a reason.
 */
import { holdsMemory, pauseKindOf } from "@trunkline/model";
import type {
  DoubledVm,
  DownVm,
  HostName,
  HostReach,
  LastSeenVm,
  MaybeDoubledVm,
  MoveRequest,
  PowerReason,
  Snapshot,
  VmAudit,
  VmId,
  VmObservation,
  VmRestart,
} from "@trunkline/model";
import { isCrashed, isLeftByMove, isStartingUp, ran } from "../stops.ts";
import { sharedDisks } from "./disk-writers.ts";
import type { WrittenDisk } from "./disk-writers.ts";

export interface AuditFacts {
  readonly snapshot: Pick<Snapshot, "hosts" | "vms">;
  readonly records: readonly LastSeenVm[];
  /** Hosts that were silent, and whose records have not been compared with their VMs since. */
  readonly returning: ReadonlySet<HostName>;
  readonly restarts: readonly VmRestart[];
  /** Migrations of Trunkline that have begun and are not settled. */
  readonly moves: readonly Pick<MoveRequest, "vm" | "source" | "target">[];
  /** Undefined if the disks have not been read yet. */
  readonly disksOf: (copy: VmObservation) => readonly WrittenDisk[] | undefined;
  readonly isOff: (host: HostName) => boolean;
  readonly isOffByOrder: (host: HostName) => boolean;
}

export function auditVms(facts: AuditFacts): VmAudit {
  const { snapshot, records, disksOf } = facts;
  const copies = Map.groupBy(
    snapshot.vms.filter((vm) => holdsMemory(vm) && !vm.isLastSeen),
    ({ id }) => id,
  );
  const active = [...copies.values()].flat().filter(mayWrite);
  const writers = active.flatMap((copy) => {
    const disks = disksOf(copy);
    return disks === undefined ? [] : [{ vm: copy.id, name: copy.name, host: copy.host, disks }];
  });
  return {
    unread: active.flatMap((copy) => (disksOf(copy) === undefined ? [copy.name] : [])),
    doubled: doubledVms(copies, facts),
    mayBeDoubled: maybeDoubledVms(facts),
    sharedDisks: sharedDisks(writers),
    down: downVms(copies, facts),
    damaged: records.filter(({ crashes, endedCopy }) => crashes !== undefined || endedCopy !== undefined),
  };
}

type Copies = ReadonlyMap<VmId, readonly VmObservation[]>;

/** True if the guest runs, or would write to its disks after a simple resume. */
const mayWrite = (copy: VmObservation): boolean =>
  copy.power === "running" || (copy.power === "paused" && pauseKindOf(copy) !== "in-transit");

function doubledVms(copies: Copies, { records, moves }: AuditFacts): readonly DoubledVm[] {
  return [...copies].flatMap(([vm, all]) => {
    const active = all.length < 2 ? [] : all.filter(mayWrite);
    const move = active.length === 2 ? moves.find((one) => one.vm === vm) : undefined;
    // The source of a paused VM keeps its reason until the migration is confirmed.
    const isMigrating =
      move !== undefined &&
      active.some(({ host, power }) => host === move.source && power === "paused") &&
      active.some(({ host }) => host === move.target);
    const [first, second] = active;
    if (first === undefined || second === undefined || isMigrating) return [];
    const hosts = active.map(({ host }) => host);
    const record = records.find(({ id }) => id === vm);
    const recorded = record?.earlierHost ?? record?.host;
    const pausedOn = active.flatMap(({ host, power }) => (power === "paused" ? [host] : []));
    // While the first copy migrates, the record may follow the second one.
    const mayHaveLeft = active.some(({ host, reason }) => host !== recorded && reason === "migrated");
    const firstHost = mayHaveLeft ? undefined : hosts.find((host) => host === recorded);
    return [{ vm, name: first.name, hosts, pausedOn, firstHost }];
  });
}

function maybeDoubledVms({ snapshot, records, isOff, isOffByOrder }: AuditFacts): readonly MaybeDoubledVm[] {
  const silent = new Set(snapshot.hosts.flatMap(({ name, reach }) => (reach.kind === "unreachable" ? name : [])));
  return records.flatMap(({ id: vm, name, host, power, earlierHost: silentHost }) => {
    if (silentHost === undefined || power !== "running" || !silent.has(silentHost)) return [];
    return isOff(silentHost) || isOffByOrder(silentHost) ? [] : [{ vm, name, host, silentHost }];
  });
}

/** Stop reasons that rule out a host failure as the cause. libvirt does not keep them when the host reboots. */
const reasonsOfLiveHost: ReadonlySet<PowerReason> = new Set(["shutdown", "saved", "destroyed"]);

function downVms(copies: Copies, facts: AuditFacts): readonly DownVm[] {
  const { snapshot, records, returning, restarts, moves, isOffByOrder } = facts;
  const reaches = new Map(snapshot.hosts.map(({ name, reach }) => [name, reach]));
  const waiting = new Set(restarts.flatMap(({ vm, phase }) => (phase === "running" ? [] : [vm])));
  const moving = new Set(moves.map(({ vm }) => vm));
  return records.flatMap((record): readonly DownVm[] => {
    const { id: vm, name, secondCopy } = record;
    const host = secondCopy?.host === record.host ? secondCopy.firstHost : record.host;
    const reach = reaches.get(host);
    const all = copies.get(vm) ?? [];
    const crashedOn = record.stop?.cause === "crash" ? record.stop.host : undefined;
    const second =
      (crashedOn ?? secondCopy) &&
      all.find((copy) => copy.host !== host && copy.power === "paused" && copy.reason === "user");
    const active = all.filter((copy) => copy !== second);
    if (reach === undefined || active.some((copy) => mayWrite(copy) || copy.power === "crashed")) return [];
    // Both copies of a migration are paused during its switchover.
    const isLeft = active.length === 1 && active.every(isLeftByMove) && !moving.has(vm);
    const isSilent = reach.kind === "unreachable" && !isOffByOrder(host);
    // If the VM stops while Trunkline ends its old copy, the record follows that copy until its host has returned.
    const isShutDown = (copy: VmObservation): boolean =>
      copy.id === vm && (copy.host === host || record.endedCopy?.host === host) && reasonsOfLiveHost.has(copy.reason);
    const isBack = reach.kind === "up" && returning.has(host) && !moving.has(vm);
    const isAwaited = waiting.has(vm) || (isBack && !snapshot.vms.some(isShutDown));
    if (secondCopy?.stoppedAt !== undefined && reach.kind === "up" && !returning.has(host)) return [];
    // The record shows a crash only after the migration, which can take minutes. So look at the copy on the source.
    const hasCrashed =
      moving.has(vm) &&
      ran(record) &&
      moves.some((move) => move.vm === vm && reaches.get(move.target)?.kind === "up") &&
      active.every(isStartingUp) &&
      snapshot.vms.some((copy) => copy.id === vm && copy.host === host && isCrashed(copy));
    // The record follows the paused copy when the host of the first one fails.
    const found: Pick<DownVm, "cause" | "since"> | undefined =
      second?.host === record.host
        ? { cause: "host", since: null }
        : causeOf(record, { silence: isSilent ? reach : undefined, isLeft, isAwaited, hasCrashed });
    if (found === undefined) return [];
    const place = found.cause === "migration" ? (active[0]?.host ?? host) : (crashedOn ?? host);
    const paused = second === undefined ? {} : { pausedOn: second.host };
    return [
      {
        vm,
        name,
        host: place,
        ...found,
        ...paused,
        isMissing: record.isMissing === true,
        crashes: record.crashes?.length ?? 0,
      },
    ];
  });
}

interface Circumstances {
  readonly silence: Extract<HostReach, { readonly kind: "unreachable" }> | undefined;
  /** The only copy of the VM was paused by a migration that has ended. */
  readonly isLeft: boolean;
  /** The VM waits for its restart, or its host has just returned without it. */
  readonly isAwaited: boolean;
  /** The VM has crashed on the source of a migration, and the target has none of its memory. */
  readonly hasCrashed: boolean;
}

function causeOf(
  record: LastSeenVm,
  { silence, isLeft, isAwaited, hasCrashed }: Circumstances,
): Pick<DownVm, "cause" | "since"> | undefined {
  const { stop } = record;
  if (stop?.cause === "crash" || stop?.cause === "unknown") return { cause: stop.cause, since: stop.at };
  if (hasCrashed) return { cause: "crash", since: null };
  if (silence !== undefined && (ran(record) || stop !== undefined)) return { cause: "silent", since: silence.since };
  if (stop?.cause === "host") return { cause: "host", since: stop.at };
  if (isLeft) return { cause: "migration", since: null };
  if (isAwaited && (ran(record) || stop !== undefined)) return { cause: "host", since: null };
  return record.isMissing === true ? { cause: "lost-definition", since: null } : undefined;
}
