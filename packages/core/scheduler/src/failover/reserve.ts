/**
 * Checks whether each VM finds a host with enough memory if hosts fail. Places the VMs as `planFailover` does, but
 * without the checks that query hosts. Pure.
 */
import { otherManager } from "@trunkline/migration";
import {
  asRestarted,
  badVerdict,
  countText,
  goodVerdict,
  holdsMemory,
  listText,
  memoryText,
  notChecked,
  ordinaryMemoryMiB,
} from "@trunkline/model";
import type {
  FailoverReserve,
  HostName,
  HostObservation,
  Rule,
  Snapshot,
  StatusVerdict,
  VmId,
  VmObservation,
} from "@trunkline/model";
import type { Arrival } from "../evacuation/arrival.ts";
import { Rooms } from "../placement/rooms.ts";
import { noPrediction } from "../placement/place-vms.ts";
import { whyUnavailable } from "../host/availability.ts";
import { RuleIndex } from "../rules/rule-index.ts";
import { planFailover } from "./plan-failover.ts";

export interface ReserveChange {
  /** Migrations that are queued or running. */
  readonly arrivals?: readonly Arrival[];
  /** Decides which VMs get scarce room first. */
  readonly ranksOf?: (vms: readonly VmObservation[]) => ReadonlyMap<VmId, number>;
  readonly starts?: VmId;
  /** Rules that the restarts must keep. Default: none. */
  readonly rules?: readonly Rule[];
  /** A host that enters maintenance, and the new hosts of its VMs. */
  readonly without?: {
    readonly host: HostName;
    readonly others?: readonly HostName[] | undefined;
    readonly moves: readonly Pick<Arrival, "vm" | "target">[];
  };
}

interface Failure {
  readonly hosts: readonly [HostName, ...HostName[]];
  readonly vms: readonly VmObservation[];
  /** Memory that the other hosts have left after taking the VMs. */
  readonly spareMiB: number;
}

interface Shortage {
  readonly lost: number;
  readonly why: string;
}

/** @param failing number of hosts that may fail together. Checks each single host, and that many of the largest. */
export function failoverReserve(current: Snapshot, failing: number, change: ReserveChange = {}): FailoverReserve {
  const { spareMiB, shortages } = reserveOf(current, failing, change);
  const verdictOf = (): StatusVerdict => {
    if (current.hosts.length < 2) return notChecked("a failover needs at least two libvirt hosts");
    if (failing === 0) return notChecked("no memory is reserved, because power.failoverHosts is 0");
    const [shortage] = shortages;
    if (shortage !== undefined) return badVerdict(shortage.why);
    const unknown = hostsWithUnknownVms(current);
    if (unknown.length > 0) return notChecked(`there is no current data of ${listText(unknown)}`);
    const uncounted = hostsWithUnknownPages(current);
    if (uncounted.length > 0) return notChecked(`the huge pages of ${listText(uncounted)} are unknown`);
    return goodVerdict(`all VMs find enough memory if ${failing === 1 ? "one host fails" : `${failing} hosts fail`}`);
  };
  const verdict = verdictOf();
  return { hosts: failing, spareMiB, warning: verdict.state === "bad" ? verdict.summary : null, verdict };
}

/** Adds up the VMs that find no room in each of the failures, and describes the worst failure. */
export function reserveShortage(current: Snapshot, failing: number, change: ReserveChange): Shortage {
  const all = failing === 0 ? [] : [...reserveOf(current, failing, change).shortages];
  return { lost: sum(all.map(({ lost }) => lost)), why: all[0]?.why ?? "" };
}

function reserveOf(
  current: Snapshot,
  failing: number,
  change: ReserveChange,
): { readonly spareMiB: number; readonly shortages: Iterable<Shortage> } {
  const { arrivals = [], rules = [] } = change;
  const snapshot = changed(current, change);
  const memory = new Rooms(snapshot, arrivals);
  const open = snapshot.hosts.filter((host) => whyUnavailable(host) === undefined);
  const left = new Map(open.map(({ name }) => [name, Math.max(0, memory.leftMiBOf(name))]));
  const isTied = tiedToHost(current);
  const restartable = snapshot.vms
    .filter((vm) => otherManager(vm, snapshot.inventory) === undefined && !isTied(vm))
    .map(asRestarted);
  const vmsByHost = Map.groupBy(restartable, ({ host }) => host);
  const allLeftMiB = sum([...left.values()]);
  const failureOf = (hosts: Failure["hosts"]): Failure => {
    const vms = hosts.flatMap((host) => vmsByHost.get(host) ?? []);
    const leftMiB = allLeftMiB - sum(hosts.map((host) => left.get(host) ?? 0));
    return { hosts, vms, spareMiB: leftMiB - sum(vms.map(ordinaryMemoryMiB)) };
  };
  const singles = snapshot.hosts
    .filter(({ name }) => left.has(name) || vmsByHost.has(name))
    .map(({ name }) => failureOf([name]))
    .toSorted((one, other) => one.spareMiB - other.spareMiB || (one.hosts[0] < other.hosts[0] ? -1 : 1));
  const [first, ...others] = singles.slice(0, failing).map(({ hosts }) => hosts[0]);
  const failures = first === undefined || others.length === 0 ? singles : [failureOf([first, ...others]), ...singles];
  function* shortages(): Iterable<Shortage> {
    // The memory must be free on awake hosts. A VM that only a rule keeps from them may wait for a host in standby.
    const awake = { ...snapshot, hosts: snapshot.hosts.map(({ standby: _standby, ...host }) => host) };
    for (const failure of failures) {
      const lost = surelyFits(failure, left) ? [] : vmsWithoutRoom(failure, awake, change);
      if (lost.length > 0) yield { lost: lost.length, why: shortageText(failure, lost, snapshot) };
    }
    const bound = new Set(rules.flatMap(({ level, vms }) => (level === "must" ? vms.map(({ id }) => id) : [])));
    for (const failure of singles.filter(({ vms }) => vms.some(({ id }) => bound.has(id)))) {
      const lost = vmsWithoutRoom(failure, { ...snapshot, rules }, change).length;
      if (lost > 0) yield { lost, why: `${lossText(failure, lost)}: the rules allow no host with enough memory` };
    }
  }
  return { spareMiB: failing === 0 ? allLeftMiB : (failures[0]?.spareMiB ?? 0), shortages: shortages() };
}

/** Returns a test for the VMs that must rules about hosts allow on no other host. They need no room elsewhere. */
function tiedToHost(snapshot: Snapshot): (vm: VmObservation) => boolean {
  const rules = snapshot.rules.filter(({ level, kind }) => level === "must" && (kind === "on" || kind === "off"));
  if (rules.length === 0) return () => false;
  const index = new RuleIndex({ ...snapshot, rules }, []);
  const bound = new Set(rules.flatMap(({ vms }) => vms.map(({ id }) => id)));
  return ({ id, host }) =>
    bound.has(id) && snapshot.hosts.every(({ name }) => name === host || index.costOf(id, name) === Infinity);
}

/** Returns the unreachable hosts that may run VMs. */
export function hostsWithUnknownVms({ hosts, vms }: Snapshot): readonly HostName[] {
  const silent = hosts.filter(({ reach }) => reach.kind !== "up");
  if (silent.length === 0) return [];
  const used = new Set(withoutOldCopies(vms, []).map(({ host }) => host));
  return silent.flatMap(({ name, figures, maintenance }) =>
    used.has(name) || (figures === null && maintenance !== "in") ? [name] : [],
  );
}

function hostsWithUnknownPages({ hosts, vms }: Snapshot): readonly HostName[] {
  if (!vms.some((vm) => vm.hasHugePages === true && holdsMemory(vm))) return [];
  const open = hosts.filter((host) => whyUnavailable(host) === undefined);
  return open.filter(({ figures }) => figures?.hugePages === undefined).map(({ name }) => name);
}

/** Returns the cluster after the change, with only the VMs that use memory. */
function changed(snapshot: Snapshot, { arrivals = [], starts, without }: ReserveChange): Snapshot {
  const started = snapshot.vms.map((vm): VmObservation => (vm.id === starts ? { ...vm, power: "running" } : vm));
  const plain = { ...snapshot, vms: withoutOldCopies(started, arrivals), rules: [], pools: [] };
  return without === undefined ? plain : afterEvacuation(plain, without);
}

export function afterEvacuation(
  snapshot: Snapshot,
  { host: emptied, others = [], moves }: NonNullable<ReserveChange["without"]>,
): Snapshot {
  const targets = new Map(moves.map(({ vm, target }) => [vm, target]));
  const takenMiB = new Map<HostName, number>();
  const vms = snapshot.vms.map((vm) => {
    const host = holdsMemory(vm) ? targets.get(vm.id) : undefined;
    if (host === undefined) return vm;
    takenMiB.set(host, (takenMiB.get(host) ?? 0) + Math.min(vm.memoryInUseMiB ?? Infinity, ordinaryMemoryMiB(vm)));
    return { ...vm, host };
  });
  const hosts = snapshot.hosts.map((host): HostObservation => {
    const { name, figures } = host;
    if (name === emptied || others.includes(name))
      return { ...host, maintenance: "in", holds: undefined, standby: undefined };
    return {
      ...host,
      figures: figures && { ...figures, memoryFreeMiB: figures.memoryFreeMiB - (takenMiB.get(name) ?? 0) },
    };
  });
  return { ...snapshot, hosts, vms };
}

/** Keeps one copy of each VM that uses memory, and the copies on the targets of migrations. */
function withoutOldCopies(vms: readonly VmObservation[], arrivals: readonly Arrival[]): readonly VmObservation[] {
  const rankOf = ({ isLastSeen, power }: VmObservation): number => (isLastSeen ? 0 : power === "running" ? 2 : 1);
  const active = vms.filter(holdsMemory);
  const best = new Map<VmId, VmObservation>();
  for (const vm of active) {
    const known = best.get(vm.id);
    if (known === undefined || rankOf(vm) > rankOf(known)) best.set(vm.id, vm);
  }
  const targets = new Map(arrivals.map(({ vm, target }) => [vm, target]));
  return active.filter((vm) => best.get(vm.id) === vm || targets.get(vm.id) === vm.host);
}

/** Saves the placement: it can fail only after every host has less room left than the largest VM needs. */
function surelyFits({ hosts, vms }: Failure, left: ReadonlyMap<HostName, number>): boolean {
  if (vms.some(({ hasHugePages }) => hasHugePages === true)) return false;
  const sizes = vms.map(ordinaryMemoryMiB);
  const largestMiB = sizes.reduce((most, size) => Math.max(most, size), 0);
  let missingMiB = sum(sizes);
  for (const [host, leftMiB] of left) {
    if (missingMiB <= 0) break;
    if (!hosts.includes(host)) missingMiB -= Math.max(0, leftMiB - largestMiB);
  }
  return missingMiB <= 0;
}

function vmsWithoutRoom(
  { hosts, vms }: Failure,
  snapshot: Snapshot,
  { arrivals = [], ranksOf }: ReserveChange,
): readonly VmId[] {
  const [host, ...others] = hosts;
  const failed: Snapshot = {
    ...snapshot,
    hosts: snapshot.hosts.filter(({ name }) => !others.includes(name)),
    vms: [...snapshot.vms.filter((vm) => !hosts.includes(vm.host)), ...vms.map((vm) => ({ ...vm, host }))],
  };
  const verdictOf = () => ({ checks: [], predicted: noPrediction });
  return planFailover({ host, snapshot: failed, arrivals, verdictOf, ranks: ranksOf?.(vms) }).lost.map(({ vm }) => vm);
}

function lossText({ hosts, vms }: Failure, lost: number): string {
  const fails = hosts.length === 1 ? `${hosts[0]} fails` : `${hosts.length} hosts fail`;
  return `if ${fails}, ${lost} of ${countText(vms.length, "VM")} cannot restart`;
}

function shortageText(failure: Failure, lost: readonly VmId[], snapshot: Snapshot): string {
  const { hosts, vms, spareMiB } = failure;
  const lacksPages = vms.some(({ id, hasHugePages }) => hasHugePages === true && lost.includes(id));
  const cause =
    spareMiB < 0
      ? `the other hosts lack ${memoryText(-spareMiB)} of memory`
      : lacksPages
        ? "the other hosts have too few free huge pages"
        : "no single host has enough free memory";
  const quarantined = snapshot.hosts
    .filter(({ name, quarantine }) => quarantine !== undefined && !hosts.includes(name))
    .map(({ name }) => name);
  const remark = quarantined.length === 0 ? "" : `; in quarantine and not counted: ${listText(quarantined)}`;
  return `${lossText(failure, lost.length)}: ${cause}${remark}`;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
