/** The points for traffic during one search, with the caches that large clusters need. */
import type { TrafficCosts } from "../placement/traffic-costs.ts";
import type { Affinities } from "../search/score-table.ts";

/** Peers below this share of a VM's largest stream do not decide where the VM belongs. */
const closeShare = 0.2;

/** The figures of the placement before the first move, which all searches of a plan share. */
interface Start {
  readonly total: number;
  readonly points: Float64Array;
  /** NaN: not calculated yet. */
  readonly gains: Float64Array;
}

const starts = new WeakMap<TrafficCosts, Start>();

export class TrafficPoints implements Affinities {
  readonly costs: TrafficCosts;
  total: number;
  readonly #places: Int32Array;
  readonly #start: Start;
  /** 1 if the VM or one of its peers has moved. */
  readonly #isChanged: Uint8Array;
  /** Points of one VM by zone, for hosts without its peers. An entry is valid if its stamp is the current one. */
  readonly #ofZones: number[] = [];
  readonly #zoneStamps: number[] = [];
  readonly #nearStamps: Int32Array;
  #stamp = 0;
  #cachedVm = -1;

  /** @param places belongs to the caller, who calls `willMove` before each change. */
  constructor(costs: TrafficCosts, places: Int32Array, hostCount: number) {
    this.costs = costs;
    this.#places = places;
    this.#start = starts.get(costs) ?? {
      total: costs.total(places),
      points: Float64Array.from(places, (host, vm) => costs.pointsAt(vm, host, places)),
      gains: new Float64Array(places.length).fill(Number.NaN),
    };
    starts.set(costs, this.#start);
    this.total = this.#start.total;
    this.#isChanged = new Uint8Array(places.length);
    this.#nearStamps = new Int32Array(hostCount);
  }

  at(vm: number, host: number): number {
    if (this.#isChanged[vm] === 0 && host === this.#places[vm]) return this.#start.points[vm] ?? 0;
    return this.costs.pointsAt(vm, host, this.#places);
  }

  /** Like `at`, but faster for many targets of one VM. */
  atTarget(vm: number, host: number): number {
    if (vm !== this.#cachedVm) {
      this.#cachedVm = vm;
      this.#stamp += 1;
      for (const near of this.costs.nearHosts(vm, this.#places)) this.#nearStamps[near] = this.#stamp;
    }
    if (this.#nearStamps[host] === this.#stamp) return this.at(vm, host);
    const zone = this.costs.zoneOf(host);
    if (this.#zoneStamps[zone] !== this.#stamp) {
      this.#zoneStamps[zone] = this.#stamp;
      this.#ofZones[zone] = this.at(vm, host);
    }
    return this.#ofZones[zone] ?? 0;
  }

  /** The most that the VM's traffic gains on the host of a close peer or beside a gateway. */
  likelyGain(vm: number): number {
    const { gains } = this.#start;
    const isUnchanged = this.#isChanged[vm] === 0;
    if (isUnchanged && !Number.isNaN(gains[vm])) return gains[vm] ?? 0;
    const present = this.at(vm, this.#places[vm] ?? 0);
    let least = present;
    if (present > 0) for (const host of this.closeHosts(vm)) least = Math.min(least, this.at(vm, host));
    if (isUnchanged) gains[vm] = present - least;
    return present - least;
  }

  closeHosts(vm: number): readonly number[] {
    return this.costs.nearHosts(vm, this.#places, closeShare);
  }

  peersOf(vm: number): readonly number[] {
    return this.costs.peersOf(vm, closeShare);
  }

  hostsBeside(host: number): readonly number[] {
    return this.costs.hostsBeside(host);
  }

  /** @returns the change of the total if the two VMs swap their hosts. */
  afterSwap(one: number, other: number): number {
    const { costs } = this;
    const places = this.#places;
    const [source = 0, target = 0] = [places[one], places[other]];
    const first = this.at(one, target) - this.at(one, source);
    places[one] = target;
    const second = costs.pointsAt(other, source, places) - costs.pointsAt(other, target, places);
    places[one] = source;
    return first + second;
  }

  willMove(vm: number, host: number): void {
    this.total += this.at(vm, host) - this.at(vm, this.#places[vm] ?? 0);
    this.#cachedVm = -1;
    this.#isChanged[vm] = 1;
    for (const peer of this.costs.peersOf(vm)) this.#isChanged[peer] = 1;
  }
}
