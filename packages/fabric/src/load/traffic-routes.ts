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

export interface RouteCost {
  /** Sum of weight divided by capacity over the links, for each direction. 0: the traffic stays in the host. */
  readonly forward: number;
  readonly reverse: number;
  readonly isBetweenSites: boolean;
}

export type FlowRoutes = (fromDevice: string, toDevice: string) => RouteCost;
export type GatewayRoutes = (host: string) => RouteCost;

/** A link weighs more, the more hosts depend on it. */
const linkWeights = { ofHost: 1, betweenSwitches: 3, betweenSites: 8 } as const;
const assumedCapacityBps = 10e9;

type Way = readonly Pick<Crossing, "link" | "from" | "to" | "share" | "isBetweenSites">[];

export class TrafficRoutes {
  readonly index: FabricIndex;
  readonly #zones = new Map<string, number>();
  readonly #zoneOfDevice = new Map<string, number>();
  readonly #kinds = new Map<Endpoint, string>();
  readonly #ofKinds = new Map<string, FlowRoutes>();
  readonly #ofFlows = new Map<Flow, FlowRoutes | undefined>();
  readonly #ofGateways = new Map<string, GatewayRoutes | undefined>();

  constructor(index: FabricIndex) {
    this.index = index;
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
    return remembered(this.#ofFlows, flow, () => {
      const [from, to] = [this.index.endpoint(flow.from), this.index.endpoint(flow.to)];
      if (from === undefined || to === undefined || from === to) return undefined;
      const key = [this.#kindOf(from), this.#kindOf(to), ...(flow.via ?? [])].join("\0");
      return remembered(this.#ofKinds, key, () => this.#flowRoutes({ ...flow, state: "new" }));
    });
  }

  /** @returns the route to the router that forwards for the VM's first NIC with a gateway, or undefined. */
  toGateway(vm: string): GatewayRoutes | undefined {
    const endpoint = this.index.endpoint(vm);
    return endpoint && remembered(this.#ofGateways, this.#kindOf(endpoint), () => this.#gatewayRoutes(endpoint));
  }

  /** Estimates a route whose links are unknown, from the sites of its ends. */
  assumed(from: string, to: string): RouteCost {
    const [here, there] = [this.index.siteOf(from), this.index.siteOf(to)];
    const isBetweenSites = here !== undefined && there !== undefined && here !== there;
    const ends = from === to ? 0 : this.#ofUplink(from) + this.#ofUplink(to);
    const scarcity = ends + (isBetweenSites ? linkWeights.betweenSites / assumedCapacityBps : 0);
    return { forward: scarcity, reverse: scarcity, isBetweenSites };
  }

  #ofUplink(device: string): number {
    return linkWeights.ofHost / (this.index.linksOf(device)[0]?.capacityBps ?? assumedCapacityBps);
  }

  #kindOf(endpoint: Endpoint): string {
    return remembered(this.#kinds, endpoint, () => equivalentEndpoint(this.index, endpoint));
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
        return this.#costOf(wayOf(forward), wayOf(reverse)) ?? this.assumed(from, to);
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
        };
      });
  }

  #costOf(forward: Way | undefined, reverse: Way | undefined): RouteCost | undefined {
    if (forward === undefined || reverse === undefined) return undefined;
    const isBetweenSites = [...forward, ...reverse].some((crossing) => crossing.isBetweenSites);
    return { forward: this.#scarcityOf(forward), reverse: this.#scarcityOf(reverse), isBetweenSites };
  }

  #scarcityOf(way: Way): number {
    return way.reduce((sum, { link, from, to, share, isBetweenSites }) => {
      const isOfHost = [from, to].some((device) => this.index.device(device)?.kind === "host");
      const weight = linkWeights[isBetweenSites ? "betweenSites" : isOfHost ? "ofHost" : "betweenSwitches"];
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
