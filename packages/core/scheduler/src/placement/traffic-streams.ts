/** Lists the traffic of VMs as streams between numbered ends, whose routes are looked up by numbers. Pure. */
import type { FlowRoutes, RouteCost, TrafficRoutes } from "@trunkline/fabric";
import { remembered } from "@trunkline/model";
import type { HostName, VmObservation } from "@trunkline/model";

export const none = -1;

export interface Stream {
  /** Index of the VM at each end. `none`: the end stays at `device`. */
  readonly from: number;
  readonly to: number;
  readonly device: number;
  readonly forwardBps: number;
  readonly reverseBps: number;
  readonly routes: RouteTable;
  readonly best: BestRoute;
  readonly isToGateway: boolean;
  /** Names of the ends, for explanations. */
  readonly names: { readonly from: string; readonly to: string };
}

interface BestRoute extends RouteCost {
  /** A host that offers the route. `none`: all hosts do, if the VMs run together. */
  readonly host: number;
}

/** Numbers the hosts by their index, and other devices after them. */
export class Devices {
  readonly names: string[];
  /** Devices in one zone have routes of the same cost. */
  readonly zones: number[];
  readonly hostsByZone = new Map<number, number[]>();
  readonly #routes: TrafficRoutes;
  readonly #numbers: Map<string, number>;

  constructor(routes: TrafficRoutes, hosts: readonly HostName[]) {
    this.#routes = routes;
    this.names = [...hosts];
    this.zones = hosts.map((host) => routes.zoneOf(host));
    this.#numbers = new Map(hosts.map((host, at) => [host, at]));
    for (const [host, zone] of this.zones.entries()) remembered(this.hostsByZone, zone, () => []).push(host);
  }

  numberOf(device: string): number {
    return remembered(this.#numbers, device, () => {
      this.zones.push(this.#routes.zoneOf(device));
      return this.names.push(device) - 1;
    });
  }
}

/** The routes of equivalent flows. */
class RouteTable {
  readonly #routes: FlowRoutes;
  readonly #devices: Devices;
  readonly #rows: RouteCost[][] = [];
  readonly #bests = new Map<number, BestRoute>();

  constructor(routes: FlowRoutes, devices: Devices) {
    this.#routes = routes;
    this.#devices = devices;
  }

  between(from: number, to: number): RouteCost {
    const { zones, names } = this.#devices;
    const row = (this.#rows[zones[from] ?? 0] ??= []);
    return (row[from === to ? 0 : 1 + (zones[to] ?? 0)] ??= this.#routes(names[from] ?? "", names[to] ?? ""));
  }

  /** The ends that are `none` may be on any host. At most one end is fixed. */
  best(from: number, to: number): BestRoute {
    return this.#bests.get(from - to) ?? remembered(this.#bests, from - to, () => this.#searchBest(from, to));
  }

  #searchBest(from: number, to: number): BestRoute {
    const options = [...this.#devices.hostsByZone.values()].map((hosts) => {
      const host = hosts.find((one) => one === from || one === to) ?? hosts[0] ?? 0;
      const route = this.between(from < 0 ? host : from, to < 0 ? host : to);
      return { ...route, host: from === to && route.forward === 0 ? none : host };
    });
    const known = options.filter(({ basis }) => basis !== "nothing");
    return (known.length > 0 ? known : options).reduce((least, cost) =>
      cost.forward + cost.reverse < least.forward + least.reverse ? cost : least,
    );
  }
}

interface NumberedFlow extends Pick<Stream, "from" | "to" | "forwardBps" | "reverseBps" | "names"> {
  readonly routes: FlowRoutes;
}

/** The ends of the flows are positions in the fabric's endpoints. */
interface NumberedFlows {
  readonly flows: readonly NumberedFlow[];
  readonly numbers: ReadonlyMap<string, number>;
  readonly sentBps: Float64Array;
  readonly receivedBps: Float64Array;
}

/** Cached, because all placements between two readings of the network have the same flows. */
const knownFlows = new WeakMap<TrafficRoutes, NumberedFlows>();

function numberedFlows(routes: TrafficRoutes): NumberedFlows {
  const { endpoints, flows: all } = routes.index.fabric;
  const numbers = new Map(endpoints.map(({ name }, at) => [name, at]));
  const [sentBps, receivedBps] = [new Float64Array(endpoints.length), new Float64Array(endpoints.length)];
  const count = (end: number, sent: number, received: number): void => {
    sentBps[end] = (sentBps[end] ?? 0) + sent;
    receivedBps[end] = (receivedBps[end] ?? 0) + received;
  };
  const flows: NumberedFlow[] = [];
  for (const flow of all) {
    const ofFlow = routes.ofFlow(flow);
    if (ofFlow === undefined) continue;
    const from = numbers.get(flow.from) ?? 0;
    const to = numbers.get(flow.to) ?? 0;
    const forwardBps = flow.measured?.steady.sentBps ?? flow.rateBps;
    const reverseBps = flow.measured?.steady.receivedBps ?? flow.reverseRateBps ?? 0;
    count(from, forwardBps, reverseBps);
    count(to, reverseBps, forwardBps);
    flows.push({ from, to, forwardBps, reverseBps, names: flow, routes: ofFlow });
  }
  return { flows, numbers, sentBps, receivedBps };
}

/** @param vms the members of each index. */
export function streamsOf(
  routes: TrafficRoutes,
  devices: Devices,
  vms: readonly (readonly VmObservation[])[],
): readonly Stream[] {
  const { endpoints } = routes.index.fabric;
  const numbered = knownFlows.get(routes) ?? numberedFlows(routes);
  knownFlows.set(routes, numbered);
  const tables = new Map<FlowRoutes, RouteTable>();
  const streams: Stream[] = [];
  const add = (
    from: number,
    to: number,
    fixed: string | undefined,
    flow: Omit<NumberedFlow, "from" | "to">,
    isToGateway: boolean,
  ): void => {
    const { forwardBps, reverseBps, names } = flow;
    const table =
      tables.get(flow.routes) ?? remembered(tables, flow.routes, () => new RouteTable(flow.routes, devices));
    const device = fixed === undefined ? none : devices.numberOf(fixed);
    const best = table.best(from < 0 ? device : none, to < 0 ? device : none);
    streams.push({ from, to, device, forwardBps, reverseBps, routes: table, best, isToGateway, names });
  };
  const toOwnSite: FlowRoutes = (host, home) => {
    const route = routes.assumed(host, home);
    return route.isBetweenSites ? route : { ...route, forward: 0, reverse: 0 };
  };
  const indexes = new Int32Array(endpoints.length).fill(none);
  for (const [vm, members] of vms.entries())
    for (const { name, host, txBps, rxBps } of members) {
      const end = numbered.numbers.get(name) ?? endpoints.length;
      if (end < endpoints.length) indexes[end] = vm;
      const sentBps = numbered.sentBps[end] ?? 0;
      const receivedBps = numbered.receivedBps[end] ?? 0;
      // The present counters of a sampled VM may contain a backup.
      const sampled = endpoints[end]?.toGateway;
      const toGateway = routes.toGateway(name);
      // A VM without a known gateway or peer probably talks to its present site.
      if (toGateway === undefined && (sentBps + receivedBps > 0 || routes.index.siteOf(host) === undefined)) continue;
      const rest = {
        forwardBps: sampled?.sentBps ?? Math.max(0, (txBps ?? 0) - sentBps),
        reverseBps: sampled?.receivedBps ?? Math.max(0, (rxBps ?? 0) - receivedBps),
        routes: toGateway ?? toOwnSite,
        names: { from: name, to: toGateway === undefined ? "its neighbours" : "its gateway" },
      };
      add(vm, none, toGateway === undefined ? host : "", rest, true);
    }
  for (const flow of numbered.flows) {
    const from = indexes[flow.from] ?? none;
    const to = indexes[flow.to] ?? none;
    if (from >= 0 && to >= 0) add(from, to, undefined, flow, false);
    else if (from >= 0 || to >= 0) add(from, to, endpoints[from < 0 ? flow.from : flow.to]?.device, flow, false);
  }
  return streams;
}
