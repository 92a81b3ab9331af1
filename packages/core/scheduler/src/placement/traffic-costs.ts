/**
 * Points that VMs lose for avoidable traffic: rates times the scarcity of the links that they cross, above the best
 * route that any host offers. Traffic that no flow explains is assumed to go to the VM's gateway. Pure.
 *
 * VMs and hosts are indexes, so that load balancing can evaluate millions of moves.
 */
import { TrafficRoutes, indexFabric, linkEffects, withTraffic } from "@trunkline/fabric";
import type { Fabric, RouteCost } from "@trunkline/fabric";
import type { HostName, Recommendation, Snapshot, VmObservation } from "@trunkline/model";
import { Devices, none, streamsOf } from "./traffic-streams.ts";
import type { Stream } from "./traffic-streams.ts";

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
  if (fabric === undefined || !hasTrafficRoutes(withTraffic(fabric))) return snapshot;
  const routes = knownRoutes.get(fabric) ?? new TrafficRoutes(indexFabric(fabric));
  knownRoutes.set(fabric, routes);
  const routed: RoutedSnapshot = { ...snapshot, [routesKey]: routes };
  return routed;
}

/** Recommendations beyond this number get no effect, because each needs the paths of its flows. */
const maxEffects = 100;

/** Adds to each migration the link that it relieves or loads most. */
export function withLinkEffects(snapshot: RoutedSnapshot, moves: readonly Recommendation[]): readonly Recommendation[] {
  const index = snapshot[routesKey]?.index;
  if (index === undefined || moves.length === 0) return moves;
  // The fabric may be older than the last migrations.
  const ended = snapshot.vms.flatMap(({ name, host, power }) =>
    power === "running" && (index.endpoint(name)?.device ?? host) !== host ? [[name, host] as const] : [],
  );
  const planned = moves.slice(0, maxEffects).map(({ name, target }) => ({ endpoint: name, target }));
  const effects = linkEffects(index, planned, new Map(ended));
  return moves.map((move, at) => (effects[at]?.effect === undefined ? move : { ...move, effect: effects[at].effect }));
}

/** Points for filling one direction of a host's uplink. */
const fullLinkPoints = 100;
/** Points for the latency to a gateway in another site. The default threshold moves no idle VM for them. */
const farGatewayPoints = 25;
/** Above this, the points of one stream grow slowly, because a VM cannot lose more than its score. */
const saturation = { points: 80, slope: 0.01 } as const;

/** The host of each VM. -1: it has none yet, so that its traffic does not count. */
type Places = ArrayLike<number>;

export class TrafficCosts {
  readonly #devices: Devices;
  readonly #streams: readonly Stream[];
  readonly #ofVms: Stream[][];
  readonly #present: Places;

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
    this.#devices = new Devices(routes, hosts);
    this.#streams = streamsOf(routes, this.#devices, vms);
    this.#present = Int32Array.from(vms, ([first]) =>
      first === undefined ? none : this.#devices.numberOf(first.host),
    );
    this.#ofVms = vms.map(() => []);
    for (const stream of this.#streams) {
      const { from, to } = stream;
      if (from >= 0) this.#ofVms[from]?.push(stream);
      if (to >= 0 && to !== from) this.#ofVms[to]?.push(stream);
    }
  }

  /** Hosts with the same number are equally far from all other hosts. */
  zoneOf(host: number): number {
    return this.#devices.zones[host] ?? 0;
  }

  hostsBeside(host: number): readonly number[] {
    return this.#devices.hostsByZone.get(this.zoneOf(host)) ?? [];
  }

  /** @param share leaves out peers with less than this share of the VM's largest stream. */
  peersOf(vm: number, share = 0): readonly number[] {
    const peers: number[] = [];
    for (const { from, to } of this.#largest(vm, share))
      if (from >= 0 && to >= 0 && from !== to) peers.push(from === vm ? to : from);
    return peers;
  }

  /** The hosts of the VM's peers, and hosts beside its gateways. */
  nearHosts(vm: number, places: Places, share = 0): readonly number[] {
    const hosts: number[] = [];
    for (const { from, to, best } of this.#largest(vm, share)) {
      const peer = from < 0 || to < 0 ? none : (places[from === vm ? to : from] ?? none);
      if (peer >= 0) hosts.push(peer);
      if (best.host >= 0 && !hosts.includes(best.host)) hosts.push(best.host);
    }
    return hosts;
  }

  #largest(vm: number, share: number): readonly Stream[] {
    const streams = this.#ofVms[vm] ?? [];
    if (share === 0) return streams;
    let mostBps = 0;
    for (const { forwardBps, reverseBps } of streams) mostBps = Math.max(mostBps, forwardBps + reverseBps);
    return streams.filter(
      ({ forwardBps, reverseBps, isToGateway }) => isToGateway || forwardBps + reverseBps >= share * mostBps,
    );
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
    const peer = worst.from === vm ? worst.names.to : worst.names.from;
    const where =
      this.#routeOf(worst, places, vm, host)?.isBetweenSites === true ? "between the sites" : "over the switches";
    return `${megabits === 0 ? "traffic" : `${megabits} Mbit/s`} with ${peer} ${where}`;
  }

  #routeOf({ from, to, device, routes }: Stream, places: Places, vm: number, host: number): RouteCost | undefined {
    const source = from < 0 ? device : from === vm ? host : (places[from] ?? none);
    const target = to < 0 ? device : to === vm ? host : (places[to] ?? none);
    return source < 0 || target < 0 ? undefined : routes.between(source, target);
  }

  #pointsOf(stream: Stream, places: Places, vm: number, host: number): number {
    const route = this.#routeOf(stream, places, vm, host);
    if (route === undefined) return 0;
    const points = pointsOn(stream, route);
    if (route.basis === "links") return points;
    const known = this.#betterKnown(stream, route, (end) => (end === vm ? host : (places[end] ?? none)));
    return known === undefined ? points : Math.max(points, pointsOn(stream, known));
  }

  /** A route that is known better, and that the stream has if one or both of its VMs stay on their present hosts. */
  #betterKnown(stream: Stream, route: RouteCost, placeOf: (vm: number) => number): RouteCost | undefined {
    for (const moved of [stream.from, stream.to, none]) {
      const other = this.#routeOf(stream, this.#present, moved, moved < 0 ? none : placeOf(moved));
      if (other !== undefined && !mayBeShorter(route, other)) return other;
    }
    return undefined;
  }
}

/** An estimated route lacks links, so it would look shorter than a route that is known better. */
function mayBeShorter({ basis, isBetweenSites }: RouteCost, present: RouteCost): boolean {
  if (basis === present.basis || present.basis === "nothing") return true;
  return basis === "sites" && present.isBetweenSites && !isBetweenSites;
}

function pointsOn(stream: Stream, route: RouteCost): number {
  const { best, forwardBps, reverseBps, isToGateway } = stream;
  const share = forwardBps * (route.forward - best.forward) + reverseBps * (route.reverse - best.reverse);
  const points =
    Math.max(0, fullLinkPoints * share) +
    (isToGateway && route.isBetweenSites && !best.isBetweenSites ? farGatewayPoints : 0);
  // A detour through a distant router ends only when both VMs have moved, so it must be worth two migrations.
  const most = saturation.points * (stream.from >= 0 && stream.to >= 0 && best.host >= 0 ? 2 : 1);
  return Math.min(points, most + saturation.slope * (points - most));
}
