/**
 * Points that VMs lose for avoidable traffic: rates times the scarcity of the links that they cross, above the best
 * route that any host offers. Traffic that no flow explains is assumed to go to the VM's gateway. Pure.
 *
 * VMs and hosts are indexes, so that load balancing can evaluate millions of moves.
 */
import { TrafficRoutes, indexFabric } from "@trunkline/fabric";
import type { Fabric, FlowRoutes, RouteCost } from "@trunkline/fabric";
import { remembered } from "@trunkline/model";
import type { HostName, Snapshot, VmObservation } from "@trunkline/model";
import type { Traffic } from "../balance/uplinks.ts";

/** A symbol, so that copies of a snapshot keep the routes and its JSON omits them. */
const routesKey = Symbol("routes of the traffic");
const knownRoutes = new WeakMap<Fabric, TrafficRoutes>();

interface RoutedSnapshot extends Snapshot {
  readonly [routesKey]?: TrafficRoutes;
}

export const hasTrafficRoutes = ({ gateways, flows, sites }: Fabric): boolean =>
  gateways.length > 0 || flows.length > 0 || sites.length > 1;

/** Returns a snapshot with which every placement knows the network. */
export function withFabric(snapshot: Snapshot, fabric: Fabric | undefined): Snapshot {
  if (fabric === undefined || !hasTrafficRoutes(fabric)) return snapshot;
  const routes = knownRoutes.get(fabric) ?? new TrafficRoutes(indexFabric(fabric));
  knownRoutes.set(fabric, routes);
  const routed: RoutedSnapshot = { ...snapshot, [routesKey]: routes };
  return routed;
}

/** Points for filling one direction of a host's uplink. */
const fullLinkPoints = 100;
/** Points for the latency to a gateway in another site. The default threshold moves no idle VM for them. */
const farGatewayPoints = 25;
/** Above this, the points of one stream grow slowly, because a VM cannot lose more than its score. */
const saturation = { points: 80, slope: 0.01 } as const;

interface Stream {
  /** Index of the VM at each end. -1: the end stays at `device`. */
  readonly from: number;
  readonly to: number;
  readonly device: string;
  readonly forwardBps: number;
  readonly reverseBps: number;
  readonly routes: FlowRoutes;
  readonly best: RouteCost;
  readonly sitePoints: number;
  /** Names of the ends, for explanations. */
  readonly names: readonly [from: string, to: string];
}

/** The host of each VM. -1: it has none yet, so that its traffic does not count. */
type Places = ArrayLike<number>;

export class TrafficCosts {
  readonly #hosts: readonly HostName[];
  readonly #streams: Stream[] = [];
  readonly #ofVms: Stream[][];

  /**
   * @param vms the members of each index: one VM, or a group that moves together.
   * @returns undefined if the snapshot knows no gateways, sites or flows.
   */
  static of(
    snapshot: RoutedSnapshot,
    hosts: readonly HostName[],
    vms: () => readonly (readonly VmObservation[])[],
  ): TrafficCosts | undefined {
    const routes = snapshot[routesKey];
    return routes && hosts.length > 0 ? new TrafficCosts(routes, hosts, vms()) : undefined;
  }

  private constructor(routes: TrafficRoutes, hosts: readonly HostName[], vms: readonly (readonly VmObservation[])[]) {
    this.#hosts = hosts;
    this.#ofVms = vms.map(() => []);
    const oneOfEachZone = [...new Map(hosts.map((host) => [routes.zoneOf(host), host])).values()];
    const bests = new Map<FlowRoutes, Map<string, RouteCost>>();
    for (const stream of streamsOf(routes, vms)) {
      const { from, to, device } = stream;
      const best = remembered(
        remembered(bests, stream.routes, () => new Map()),
        from < 0 ? `from ${device}` : device,
        () =>
          oneOfEachZone
            .map((host) => stream.routes(from < 0 ? device : host, to < 0 ? device : host))
            .reduce((least, cost) => (cost.forward + cost.reverse < least.forward + least.reverse ? cost : least)),
      );
      const whole = Object.assign(stream, { best });
      this.#streams.push(whole);
      this.#ofVms[from]?.push(whole);
      if (to !== from) this.#ofVms[to]?.push(whole);
    }
  }

  total(places: Places): number {
    return this.#streams.reduce((sum, stream) => sum + this.#pointsOf(stream, places, none, none), 0);
  }

  /** Points of the VM's traffic if the VM is on this host, and the others are at their places. */
  pointsAt(vm: number, host: number, places: Places): number {
    let points = 0;
    for (const stream of this.#ofVms[vm] ?? []) points += this.#pointsOf(stream, places, vm, host);
    return points;
  }

  /** The rate that leaves the uplinks of this host in each direction if the VM joins its peers there. */
  localBps(vm: number, host: number, places: Places): number {
    let bps = 0;
    for (const stream of this.#ofVms[vm] ?? [])
      if (this.#routeOf(stream, places, vm, host)?.forward === 0 && stream.from >= 0 && stream.to >= 0)
        bps += stream.forwardBps + stream.reverseBps;
    return bps;
  }

  /**
   * Describes the traffic that costs most on this host, such as "900 Mbit/s with db between the sites".
   * @param other a host to compare with: the traffic whose cost differs most is described.
   */
  worstAt(vm: number, host: number, places: Places, other = none): string | undefined {
    const excess = (stream: Stream): number =>
      this.#pointsOf(stream, places, vm, host) - this.#pointsOf(stream, places, vm, other);
    const [worst] = (this.#ofVms[vm] ?? []).toSorted((one, next) => excess(next) - excess(one));
    if (worst === undefined || excess(worst) < 1) return undefined;
    const megabits = Math.round(Math.max(worst.forwardBps, worst.reverseBps) / 1e6);
    const peer = worst.names[worst.from === vm ? 1 : 0];
    const where =
      this.#routeOf(worst, places, vm, host)?.isBetweenSites === true ? "between the sites" : "over the switches";
    return `${megabits === 0 ? "traffic" : `${megabits} Mbit/s`} with ${peer} ${where}`;
  }

  #routeOf({ from, to, device, routes }: Stream, places: Places, vm: number, host: number): RouteCost | undefined {
    const here = from < 0 ? device : this.#hosts[from === vm ? host : (places[from] ?? none)];
    const there = to < 0 ? device : this.#hosts[to === vm ? host : (places[to] ?? none)];
    return here === undefined || there === undefined ? undefined : routes(here, there);
  }

  #pointsOf(stream: Stream, places: Places, vm: number, host: number): number {
    const route = this.#routeOf(stream, places, vm, host);
    if (route === undefined) return 0;
    const { best, forwardBps, reverseBps, sitePoints } = stream;
    const share = forwardBps * (route.forward - best.forward) + reverseBps * (route.reverse - best.reverse);
    const points =
      Math.max(0, fullLinkPoints * share) + (route.isBetweenSites && !best.isBetweenSites ? sitePoints : 0);
    return Math.min(points, saturation.points + saturation.slope * (points - saturation.points));
  }
}

const none = -1;

function* streamsOf(routes: TrafficRoutes, vms: readonly (readonly VmObservation[])[]): Iterable<Omit<Stream, "best">> {
  const { index } = routes;
  const indexes = new Map(vms.flatMap((members, at) => members.map(({ name }) => [name, at] as const)));
  const explained = new Map<string, Traffic>();
  const explain = (name: string, txBps: number, rxBps: number): void => {
    const before = explained.get(name);
    explained.set(name, { txBps: txBps + (before?.txBps ?? 0), rxBps: rxBps + (before?.rxBps ?? 0) });
  };
  for (const flow of index.fabric.flows) {
    const [from = none, to = none] = [indexes.get(flow.from), indexes.get(flow.to)];
    const fixed = from >= 0 && to >= 0 ? undefined : index.endpoint(from < 0 ? flow.from : flow.to);
    const ofFlow = from < 0 && to < 0 ? undefined : routes.ofFlow(flow);
    if (ofFlow === undefined) continue;
    const { rateBps: forwardBps, reverseRateBps: reverseBps = 0 } = flow;
    explain(flow.from, forwardBps, reverseBps);
    explain(flow.to, reverseBps, forwardBps);
    yield {
      from,
      to,
      device: fixed?.device ?? "",
      forwardBps,
      reverseBps,
      routes: ofFlow,
      sitePoints: 0,
      names: [flow.from, flow.to],
    };
  }
  const toOwnSite: FlowRoutes = (host, home) => {
    const route = routes.assumed(host, home);
    return route.isBetweenSites ? route : { forward: 0, reverse: 0, isBetweenSites: false };
  };
  for (const [from, members] of vms.entries())
    for (const { name, host, txBps, rxBps } of members) {
      const toGateway = routes.toGateway(name);
      const known = explained.get(name);
      // A VM without a known gateway or peer probably talks to its present site.
      if (toGateway === undefined && (known !== undefined || index.siteOf(host) === undefined)) continue;
      yield {
        from,
        to: none,
        device: toGateway === undefined ? host : "",
        forwardBps: Math.max(0, (txBps ?? 0) - (known?.txBps ?? 0)),
        reverseBps: Math.max(0, (rxBps ?? 0) - (known?.rxBps ?? 0)),
        routes: toGateway ?? toOwnSite,
        sitePoints: farGatewayPoints,
        names: [name, toGateway === undefined ? "its neighbours" : "its gateway"],
      };
    }
}
