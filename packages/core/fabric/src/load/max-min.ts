/**
 * Calculates weighted max-min fair rates by progressive filling (Bertsekas and Gallager, "Data Networks", 2nd edition,
 * section 6.5.2): all rates grow in proportion to their weights until a link is full or the flow reaches its cap.
 * `shares` gives the part of a flow on each link.
 *
 * The common level (rate divided by weight) only rises, and so does the level at which a link is full, because stopped
 * flows leave room for others. Links therefore wait in a heap with a lower bound of their level, which is updated when
 * they reach the top. The cost is O(P log L) for P crossings and L links.
 *
 * Invariants, except for rounding:
 * - No link exceeds its capacity, and no flow exceeds its cap.
 * - Each flow is at its cap, or crosses a full link on which no flow has a higher level.
 */
import { assert } from "@trunkline/model";

/** Binary heap of links, sorted by the level at which each link is full, then by number. */
class LevelHeap {
  readonly #links: Int32Array;
  readonly #levels: Float64Array;
  #size = 0;

  constructor(capacity: number) {
    this.#links = new Int32Array(capacity);
    this.#levels = new Float64Array(capacity);
  }

  get lowest(): number {
    return this.#size === 0 ? Infinity : (this.#levels[0] ?? Infinity);
  }

  push(link: number, level: number): void {
    assert(this.#size < this.#links.length, "a link is queued only once");
    let at = this.#size;
    this.#size += 1;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!this.#isBefore(link, level, parent)) break;
      this.#copy(parent, at);
      at = parent;
    }
    this.#put(at, link, level);
  }

  pop(): number {
    assert(this.#size > 0, "the queue is not empty");
    const first = this.#links[0] ?? 0;
    this.#size -= 1;
    const [link, level] = [this.#links[this.#size] ?? 0, this.#levels[this.#size] ?? 0];
    let at = 0;
    for (let child = 1; child < this.#size; child = 2 * at + 1) {
      const right = child + 1;
      const isRightFirst =
        right < this.#size && this.#isBefore(this.#links[right] ?? 0, this.#levels[right] ?? 0, child);
      const smaller = isRightFirst ? right : child;
      if (this.#isBefore(link, level, smaller)) break;
      this.#copy(smaller, at);
      at = smaller;
    }
    this.#put(at, link, level);
    return first;
  }

  #isBefore(link: number, level: number, other: number): boolean {
    const otherLevel = this.#levels[other] ?? 0;
    return level < otherLevel || (level === otherLevel && link < (this.#links[other] ?? 0));
  }

  #copy(from: number, to: number): void {
    this.#put(to, this.#links[from] ?? 0, this.#levels[from] ?? 0);
  }

  #put(at: number, link: number, level: number): void {
    this.#links[at] = link;
    this.#levels[at] = level;
  }
}

export interface FairFlow {
  /** Indexes of the links in the list of capacities, without duplicates. */
  readonly path: readonly number[];
  /** Part of the flow on each link of `path`. Defaults to the whole flow. */
  readonly shares?: readonly number[];
  readonly capBps?: number;
  readonly weight?: number;
}

export interface FairRates {
  /** Rate of each flow, in the order of the flows. Infinity for a flow without any limit. */
  readonly ratesBps: Float64Array;
  /** The limit of each flow: the index of a link, `stoppedByCap` or `stoppedByNothing`. */
  readonly stoppedBy: Int32Array;
}

export const stoppedByCap = -1;
export const stoppedByNothing = -2;

/** @param capacitiesBps by link. Infinity for links that never limit a flow. */
export function maxMin(flows: readonly FairFlow[], capacitiesBps: readonly number[] | Float64Array): FairRates {
  const [only] = flows;
  if (only !== undefined && flows.length === 1) return alone(only, capacitiesBps);
  const filling = new Filling(flows, capacitiesBps);
  filling.run();
  return { ratesBps: filling.ratesBps, stoppedBy: filling.stoppedBy };
}

/** Fast path for a single flow, which the analysis of hash results uses very often. */
function alone(flow: FairFlow, capacitiesBps: readonly number[] | Float64Array): FairRates {
  refuseNonsense(flow, capacitiesBps.length);
  let bps = flow.capBps ?? Infinity;
  let by = bps === Infinity ? stoppedByNothing : stoppedByCap;
  for (let at = 0; at < flow.path.length; at += 1) {
    const link = flow.path[at] ?? 0;
    const share = flow.shares?.[at] ?? 1;
    const mostBps = share === 0 ? Infinity : (capacitiesBps[link] ?? 0) / share;
    const isTie = mostBps === bps && bps < Infinity && (by < 0 || link < by);
    if (mostBps < bps || isTie) [bps, by] = [mostBps, link];
  }
  return { ratesBps: Float64Array.of(bps), stoppedBy: Int32Array.of(by) };
}

function refuseNonsense(flow: FairFlow, links: number): void {
  assert((flow.weight ?? 1) > 0, "a weight is positive");
  assert(!((flow.capBps ?? 0) < 0), "a cap is not negative");
  for (let at = 0; at < flow.path.length; at += 1) {
    const link = flow.path[at] ?? links;
    assert(link >= 0 && link < links, "a path names links that have a capacity");
    assert((flow.shares?.[at] ?? 1) >= 0, "a share is not negative");
  }
}

class Filling {
  readonly ratesBps: Float64Array;
  readonly stoppedBy: Int32Array;
  readonly #flows: readonly FairFlow[];
  readonly #capacitiesBps: readonly number[] | Float64Array;
  /**
   * The flows of link l are #members[#first[l]] up to, but excluding, #members[#first[l + 1]]. #shares has the same
   * indexes.
   */
  readonly #first: Int32Array;
  readonly #members: Int32Array;
  readonly #shares: Float64Array;
  readonly #isStopped: Uint8Array;
  readonly #stoppedBps: Float64Array;
  /** Increase of the link's load per level: the sum of weight times share over all growing flows. */
  readonly #growth: Float64Array;
  readonly #growing: Int32Array;
  /** Value of #growth at the last complete summation. */
  readonly #summed: Float64Array;
  #level = 0;

  constructor(flows: readonly FairFlow[], capacitiesBps: readonly number[] | Float64Array) {
    const links = capacitiesBps.length;
    this.#flows = flows;
    this.#capacitiesBps = capacitiesBps;
    this.ratesBps = new Float64Array(flows.length);
    this.stoppedBy = new Int32Array(flows.length).fill(stoppedByNothing);
    this.#isStopped = new Uint8Array(flows.length);
    this.#first = new Int32Array(links + 1);
    this.#stoppedBps = new Float64Array(links);
    this.#growth = new Float64Array(links);
    this.#growing = new Int32Array(links);
    for (const flow of flows) {
      refuseNonsense(flow, links);
      this.#eachCrossing(flow, (link) => {
        this.#growing[link] = get(this.#growing, link) + 1;
      });
    }
    for (let link = 0; link < links; link += 1)
      this.#first[link + 1] = get(this.#first, link) + get(this.#growing, link);
    this.#members = new Int32Array(get(this.#first, links));
    this.#shares = new Float64Array(this.#members.length);
    const filled = this.#first.slice();
    flows.forEach((flow, at) => {
      this.#eachCrossing(flow, (link, share) => {
        const place = get(filled, link);
        filled[link] = place + 1;
        this.#members[place] = at;
        this.#shares[place] = share;
        this.#growth[link] = get(this.#growth, link) + share * (flow.weight ?? 1);
      });
    });
    this.#summed = this.#growth.slice();
  }

  run(): void {
    const capped = this.#byCapLevel();
    const heap = new LevelHeap(this.#capacitiesBps.length);
    for (let link = 0; link < this.#capacitiesBps.length; link += 1)
      if (get(this.#growing, link) > 0) heap.push(link, this.#fullAt(link));
    let nextCapped = 0;
    for (;;) {
      while (nextCapped < capped.length && get(this.#isStopped, get(capped, nextCapped)) === 1) nextCapped += 1;
      const flow = nextCapped < capped.length ? get(capped, nextCapped) : undefined;
      const capLevel = flow === undefined ? Infinity : this.#capLevel(flow);
      if (heap.lowest < Infinity && heap.lowest <= capLevel) this.#meetLink(heap);
      else if (flow === undefined) break;
      else {
        this.#level = Math.max(this.#level, capLevel);
        this.#stop(flow, this.#flows[flow]?.capBps ?? 0, stoppedByCap);
      }
    }
    for (let at = 0; at < this.#flows.length; at += 1) if (get(this.#isStopped, at) === 0) this.ratesBps[at] = Infinity;
  }

  #meetLink(heap: LevelHeap): void {
    const waited = heap.lowest;
    const link = heap.pop();
    if (get(this.#growing, link) === 0) return;
    const level = this.#fullAt(link);
    if (level > waited) {
      heap.push(link, level);
      return;
    }
    this.#level = Math.max(this.#level, level);
    for (let place = get(this.#first, link); place < get(this.#first, link + 1); place += 1) {
      const flow = get(this.#members, place);
      if (get(this.#isStopped, flow) === 0) this.#stop(flow, this.#level * (this.#flows[flow]?.weight ?? 1), link);
    }
  }

  #stop(at: number, rateBps: number, by: number): void {
    const flow = this.#flows[at];
    if (flow === undefined) return;
    this.#isStopped[at] = 1;
    this.ratesBps[at] = rateBps;
    this.stoppedBy[at] = by;
    this.#eachCrossing(flow, (link, share) => {
      this.#stoppedBps[link] = get(this.#stoppedBps, link) + share * rateBps;
      this.#growth[link] = get(this.#growth, link) - share * (flow.weight ?? 1);
      this.#growing[link] = get(this.#growing, link) - 1;
      // Repeated subtraction accumulates rounding errors, so the sum is recalculated each time it has halved.
      if (get(this.#growth, link) * 2 <= get(this.#summed, link)) this.#sumUp(link);
    });
  }

  #sumUp(link: number): void {
    let growth = 0;
    for (let place = get(this.#first, link); place < get(this.#first, link + 1); place += 1) {
      const flow = get(this.#members, place);
      if (get(this.#isStopped, flow) === 0) growth += get(this.#shares, place) * (this.#flows[flow]?.weight ?? 1);
    }
    this.#growth[link] = growth;
    this.#summed[link] = growth;
  }

  #fullAt(link: number): number {
    const leftBps = (this.#capacitiesBps[link] ?? 0) - get(this.#stoppedBps, link);
    return Math.max(this.#level, leftBps / get(this.#growth, link));
  }

  #byCapLevel(): Int32Array {
    const levels = new Float64Array(this.#flows.length);
    const capped: number[] = [];
    this.#flows.forEach((flow, at) => {
      if (flow.capBps === undefined || flow.capBps === Infinity) return;
      levels[at] = this.#capLevel(at);
      capped.push(at);
    });
    return Int32Array.from(capped).sort((left, right) => get(levels, left) - get(levels, right) || left - right);
  }

  #capLevel(at: number): number {
    const flow = this.#flows[at];
    return (flow?.capBps ?? 0) / (flow?.weight ?? 1);
  }

  #eachCrossing(flow: FairFlow, visit: (link: number, share: number) => void): void {
    for (let at = 0; at < flow.path.length; at += 1) {
      const share = flow.shares?.[at] ?? 1;
      if (share > 0) visit(flow.path[at] ?? 0, share);
    }
  }
}

const get = (from: Int32Array | Float64Array | Uint8Array, at: number): number => from[at] ?? 0;
