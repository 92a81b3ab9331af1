/**
 * The data center of the PlanetLab examples of CloudSim 3.0.3, with the metrics of Beloglazov and Buyya (Concurrency
 * and Computation: Practice and Experience 24(13), 2012). A policy decides every five minutes. Any number of migrations
 * run at once, hosts switch on and off at no cost, and a host without load draws no power.
 */
import { TrunklineError } from "@trunkline/model";
import type { MovingCluster } from "../drs-day/our-policy.ts";
import type { Departure, Move } from "../drs-day/world.ts";
import type { Trace } from "./traces.ts";

/**
 * `stock`: like CloudSim, which removes a VM when its demand reaches 0, and checks memory only when it creates a VM.
 * `kept`: VMs stay.
 */
export const ruleSets = ["stock", "kept"] as const;
export type RuleSet = (typeof ruleSets)[number];

export interface Machine {
  readonly index: number;
  readonly coreMips: number;
  readonly mips: number;
  /** Power at 0, 10, … 100 % of the capacity. */
  readonly watts: readonly number[];
}

export interface Guest {
  readonly index: number;
  readonly mips: number;
  readonly memoryMB: number;
  readonly trace: Trace;
  host: Machine;
  demandMips: number;
}

export interface Metrics {
  readonly kwh: number;
  readonly migrations: number;
  /** SLATAH: share of the time in which an active host gives its VMs less than they demand. */
  readonly shortRatio: number;
  /** PDM: share of the demand that VMs lose while they migrate. */
  readonly degradedRatio: number;
  /** ESV: the product of energy, SLATAH and PDM. */
  readonly esv: number;
  readonly activeHosts: number;
}

export const stepS = 300;

export class DataCenter implements MovingCluster {
  readonly hosts: readonly Machine[];
  vms: readonly Guest[];
  step = -1;
  readonly #all: readonly Guest[];
  readonly #rules: RuleSet;
  readonly #departures: Departure[] = [];
  #requested: Move[] = [];
  readonly #sums = { joules: 0, activeS: 0, shortS: 0, demandMi: 0, degradedMi: 0 };

  constructor(traces: readonly Trace[], rules: RuleSet, hostCount = 800) {
    this.#rules = rules;
    this.hosts = Array.from({ length: hostCount }, (_, index) => {
      const model = index % 2 === 0 ? g4 : g5;
      return { ...model, index, mips: 2 * model.coreMips };
    });
    this.vms = this.#all = createdVms(traces, this.hosts);
  }

  get isMoving(): boolean {
    return this.#requested.length > 0;
  }

  request(moves: readonly Move[]): void {
    this.#requested.push(...moves);
  }

  departedWithin(minutes: number): readonly Departure[] {
    return this.#departures.filter(({ minute }) => (this.step * stepS) / 60 - minute < minutes);
  }

  beginStep(): void {
    this.step += 1;
    for (const vm of this.vms) vm.demandMips = vm.mips * (vm.trace[this.step] ?? 0);
    if (this.#rules === "stock" && this.step > 0) this.vms = this.vms.filter(({ demandMips }) => demandMips > 0);
  }

  /** Carries out the requested migrations, and counts the time until the next step. */
  endStep(): void {
    const before = this.#loads();
    const [leavingS, arrivingS] = [new Float64Array(this.hosts.length), new Float64Array(this.hosts.length)];
    for (const { vm: index, target } of this.#requested) {
      const [vm, host] = [this.#all[index], this.hosts[target]];
      if (vm === undefined || host === undefined || vm.host === host) continue;
      const seconds = vm.memoryMB / copiedMBps;
      this.#sums.degradedMi += migrationLoss * vm.demandMips * seconds;
      if (vm.demandMips > 0) leavingS[vm.host.index] = Math.max(leavingS[vm.host.index] ?? 0, seconds);
      arrivingS[target] = Math.max(arrivingS[target] ?? 0, seconds);
      this.#departures.push({ vm: index, host: vm.host.index, minute: (this.step * stepS) / 60 });
      vm.host = host;
    }
    this.#requested = [];
    const after = this.#loads();
    for (const host of this.hosts) {
      const sourceS = leavingS[host.index] ?? 0;
      const movingS = Math.max(sourceS, arrivingS[host.index] ?? 0);
      // A migrating VM gets less than its demand, so its source counts as short.
      this.#count(host, before.mips[host.index] ?? 0, sourceS, true);
      this.#count(host, before.mips[host.index] ?? 0, movingS - sourceS, before.short.has(host));
      this.#count(host, after.mips[host.index] ?? 0, stepS - movingS, after.short.has(host));
    }
  }

  metrics(): Metrics {
    const { joules, activeS, shortS, demandMi, degradedMi } = this.#sums;
    const [kwh, shortRatio, degradedRatio] = [joules / 3_600_000, shortS / activeS, degradedMi / demandMi];
    const activeHosts = activeS / ((this.step + 1) * stepS);
    const migrations = this.#departures.length;
    return { kwh, migrations, shortRatio, degradedRatio, esv: kwh * shortRatio * degradedRatio, activeHosts };
  }

  #loads(): { readonly mips: Float64Array; readonly short: ReadonlySet<Machine> } {
    const mips = demandByHost(this);
    const capped = this.vms.filter(({ host, demandMips }) => demandMips > host.coreMips).map(({ host }) => host);
    return { mips, short: new Set([...capped, ...this.hosts.filter((host) => (mips[host.index] ?? 0) > host.mips)]) };
  }

  #count(host: Machine, demandMips: number, seconds: number, isShort: boolean): void {
    if (demandMips === 0) return;
    this.#sums.joules += wattsAt(host, demandMips) * seconds;
    this.#sums.activeS += seconds;
    this.#sums.demandMi += demandMips * seconds;
    if (isShort) this.#sums.shortS += seconds;
  }
}

export function demandByHost({ hosts, vms }: Pick<DataCenter, "hosts" | "vms">): Float64Array {
  const mips = new Float64Array(hosts.length);
  for (const { host, demandMips } of vms) mips[host.index] = (mips[host.index] ?? 0) + demandMips;
  return mips;
}

export function wattsAt({ watts, mips }: Machine, demandMips: number): number {
  const at = 10 * Math.min(1, demandMips / mips);
  const [low = 0, high = 0] = [watts[Math.floor(at)], watts[Math.ceil(at)]];
  return low + (high - low) * (at - Math.floor(at));
}

/** Each new VM counts as fully busy, and goes to the host where it adds the least power. */
function createdVms(traces: readonly Trace[], hosts: readonly Machine[]): readonly Guest[] {
  const rooms = hosts.map((host) => ({ host, usedMips: 0, freeMB: hostMemoryMB }));
  return traces.map((trace, index) => {
    const { mips, memoryMB } = vmTypes[Math.floor(index / Math.ceil(traces.length / vmTypes.length))] ?? vmTypes[0];
    const added = ({ host, usedMips }: (typeof rooms)[number]): number =>
      wattsAt(host, usedMips + mips) - (usedMips === 0 ? 0 : wattsAt(host, usedMips));
    const [room] = rooms
      .filter(
        ({ host, usedMips, freeMB }) => mips <= Math.min(host.coreMips, host.mips - usedMips) && memoryMB <= freeMB,
      )
      .sort((one, other) => added(one) - added(other));
    if (room === undefined) throw new TrunklineError("usage.invalid", `${traces.length} VMs do not fit on the hosts`);
    room.usedMips += mips;
    room.freeMB -= memoryMB;
    return { index, mips, memoryMB, trace, host: room.host, demandMips: 0 };
  });
}

/** HP ProLiant ML110 G4 and G5. */
const g4 = { coreMips: 1_860, watts: [86, 89.4, 92.6, 96, 99.5, 102, 106, 108, 112, 114, 117] } as const;
const g5 = { coreMips: 2_660, watts: [93.7, 97, 101, 105, 110, 116, 121, 125, 129, 133, 135] } as const;
const hostMemoryMB = 4_096;
const vmTypes = [
  { mips: 2_500, memoryMB: 870 },
  { mips: 2_000, memoryMB: 1_740 },
  { mips: 1_000, memoryMB: 1_740 },
  { mips: 500, memoryMB: 613 },
] as const;
/** Half of 1 Gbit/s. */
const copiedMBps = 62.5;
const migrationLoss = 0.1;
