/**
 * Simulates one cluster with one policy in steps of one minute. An overloaded host divides its CPU time between its VMs
 * in proportion to their demand. A move uses memory and CPU time on
 * both hosts until it ends. The number of concurrent moves per host is limited like in the controller.
 */
import type { Snapshot } from "@trunkline/model";
import { snapshotOf } from "../cluster-snapshot.ts";
import { pointsOfVm } from "../drs-optimum/points.ts";
import { moveSeconds, sentRatio } from "../settled-plan.ts";
import type { VmSize } from "./workload.ts";

export interface HostSize {
  readonly threads: number;
  readonly memoryMiB: number;
}

/** `use`: the CPU time that VMs received. `demand`: also the time in which they waited. */
export type Reading = "use" | "demand";

export interface Move {
  readonly vm: number;
  readonly target: number;
}

export interface Departure {
  readonly vm: number;
  readonly host: number;
  readonly minute: number;
}

export interface Totals {
  askedThreadS: number;
  unmetThreadS: number;
  /** Demand above the capacity of all hosts together, which no placement can serve. */
  excessThreadS: number;
  moveThreadS: number;
  moves: number;
  movedMiB: number;
  /** Moves back to a host that the VM left within the last hour. */
  flaps: number;
  /** Moves of a VM that was already moved within the last hour. */
  restless: number;
  scores: number;
  minutes: number;
  /** Moves that were never started, because their target did not become free. */
  dropped: number;
}

interface RunningMove extends Move {
  readonly source: number;
  readonly minutes: number;
  leftMinutes: number;
  readonly threads: number;
}

export class DayWorld {
  readonly hosts: readonly HostSize[];
  readonly totals: Totals = {
    askedThreadS: 0,
    unmetThreadS: 0,
    excessThreadS: 0,
    moveThreadS: 0,
    moves: 0,
    movedMiB: 0,
    flaps: 0,
    restless: 0,
    scores: 0,
    minutes: 0,
    dropped: 0,
  };
  readonly #vms: readonly VmSize[];
  readonly #placement: Int32Array;
  readonly #freeMiB: Float64Array;
  /** Received threads per VM in the last minute, and threads used by moves per host. */
  readonly #received: Float64Array;
  readonly #waited: Float64Array;
  readonly #moveLoad: Float64Array;
  #waiting: Move[] = [];
  #running: RunningMove[] = [];
  readonly #departures: Departure[] = [];
  #minute = 0;

  constructor(hosts: readonly HostSize[], vms: readonly VmSize[], placement: readonly number[]) {
    this.hosts = hosts;
    this.#vms = vms;
    this.#placement = Int32Array.from(placement);
    this.#received = new Float64Array(vms.length);
    this.#waited = new Float64Array(vms.length);
    this.#moveLoad = new Float64Array(hosts.length);
    this.#freeMiB = Float64Array.from(hosts, ({ memoryMiB }) => memoryMiB);
    for (const [vm, host] of placement.entries()) this.#free(host, -(vms[vm]?.memoryMiB ?? 0));
  }

  get isMoving(): boolean {
    return this.#waiting.length > 0 || this.#running.length > 0;
  }

  request(moves: readonly Move[]): void {
    this.#waiting.push(...moves);
  }

  pass(demand: Float64Array): void {
    this.#startMoves();
    this.#share(demand);
    this.#rate(demand);
    this.#endMoves();
    this.#minute += 1;
  }

  observed(reads: Reading = "demand"): Snapshot {
    const hosts = this.hosts.map((host, index) => ({ ...host, ownThreads: this.#moveLoad[index] ?? 0 }));
    const vms = this.#vms.map(({ vcpus, memoryMiB }, index) => ({
      vcpus,
      memoryMiB,
      threads: this.#received[index] ?? 0,
      waitingThreads: reads === "use" ? 0 : (this.#waited[index] ?? 0),
      host: this.#placement[index] ?? 0,
    }));
    return snapshotOf(hosts, vms, firstMs + this.#minute * 60_000);
  }

  departedWithin(minutes: number): readonly Departure[] {
    return this.#departures.filter(({ minute }) => this.#minute - minute < minutes);
  }

  #startMoves(): void {
    const waiting: Move[] = [];
    for (const move of this.#waiting) if (!this.#start(move)) waiting.push(move);
    this.#waiting = waiting;
    if (this.#running.length > 0 || waiting.length === 0) return;
    this.totals.dropped += waiting.length;
    this.#waiting = [];
  }

  #start({ vm, target }: Move): boolean {
    const source = this.#placement[vm] ?? 0;
    const memoryMiB = this.#vms[vm]?.memoryMiB ?? 0;
    if (source === target) return true;
    const busy = (host: number, end: "source" | "target"): boolean =>
      this.#running.filter((move) => move[end] === host).length >= movesOfHost;
    if (busy(source, "source") || busy(target, "target")) return false;
    if (this.#running.some((move) => move.vm === vm) || (this.#freeMiB[target] ?? 0) < memoryMiB) return false;
    this.#free(target, -memoryMiB);
    const seconds = moveSeconds(memoryMiB);
    const minutes = Math.max(1, Math.ceil(seconds / 60));
    this.#running.push({
      vm,
      source,
      target,
      minutes,
      leftMinutes: minutes,
      threads: (moveThreads * seconds) / 60 / minutes,
    });
    this.#count(vm, target, memoryMiB * sentRatio);
    return true;
  }

  #count(vm: number, target: number, sentMiB: number): void {
    const { totals } = this;
    totals.moves += 1;
    totals.movedMiB += sentMiB;
    const recent = this.departedWithin(hourMinutes).filter((each) => each.vm === vm);
    if (recent.length > 0) totals.restless += 1;
    if (recent.some(({ host }) => host === target)) totals.flaps += 1;
  }

  #endMoves(): void {
    const going: RunningMove[] = [];
    for (const move of this.#running) {
      move.leftMinutes -= 1;
      if (move.leftMinutes > 0) {
        going.push(move);
        continue;
      }
      const { vm, source, target } = move;
      this.#placement[vm] = target;
      this.#free(source, this.#vms[vm]?.memoryMiB ?? 0);
      this.#departures.push({ vm, host: source, minute: this.#minute });
    }
    this.#running = going;
    while ((this.#departures[0]?.minute ?? this.#minute) < this.#minute - hourMinutes) this.#departures.shift();
  }

  #share(demand: Float64Array): void {
    this.#moveLoad.fill(0);
    for (const { source, target, threads } of this.#running)
      for (const host of [source, target]) this.#moveLoad[host] = (this.#moveLoad[host] ?? 0) + threads;
    const demandByHost = this.#demandByHost(demand);
    for (let vm = 0; vm < this.#received.length; vm += 1) {
      const host = this.#placement[vm] ?? 0;
      const part = Math.min(
        1,
        ((this.hosts[host]?.threads ?? 0) - (this.#moveLoad[host] ?? 0)) / (demandByHost[host] ?? 1),
      );
      this.#received[vm] = (demand[vm] ?? 0) * part;
      this.#waited[vm] = (demand[vm] ?? 0) * (1 - part);
    }
    const sum = (values: Float64Array): number => values.reduce((total, value) => total + value, 0);
    this.totals.askedThreadS += 60 * sum(demand);
    const threads = this.hosts.reduce((total, host) => total + host.threads, 0);
    this.totals.excessThreadS += 60 * Math.max(0, sum(demand) - threads);
    this.totals.unmetThreadS += 60 * (sum(demand) - sum(this.#received));
    this.totals.moveThreadS += 60 * sum(this.#moveLoad);
  }

  /** The balancer's score, calculated from demand instead of received CPU time. */
  #rate(demand: Float64Array): void {
    const demandByHost = this.#demandByHost(demand);
    const all = demand.reduce((sum, value) => sum + value, 0);
    const allMiB = this.#vms.reduce((sum, { memoryMiB }) => sum + memoryMiB, 0);
    let lost = 0;
    for (const [vm, { memoryMiB }] of this.#vms.entries()) {
      const host = this.#placement[vm] ?? 0;
      const { threads, memoryMiB: capacityMiB } = this.hosts[host] ?? { threads: 1, memoryMiB: 1 };
      const weight = ((demand[vm] ?? 0) / all + memoryMiB / allMiB) / 2;
      const cpuRatio = ((demandByHost[host] ?? 0) + (this.#moveLoad[host] ?? 0)) / threads;
      lost += weight * pointsOfVm(cpuRatio, 1 - (this.#freeMiB[host] ?? 0) / capacityMiB);
    }
    this.totals.scores += 100 - lost;
    this.totals.minutes += 1;
  }

  #demandByHost(demand: Float64Array): Float64Array {
    const demandByHost = new Float64Array(this.hosts.length);
    for (const [vm, host] of this.#placement.entries())
      demandByHost[host] = (demandByHost[host] ?? 0) + (demand[vm] ?? 0);
    return demandByHost;
  }

  #free(host: number, memoryMiB: number): void {
    this.#freeMiB[host] = (this.#freeMiB[host] ?? 0) + memoryMiB;
  }
}

const hourMinutes = 60;
export const firstMs = 1_800_000_000_000;
/** Default limit of the controller, separately for incoming and outgoing moves. */
const movesOfHost = 2;
/** CPU usage of a move on each of the two hosts. */
const moveThreads = 1;
