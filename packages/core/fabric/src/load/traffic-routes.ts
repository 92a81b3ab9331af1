/**
 * The routes of the VMs' traffic for any placement, with the scarcity of their links. Placement multiplies it by the
 * rates. Routes are calculated when they are first needed, and once for all equivalent VMs and hosts.
 *
 * The scarcity ignores measured loads. They contain a VM's own traffic, so every other route would look better.
 */
import { remembered } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import type { Endpoint, Flow } from "../fabric.ts";
import { gatewaysOfNic } from "../gateway/nic-gateway.ts";
import { gatewayChoice } from "../gateway/choice.ts";
import { knownPath } from "../layer-two/known-path.ts";
import { flowPaths } from "../path/flow-path.ts";
import type { Crossing, Path } from "../traffic-path.ts";
import { equivalentEndpoint } from "./equivalent-flows.ts";
import { equivalentHost } from "./equivalent-hosts.ts";
import { trafficIndex } from "../measured/with-traffic.ts";
import { linkWeight, linkWeights } from "./link-effect.ts";

export interface RouteCost {
  /** Sum of weight divided by capacity over the links, for each direction. 0: the traffic stays in the host. */
  readonly forward: number;
  readonly reverse: number;
  readonly isBetweenSites: boolean;
  /** Source of the cost: the known links, an estimate from the sites of both ends, or an estimate without either. */
  readonly basis: "links" | "sites" | "nothing";
}

export type FlowRoutes = (fromDevice: string, toDevice: string) => RouteCost;
export type GatewayRoutes = (host: string) => RouteCost;

/**
 * Further weight of links between switches for a sampled flow. Its steady rate is proven to last, so a migration pays for
 * longer. Without this weight, the default threshold removes less than half of the avoidable traffic (`bench traffic`).
 */
const sampledWeight = 3;
const assumedCapacityBps = 10e9;

type Way = readonly Pick<Crossing, "link" | "from" | "to" | "share" | "isBetweenSites">[];

export class TrafficRoutes {
  readonly index: FabricIndex;
  readonly #zones = new Map<string, number>();
  readonly #zoneOfDevice = new Map<string, number>();
  readonly #kinds = new Map<string, number>();
  readonly #kindOfEndpoint = new Map<string, number>();
  readonly #ofKinds = new Map<string | number, FlowRoutes>();
  readonly #ofGateways = new Map<number | undefined, GatewayRoutes | undefined>();

  constructor(index: FabricIndex) {
    this.index = trafficIndex(index);
  }

  /** Devices with the same number have routes of the same cost. */
  zoneOf(device: string): number {
    const known = this.#zoneOfDevice.get(device);
    if (known !== undefined) return known;
    const capacities = this.index.linksOf(device).map(({ capacityBps }) => capacityBps);
    const key = [equivalentHost(this.index, device)?.group, ...capacities].join(" ");
    const zone = remembered(this.#zones, key, () => this.#zones.size);
    this.#zoneOfDevice.set(device, zone);
    return zone;
  }

  /** @returns the same function for equivalent flows, and undefined if an end is unknown. */
  ofFlow(flow: Flow): FlowRoutes | undefined {
    const [from, to] = [this.#kindOf(flow.from), this.#kindOf(flow.to)];
    if (from === undefined || to === undefined || flow.from === flow.to) return undefined;
    const pair = (from * this.index.fabric.endpoints.length + to) * 2 + Number(flow.measured !== undefined);
    const key = flow.via === undefined ? pair : [pair, ...flow.via].join("\0");
    return remembered(this.#ofKinds, key, () => this.#flowRoutes({ ...flow, state: "new" }));
  }

  /** @returns the route to the router that forwards for the VM's first NIC with a gateway, or undefined. */
  toGateway(vm: string): GatewayRoutes | undefined {
    const endpoint = this.index.fabric.gateways.length === 0 ? undefined : this.index.endpoint(vm);
    return endpoint && remembered(this.#ofGateways, this.#kindOf(vm), () => this.#gatewayRoutes(endpoint));
  }

  /** Estimates a route whose links are unknown, from the sites of its ends. */
  assumed(from: string, to: string): RouteCost {
    const [here, there] = [this.index.siteOf(from), this.index.siteOf(to)];
    const isBetweenSites = here !== undefined && there !== undefined && here !== there;
    const ends = from === to ? 0 : this.#ofUplink(from) + this.#ofUplink(to);
    const scarcity = ends + (isBetweenSites ? linkWeights.betweenSites / assumedCapacityBps : 0);
    const basis = here === undefined || there === undefined ? "nothing" : "sites";
    return { forward: scarcity, reverse: scarcity, isBetweenSites, basis };
  }

  #ofUplink(device: string): number {
    return linkWeights.ofHost / (this.index.linksOf(device)[0]?.capacityBps ?? assumedCapacityBps);
  }

  /** Equivalent endpoints have the same number. */
  #kindOf(name: string): number | undefined {
    const known = this.#kindOfEndpoint.get(name);
    const endpoint = known === undefined ? this.index.endpoint(name) : undefined;
    if (endpoint === undefined) return known;
    const kind = remembered(this.#kinds, equivalentEndpoint(this.index, endpoint), () => this.#kinds.size);
    this.#kindOfEndpoint.set(name, kind);
    return kind;
  }

  #flowRoutes(flow: Flow): FlowRoutes {
    const costs = new Map<number, RouteCost>();
    const mostZones = this.index.fabric.devices.length + 1;
    return (from, to) =>
      remembered(costs, (this.zoneOf(from) * mostZones + this.zoneOf(to)) * 2 + Number(from === to), () => {
        const placement = new Map([
          [flow.from, from],
          [flow.to, to],
        ]);
        const { forward, reverse } = flowPaths(this.index, flow, { placement });
        return (
          this.#costOf(wayOf(forward), wayOf(reverse), flow.measured === undefined ? 1 : sampledWeight) ??
          this.assumed(from, to)
        );
      });
  }

  #gatewayRoutes({ nics }: Endpoint): GatewayRoutes | undefined {
    const { index } = this;
    const [first] = nics.flatMap((nic) => gatewaysOfNic(index, nic).map((gateway) => ({ nic, gateway })));
    if (first === undefined || first.gateway.members.length === 0) return undefined;
    const { nic, gateway } = first;
    const between = (from: string, to: string) => knownPath(index, nic.segment, from, to)?.crossings;
    const costs = new Map<number, RouteCost>();
    return (host) =>
      remembered(costs, this.zoneOf(host), () => {
        const choice = gatewayChoice(index, gateway, host, nic);
        const active = gateway.members.filter(({ isIncumbent }) => isIncumbent === true);
        const possible = choice.kind === "one-of" ? choice.candidates : active.length > 0 ? active : gateway.members;
        const routes = (choice.kind === "known" ? [choice] : possible).map(
          ({ device }) => this.#costOf(between(host, device), between(device, host)) ?? this.assumed(host, device),
        );
        return {
          forward: routes.reduce((sum, { forward }) => sum + forward, 0) / routes.length,
          reverse: routes.reduce((sum, { reverse }) => sum + reverse, 0) / routes.length,
          isBetweenSites: routes.every(({ isBetweenSites }) => isBetweenSites),
          basis: routes.find(({ basis }) => basis !== "links")?.basis ?? "links",
        };
      });
  }

  #costOf(forward: Way | undefined, reverse: Way | undefined, coreWeight = 1): RouteCost | undefined {
    if (forward === undefined || reverse === undefined) return undefined;
    const isBetweenSites = [...forward, ...reverse].some((crossing) => crossing.isBetweenSites);
    return {
      forward: this.#scarcityOf(forward, coreWeight),
      reverse: this.#scarcityOf(reverse, coreWeight),
      isBetweenSites,
      basis: "links",
    };
  }

  #scarcityOf(way: Way, coreWeight: number): number {
    return way.reduce((sum, { link, from, to, share, isBetweenSites }) => {
      const own = linkWeight(this.index, [from, to], isBetweenSites);
      const weight = own === linkWeights.ofHost ? own : own * coreWeight;
      return sum + (share * weight) / (this.index.linkFrom(link, from)?.capacityBps ?? assumedCapacityBps);
    }, 0);
  }
}

function wayOf(path: Path): Way | undefined {
  if (path.kind === "known") return path.legs.flatMap(({ crossings }) => crossings);
  if (path.kind !== "open") return undefined;
  const ways = path.paths.map((one) =>
    wayOf(one.path)?.map((crossing) => ({ ...crossing, share: crossing.share * one.probability })),
  );
  return ways.includes(undefined) ? undefined : ways.flatMap((way) => way ?? []);
}
