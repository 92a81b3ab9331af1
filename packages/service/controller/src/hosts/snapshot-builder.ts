/**
 * Builds host readings from surveys, and a cluster snapshot from all readings. Pure.
 *
 * Invariants:
 * - Readings are immutable, and new ones reuse unchanged parts.
 * - Figures and VMs of a silent host keep their values and times.
 * - A rate requires two increasing counter values of the same VM on the same host.
 */
import { defined, ordinaryMemoryMiB, holdsMemory } from "@trunkline/model";
import type {
  Automation,
  HostFigures,
  HostObservation,
  HostReach,
  Inventory,
  InventoryHost,
  NetworkLink,
  ResourcePool,
  Rule,
  Snapshot,
  VmId,
  VmObservation,
} from "@trunkline/model";
import type { HostSurvey, VmSurvey } from "@trunkline/ports";

const limits = {
  /** Minimum time between two counter values for a rate, because libvirt reads the VMs one after the other. */
  rateWindowMs: 500,
} as const;

export interface HostReading {
  readonly observation: HostObservation;
  readonly vms: readonly VmObservation[];
  /** Start of the next rate interval. Undefined before the first answer. */
  readonly baseline: Baseline | undefined;
}

export interface Answer {
  readonly survey: HostSurvey;
  readonly at: string;
  readonly atMs: number;
}

export interface Silence {
  readonly since: string;
  readonly why: string;
  readonly hint?: string | undefined;
}

interface Baseline {
  readonly atMs: number;
  readonly cpuBusyNs: number | undefined;
  readonly vms: readonly VmObservation[];
  /**
   * Processor time, received and sent bytes, and time without a processor of each VM; NaN if unknown. A flat array costs the garbage collector less
   * than objects.
   */
  readonly counters: readonly number[];
}

const countersOfVm = 4;

export function unasked({ name, uri }: InventoryHost): HostReading {
  const observation: HostObservation = {
    name,
    uri,
    reach: { kind: "not-asked-yet" },
    observedAt: null,
    figures: null,
    maintenance: "no",
  };
  return { observation, vms: [], baseline: undefined };
}

/** The memory size from the inventory takes precedence over libvirt's. */
export function withAnswer(before: HostReading, host: InventoryHost, { survey, at, atMs }: Answer): HostReading {
  const elapsedMs = before.baseline === undefined ? 0 : atMs - before.baseline.atMs;
  // Events can cause two surveys in quick succession, which are too close for a rate.
  const isTooSoon = before.baseline !== undefined && elapsedMs < limits.rateWindowMs;
  const rates = isTooSoon ? keptRates(before) : freshRates(before.baseline, elapsedMs);
  const vms = survey.vms.map((vm, index) => observationOf(vm, at, rates.ofVm(vm, index)));
  return {
    observation: {
      ...before.observation,
      reach: isUp,
      observedAt: at,
      figures: figuresOf(survey, host, rates.ofHost(survey)),
    },
    vms,
    baseline: isTooSoon
      ? before.baseline
      : { atMs, cpuBusyNs: survey.cpuBusyNs, vms, counters: countersOf(survey.vms) },
  };
}

/** Keeps the start time of an ongoing silence. */
export function withSilence(before: HostReading, { since, why, hint }: Silence): HostReading {
  const { reach } = before.observation;
  const next: HostReach = {
    kind: "unreachable",
    since: reach.kind === "unreachable" ? reach.since : since,
    why,
    hint,
  };
  return {
    observation: { ...before.observation, reach: next },
    vms: reach.kind === "up" ? before.vms.map((vm) => ({ ...vm, isLastSeen: true })) : before.vms,
    // A rate over the silent period would not be current.
    baseline: undefined,
  };
}

export interface SnapshotContext {
  readonly sequence: number;
  readonly takenAt: string;
  readonly inventory: Inventory;
  readonly links?: readonly NetworkLink[];
  readonly automation: Automation;
  readonly rules: readonly Rule[];
  readonly pools?: readonly ResourcePool[];
}

export function snapshotOf(readings: readonly HostReading[], surroundings: SnapshotContext): Snapshot {
  const vms: VmObservation[] = [];
  for (const reading of readings) for (const vm of reading.vms) vms.push(vm);
  return { version: 1, ...surroundings, hosts: readings.map(({ observation }) => observation), vms };
}

const isUp: HostReach = { kind: "up" };

interface VmRates {
  readonly cpuUsedRatio: number | null;
  readonly cpuWaitRatio?: number | null | undefined;
  readonly rxBps: number | null;
  readonly txBps: number | null;
}

interface Rates {
  readonly ofHost: (survey: HostSurvey) => number | null;
  readonly ofVm: (vm: VmSurvey, index: number) => VmRates;
}

const noRates: VmRates = { cpuUsedRatio: null, rxBps: null, txBps: null };

function keptRates({ observation, vms }: HostReading): Rates {
  const known = new Map(vms.map((vm) => [vm.id, vm]));
  return {
    ofHost: () => observation.figures?.cpuUsedRatio ?? null,
    ofVm: (vm) => (vm.power === "running" ? (known.get(vm.id) ?? noRates) : noRates),
  };
}

function freshRates(baseline: Baseline | undefined, elapsedMs: number): Rates {
  const placeOf = placesIn(baseline?.vms ?? []);
  const counters = baseline?.counters ?? [];
  return {
    ofHost: ({ cpuBusyNs, cpuThreads }) => share(baseline?.cpuBusyNs, cpuBusyNs, elapsedMs, cpuThreads),
    ofVm: (vm, index) => {
      const place = vm.power === "running" ? placeOf(vm.id, index) : undefined;
      if (place === undefined) return noRates;
      const first = place * countersOfVm;
      return {
        cpuUsedRatio: share(counters[first], vm.cpuTimeNs, elapsedMs, vm.vcpus),
        rxBps: bitRate(counters[first + 1], vm.rxBytes, elapsedMs),
        txBps: bitRate(counters[first + 2], vm.txBytes, elapsedMs),
        cpuWaitRatio: share(counters[first + 3], vm.cpuWaitNs, elapsedMs, vm.vcpus),
      };
    },
  };
}

function countersOf(vms: readonly VmSurvey[]): readonly number[] {
  const counters: number[] = [];
  for (const { cpuTimeNs, rxBytes, txBytes, cpuWaitNs } of vms)
    counters.push(cpuTimeNs ?? Number.NaN, rxBytes ?? Number.NaN, txBytes ?? Number.NaN, cpuWaitNs ?? Number.NaN);
  return counters;
}

/** Fast path: hosts list their VMs in the same order until one is added or removed. */
function placesIn(vms: readonly VmObservation[]): (id: VmId, index: number) => number | undefined {
  let places: ReadonlyMap<VmId, number> | undefined;
  return (id, index) => {
    if (vms[index]?.id === id) return index;
    places ??= new Map(vms.map((vm, place) => [vm.id, place]));
    return places.get(id);
  };
}

/** Returns the used share of the processors. Limited to 1, because the emulator's own threads also count. */
function share(
  beforeNs: number | undefined,
  nowNs: number | undefined,
  elapsedMs: number,
  processors: number,
): number | null {
  const usedNs = growth(beforeNs, nowNs);
  if (usedNs === undefined || processors <= 0 || elapsedMs <= 0) return null;
  return Math.min(1, usedNs / (elapsedMs * nsPerMs * processors));
}

function bitRate(beforeBytes: number | undefined, nowBytes: number | undefined, elapsedMs: number): number | null {
  const bytes = growth(beforeBytes, nowBytes);
  return bytes === undefined || elapsedMs <= 0 ? null : (bytes * bitsPerByte * msPerS) / elapsedMs;
}

function growth(before: number | undefined, now: number | undefined): number | undefined {
  return before === undefined || now === undefined || !(now >= before) ? undefined : now - before;
}

function figuresOf(survey: HostSurvey, host: InventoryHost, cpuUsedRatio: number | null): HostFigures {
  const memoryMiB = host.memoryMiB ?? survey.memoryMiB;
  return {
    hostname: survey.hostname,
    hostUuid: survey.hostUuid,
    arch: survey.arch,
    libvirtVersion: survey.libvirtVersion,
    hypervisorVersion: survey.hypervisorVersion,
    cpuThreads: host.cpuThreads ?? survey.cpuThreads,
    ...defined({ threadsPerCore: survey.threadsPerCore, numaNodes: survey.numaNodes, cpuSpeed: host.cpuSpeed }),
    // libvirt cannot measure the load of only those threads that are reserved for VMs.
    cpuUsedRatio: host.cpuThreads === undefined ? cpuUsedRatio : null,
    memoryMiB,
    memoryFreeMiB: Math.min(survey.memoryFreeMiB, memoryMiB),
    memoryAssignedMiB: survey.vms.reduce((sum, vm) => (holdsMemory(vm) ? sum + ordinaryMemoryMiB(vm) : sum), 0),
    ...defined({ hugePages: survey.hugePages }),
  };
}

const hugePages = { hasHugePages: true } as const;

/** The fields are listed, because a spread takes three times as long and this runs for every VM every few seconds. */
function observationOf(vm: VmSurvey, at: string, rates: VmRates): VmObservation {
  return {
    id: vm.id,
    name: vm.name,
    host: vm.host,
    ...(vm.manager === undefined ? undefined : { manager: vm.manager }),
    power: vm.power,
    reason: vm.reason,
    memoryMiB: vm.memoryMiB,
    macs: vm.macs,
    persistent: vm.persistent,
    ...(vm.hasHugePages === true ? hugePages : undefined),
    ...(vm.hugePageKiB === undefined ? undefined : { hugePageKiB: vm.hugePageKiB }),
    vcpus: vm.vcpus,
    cpuUsedRatio: rates.cpuUsedRatio,
    cpuWaitRatio: rates.cpuWaitRatio ?? null,
    memoryInUseMiB: vm.memoryInUseMiB ?? null,
    rxBps: rates.rxBps,
    txBps: rates.txBps,
    observedAt: at,
    isLastSeen: false,
  };
}

const nsPerMs = 1_000_000;
const msPerS = 1_000;
const bitsPerByte = 8;
