/**
 * The load of the links after VMs have arrived on other hosts. Every prediction of a lasting load comes from here.
 *
 * The flows of a VM take their new paths. If they disagree with the hypervisor's counters of the VM, the counters decide
 * for the uplinks of its host. Traffic that no flow explains makes the load beyond the uplinks unknown.
 */
import { remembered, unreadSwitches } from "@trunkline/model";
import { attachedTo } from "../fabric-index.ts";
import type { FabricIndex, Placement } from "../fabric-index.ts";
import type { Flow } from "../fabric.ts";
import { measuredVm } from "../measured/with-traffic.ts";
import type { PlannedMove } from "../traffic-path.ts";
import { listText } from "../words.ts";
import { flowsOfEndpoints, inOrder, loadAt } from "./flow-loads.ts";
import type { FlowLoads, UncountedFlow } from "./flow-loads.ts";
import { directionAt } from "./flow-track.ts";
import { sharedTracks } from "./flow-tracks.ts";
import { linkTable } from "./link-table.ts";
import type { Paths } from "./paths.ts";
import { leavingRates, noticeableBps, onUplinks } from "./vm-uplinks.ts";

/** Share by which the flows of a VM may differ from its counters. Sampling alone differs by about a tenth. */
const tolerance = 0.25;

/** `excess` and `partial`: the flows with a known path are above or below the counters. `none`: both are missing. */
type Coverage = "flows" | "excess" | "partial" | "none";

interface Start {
  readonly flows?: readonly Flow[] | undefined;
  readonly placement?: Placement | undefined;
}

export class LastingLoads {
  /** Change of the number of flows with an uncertain path, by direction. */
  readonly uncertain = new Map<number, number>();
  readonly uncounted = { before: [] as UncountedFlow[], after: [] as UncountedFlow[] };
  readonly #index: FabricIndex;
  readonly #paths: Paths;
  readonly #start: Start;
  readonly #ofFlows = new Map<number, number>();
  readonly #ofCounters = new Map<number, number>();
  readonly #coverages = new Map<string, Coverage>();
  readonly #unexplainedVms = new Set<string>();
  readonly #unknownHosts = new Set<string | undefined>();
  #placement: Map<string, string> | undefined;

  constructor(index: FabricIndex, paths: Paths, start: Start = {}) {
    this.#index = index;
    this.#paths = paths;
    this.#start = start;
    this.#placement = start.placement && new Map(start.placement);
  }

  /** @returns the change of the load that these moves cause, by direction. */
  arrive(moves: readonly PlannedMove[]): ReadonlyMap<number, number> {
    const change = new Map<number, number>();
    const names = moves.map(({ endpoint }) => endpoint);
    const flows = this.flowsOf(names);
    const concerned = new Set([...names, ...flows.flatMap(({ from, to }) => [from, to])]);
    const counted = new Set([...concerned].filter((vm) => ["excess", "partial"].includes(this.#coverageOf(vm))));
    this.#add(flows, counted, -1, change);
    this.#placement ??= new Map();
    for (const { endpoint, target } of moves) {
      const coverage = this.#coverageOf(endpoint);
      if (coverage === "partial" || coverage === "none") this.#unexplainedVms.add(endpoint);
      if (coverage === "none") this.#unknownHosts.add(this.#hostOf(endpoint)).add(target);
      this.#placement.set(endpoint, target);
    }
    this.#add(flows, counted, 1, change);
    return change;
  }

  bpsAt(base: FlowLoads, at: number): number {
    return Math.max(0, loadAt(base, at, this.#ofFlows.get(at)) + (this.#ofCounters.get(at) ?? 0));
  }

  /** Says why `bpsAt` is no prediction. */
  whyUnknownAt(base: FlowLoads, at: number): string | undefined {
    const { link = "", from = "", to = "" } = linkTable(this.#index).directions[at] ?? {};
    const host = [from, to].find((device) => this.#index.device(device)?.kind === "host");
    if (host === undefined ? this.#unexplainedVms.size > 0 : this.#unknownHosts.has(host)) return this.whyPartial();
    const baseBps = base.bps[at] ?? 0;
    const isEmptied = baseBps >= 1 && loadAt(base, at, this.#ofFlows.get(at)) < 1;
    const isExceeded = (base.describedBps?.[at] ?? 0) > baseBps * (1 + tolerance);
    return isEmptied && isExceeded
      ? `the load that stays on ${link} from ${from} is unknown, because the described flows exceed the measured load`
      : undefined;
  }

  /** Says which of the arrived VMs have traffic with an unknown route. */
  whyPartial(vms: readonly string[] = [...this.#unexplainedVms]): string | undefined {
    const names = vms.filter((vm) => this.#unexplainedVms.has(vm));
    return names.length === 0 ? undefined : `the route of the traffic of ${listText(names)} is unknown`;
  }

  flowsOf(endpoints: readonly string[]): readonly Flow[] {
    if (endpoints.length === 0) return [];
    const [{ flows }, names] = [this.#start, new Set(endpoints)];
    if (flows === undefined) return flowsOfEndpoints(this.#index, names);
    return inOrder(flows.filter(({ from, to }) => names.has(from) || names.has(to)));
  }

  readonly #hostOf = (vm: string): string | undefined =>
    attachedTo(this.#index, this.#placement, vm) ?? measuredVm(this.#index, vm)?.host;

  #add(flows: readonly Flow[], counted: ReadonlySet<string>, sign: 1 | -1, change: Map<number, number>): void {
    const index = this.#index;
    const { directions } = linkTable(index);
    const tracksOf = sharedTracks(index, this.#paths, this.#placement);
    for (const flow of flows) {
      const tracks = tracksOf(flow);
      const countedHosts = [flow.from, flow.to].filter((vm) => counted.has(vm)).map(this.#hostOf);
      for (const [direction, bps] of directionsOf(flow)) {
        const track = tracks[direction];
        for (const [place, share] of track.shares.entries()) {
          const at = directionAt(track, place);
          if (countedHosts.some((host) => host === directions[at]?.from || host === directions[at]?.to)) continue;
          for (const sums of [this.#ofFlows, change]) add(sums, at, sign * bps * share);
          if (track.isUnsure) add(this.uncertain, at, sign);
        }
        if (track.lost === undefined) continue;
        this.uncounted[sign === 1 ? "after" : "before"].push({ flow: flow.name, direction, ...track.lost });
        if (flow.measured !== undefined && bps >= noticeableBps)
          for (const vm of [flow.from, flow.to]) if (this.#placement?.has(vm) === true) this.#unexplainedVms.add(vm);
      }
    }
    for (const vm of [...counted].flatMap((name) => measuredVm(index, name) ?? []))
      for (const [at, bps] of onUplinks(index, this.#hostOf(vm.name) ?? vm.host, leavingRates(vm, this.#hostOf)))
        for (const sums of [this.#ofCounters, change]) add(sums, at, sign * bps);
  }

  #coverageOf(name: string): Coverage {
    return remembered(this.#coverages, name, (): Coverage => {
      const vm = this.#start.flows === undefined ? measuredVm(this.#index, name) : undefined;
      if (vm === undefined) return "flows";
      const flows = this.flowsOf([name]);
      if (vm.rates === null) return flows.length === 0 ? "none" : "flows";
      const countedBps = vm.rates.sentBps + vm.rates.receivedBps;
      if (countedBps < noticeableBps) return "flows";
      // A flow within the host has a path even if no switch is read, but loses it by a migration.
      if (this.#index.linksOf(vm.host).every(({ far }) => far.device === unreadSwitches)) return "partial";
      const tracksOf = sharedTracks(this.#index, this.#paths, this.#start.placement);
      let flowsBps = 0;
      for (const flow of flows)
        for (const [direction, bps] of directionsOf(flow))
          if (tracksOf(flow)[direction].lost === undefined) flowsBps += bps;
      if (flowsBps < countedBps * (1 - tolerance)) return "partial";
      return flowsBps > countedBps * (1 + tolerance) ? "excess" : "flows";
    });
  }
}

const directionsOf = ({ rateBps, reverseRateBps = 0 }: Flow) => [
  ["forward", rateBps] as const,
  ...(reverseRateBps > 0 ? [["reverse", reverseRateBps] as const] : []),
];

function add(sums: Map<number, number>, at: number, value: number): void {
  sums.set(at, (sums.get(at) ?? 0) + value);
}
