/**
 * Calculates the load of flows on each link. Flows are divided over equal paths and request their full rate, so the
 * load may exceed the capacity. Measured loads take precedence over described flows, which then only show the effect of
 * a move. Flows without a known path are listed with the reason. Flows that do not arrive cause no load.
 */
import { append } from "@trunkline/model";
import type { Flow } from "../fabric.ts";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex, Placement } from "../fabric-index.ts";
import { directionAt } from "./flow-track.ts";
import type { FlowTrack, LostTrack, Track } from "./flow-track.ts";
import { sharedTracks } from "./flow-tracks.ts";
import { trafficClasses } from "./host-shaping.ts";
import { linkTable } from "./link-table.ts";
import type { LinkTable } from "./link-table.ts";
import type { Paths } from "./paths.ts";
import type { Rates } from "@trunkline/model";
import { addedRates, noRates } from "../measured/measured-flows.ts";
import { measuredVm } from "../measured/with-traffic.ts";
import { leavingRates, noticeableBps, onUplinks } from "./vm-uplinks.ts";

export interface FlowLoads {
  /** The directions whose load comes from counters of ports or VMs. */
  readonly measured?: ReadonlySet<number>;
  readonly bps: Float64Array;
  /** Load of the described flows alone. Absent if `bps` contains no measurements. */
  readonly describedBps?: Float64Array;
  /** `trafficClasses.length` values per direction, in the order of `trafficClasses`. */
  readonly byClassBps: Float64Array;
  /** Number of flows per direction whose path is uncertain. */
  readonly uncertain: Int32Array;
  readonly uncounted: ReadonlyMap<string, UncountedFlow>;
}

export interface UncountedFlow extends LostTrack {
  readonly flow: string;
  readonly direction: keyof FlowTrack;
}

/** Mutable sums. `add` with sign -1 removes a flow that was added before. */
export class LoadSums implements FlowLoads {
  readonly bps: Float64Array;
  readonly byClassBps: Float64Array;
  readonly uncertain: Int32Array;
  readonly uncounted: Map<string, UncountedFlow>;
  readonly #isTouched: Uint8Array;
  #touched: number[] = [];

  constructor(table: LinkTable, from?: FlowLoads) {
    const links = table.directions.length;
    this.bps = from?.bps.slice() ?? new Float64Array(links);
    this.byClassBps = from?.byClassBps.slice() ?? new Float64Array(links * trafficClasses.length);
    this.uncertain = from?.uncertain.slice() ?? new Int32Array(links);
    this.uncounted = new Map(from?.uncounted);
    this.#isTouched = new Uint8Array(links);
  }

  add(flow: Flow, { forward, reverse }: FlowTrack, sign: 1 | -1): void {
    this.#addTrack(flow, "forward", forward, flow.rateBps, sign);
    const reverseBps = flow.reverseRateBps ?? 0;
    if (reverseBps > 0) this.#addTrack(flow, "reverse", reverse, reverseBps, sign);
  }

  set(at: number, bps: number): void {
    this.bps[at] = bps;
    this.#touch(at);
  }

  #touch(at: number): void {
    if (this.#isTouched[at] === 1) return;
    this.#isTouched[at] = 1;
    this.#touched.push(at);
  }

  touchedSinceLastCall(): readonly number[] {
    const touched = this.#touched;
    this.#touched = [];
    for (const at of touched) this.#isTouched[at] = 0;
    return touched;
  }

  #addTrack(flow: Flow, direction: keyof FlowTrack, track: Track, bps: number, sign: 1 | -1): void {
    const { shares, isUnsure, lost } = track;
    const classAt = trafficClasses.indexOf(flow.trafficClass ?? "vm");
    for (let place = 0; place < shares.length; place += 1) {
      const at = directionAt(track, place);
      const more = bps * (shares[place] ?? 0) * sign;
      const inClass = at * trafficClasses.length + classAt;
      this.bps[at] = (this.bps[at] ?? 0) + more;
      this.byClassBps[inClass] = (this.byClassBps[inClass] ?? 0) + more;
      if (isUnsure) this.uncertain[at] = (this.uncertain[at] ?? 0) + sign;
      this.#touch(at);
    }
    if (lost === undefined) return;
    const key = `${flow.name} ${direction}`;
    if (sign === 1) this.uncounted.set(key, { flow: flow.name, direction, ...lost });
    else this.uncounted.delete(key);
  }
}

const ofTheFabric = memoTable<FlowLoads>("loads of the fabric's flows");
const tracksOfTheFabric = memoTable<readonly FlowTrack[]>("tracks of the fabric's flows");

/** Sums all flows in a fixed order, so that rounding is reproducible. Defaults to the flows of the fabric. */
export function flowLoads(
  index: FabricIndex,
  paths: Paths,
  flows: readonly Flow[] | undefined,
  placement: Placement | undefined,
): FlowLoads {
  if (flows === undefined && placement === undefined)
    return index.remember(ofTheFabric, "", () =>
      withMeasured(index, summed(index, flowsInOrder(index), tracksInOrder(index, paths))),
    );
  const all = flows === undefined ? flowsInOrder(index) : inOrder(flows);
  const sums = summed(index, all, all.map(sharedTracks(index, paths, placement)));
  return flows === undefined ? withMeasured(index, sums) : sums;
}

/** Measured traffic without a described flow counts as VM traffic. */
function withMeasured(index: FabricIndex, described: FlowLoads): FlowLoads {
  const counters = new Map<number, number>();
  for (const [host, rates] of hostRates(index))
    if (index.fabric.flows.length === 0 || rates.sentBps + rates.receivedBps >= noticeableBps)
      for (const [at, bps] of onUplinks(index, host, rates)) counters.set(at, bps);
  for (const [at, { measuredBps }] of linkTable(index).directions.entries())
    if (measuredBps !== undefined) counters.set(at, measuredBps);
  if (counters.size === 0) return described;
  const [bps, byClassBps, uncertain] = [
    described.bps.slice(),
    described.byClassBps.slice(),
    described.uncertain.slice(),
  ];
  const vmClass = trafficClasses.indexOf("vm");
  for (const [at, measuredBps] of counters) {
    const ofVms = at * trafficClasses.length + vmClass;
    byClassBps[ofVms] = Math.max(0, (byClassBps[ofVms] ?? 0) + measuredBps - (bps[at] ?? 0));
    bps[at] = measuredBps;
    uncertain[at] = 0;
  }
  return {
    measured: new Set(counters.keys()),
    bps,
    describedBps: described.bps,
    byClassBps,
    uncertain,
    uncounted: described.uncounted,
  };
}

/** Sums up the VMs of hosts whose uplinks have no port counters. Omits hosts with a VM whose traffic is unknown. */
function hostRates(index: FabricIndex): ReadonlyMap<string, Rates> {
  const uncounted = index.fabric.links.filter(({ measured }) => measured === undefined);
  const hosts = new Set(uncounted.flatMap(({ a, b }) => [a.device, b.device]));
  const vms = index.fabric.measured?.vms.filter(({ host }) => hosts.has(host)) ?? [];
  const hostOf = (name: string): string | undefined => measuredVm(index, name)?.host;
  const sums = new Map<string, Rates>();
  for (const vm of vms) sums.set(vm.host, addedRates(sums.get(vm.host) ?? noRates, leavingRates(vm, hostOf)));
  for (const { host, rates } of vms) if (rates === null) sums.delete(host);
  return sums;
}

/**
 * If a link carries less than its described flows, these flows are below their described rates. Flows that leave then
 * take only their share of the measured load with them. The result is never negative.
 */
export function loadAt(
  { bps, describedBps }: Pick<FlowLoads, "bps" | "describedBps">,
  at: number,
  changeBps = 0,
): number {
  const [load, described] = [bps[at] ?? 0, describedBps?.[at] ?? 0];
  return Math.max(0, load + (changeBps < 0 && described > load ? (changeBps * load) / described : changeBps));
}

/** True if neither counters nor flows say anything about the load of a direction. */
export const isUnknownAt = (index: FabricIndex, loads: FlowLoads, at: number, flows = index.fabric.flows): boolean =>
  flows.length === 0 && loads.measured?.has(at) !== true;

export function tracksInOrder(index: FabricIndex, paths: Paths): readonly FlowTrack[] {
  return index.remember(tracksOfTheFabric, "", () => flowsInOrder(index).map(sharedTracks(index, paths, undefined)));
}

function summed(index: FabricIndex, flows: readonly Flow[], tracks: readonly FlowTrack[]): FlowLoads {
  const sums = new LoadSums(linkTable(index));
  for (const [at, flow] of flows.entries()) {
    const track = tracks[at];
    if (track !== undefined) sums.add(flow, track, 1);
  }
  return sums;
}

const sortedFlows = memoTable<readonly Flow[]>("flows by name");
const flowTables = memoTable<ReadonlyMap<string, readonly Flow[]>>("flows by endpoint");

export function flowsInOrder(index: FabricIndex): readonly Flow[] {
  return index.remember(sortedFlows, "", () => inOrder(index.fabric.flows));
}

export const inOrder = (flows: readonly Flow[]): readonly Flow[] =>
  flows.toSorted((left, right) => (left.name < right.name ? -1 : left.name > right.name ? 1 : 0));

export function flowsOfEndpoints(index: FabricIndex, endpoints: Iterable<string>): readonly Flow[] {
  const table = index.remember(flowTables, "", () => flowsByEndpoint(flowsInOrder(index)));
  const found = new Set<Flow>();
  for (const endpoint of endpoints) for (const flow of table.get(endpoint) ?? []) found.add(flow);
  return inOrder([...found]);
}

function flowsByEndpoint(flows: readonly Flow[]): ReadonlyMap<string, readonly Flow[]> {
  const table = new Map<string, Flow[]>();
  for (const flow of flows) for (const endpoint of new Set([flow.from, flow.to])) append(table, endpoint, flow);
  return table;
}
