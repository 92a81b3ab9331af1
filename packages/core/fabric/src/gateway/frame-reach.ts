/**
 * Calculates how far the frames of a gateway travel within its segment: hellos, frames of the virtual MAC, and ARP for
 * the gateway address. A link may filter each type separately. `sure` treats links with unknown ports or filters as
 * closed, `possible` treats them as open. If the two results differ, `doubts` names the missing information. A link
 * without `filters` filters nothing. In existing `filters`, an omitted `gatewayArp` is "no", because few designs
 * filter ARP, and other omitted fields are unknown.
 */
import { remembered } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Gateway, LinkFilters, Tri } from "../fabric.ts";
import { bridgeTable } from "../layer-two/bridges.ts";
import { disjointSets } from "../layer-two/cycles.ts";
import type { TopologyEdge } from "../layer-two/segment-topology.ts";
import { segmentTopology } from "../layer-two/segment-topology.ts";

export type GatewayFrame = "hello" | "virtualMac" | "gatewayArp";

export interface FrameReach {
  readonly sure: Domains;
  readonly possible: Domains;
  readonly barriers: readonly string[];
  readonly doubts: readonly string[];
}

/**
 * Broadcast domains by device. A device that does not forward between its links may be in several. Missing devices are
 * isolated.
 */
export type Domains = ReadonlyMap<string, ReadonlySet<string>>;

/** Hypothetical filters on links, to predict their effect. */
export interface FilterChange {
  readonly links: readonly string[];
  readonly filters: LinkFilters;
}

const uncertaintyTable = memoTable<readonly string[]>("doubts about frames of a gateway");
const reaches = memoTable<FrameReach>("how far frames of a gateway get");

export function frameReach(
  index: FabricIndex,
  gateway: Gateway,
  frame: GatewayFrame,
  change?: FilterChange,
): FrameReach {
  if (change !== undefined) return findReach(index, gateway, frame, change);
  return index.remember(reaches, keyOf(index, gateway, frame), () => findReach(index, gateway, frame));
}

const filterFlags = memoTable<boolean>("whether a link has filters");

/** Without filters, all frames of all gateways in a segment get equally far. */
function keyOf(index: FabricIndex, { name, segment }: Gateway, frame: GatewayFrame): string {
  const hasFilters = index.remember(filterFlags, "", () =>
    index.fabric.links.some(({ filters }) => filters !== undefined),
  );
  return hasFilters ? `${name}\u0000${frame}` : segment;
}

export function areTogether(domains: Domains, left: string, right: string): boolean {
  if (left === right) return true;
  const [leftDomains, rightDomains] = [domains.get(left), domains.get(right)];
  return (
    leftDomains !== undefined &&
    rightDomains !== undefined &&
    [...leftDomains].some((domain) => rightDomains.has(domain))
  );
}

/** Returns whether the edge drops these frames of the gateway. A link group drops them only if all its links do. */
export function dropsFrame(
  index: FabricIndex,
  gateway: Gateway,
  frame: GatewayFrame,
  edge: TopologyEdge,
  change?: FilterChange,
): Tri {
  if (change === undefined && edge.links.every((id) => index.link(id)?.filters === undefined)) return "no";
  const verdicts = new Set(
    edge.links.map((id) => {
      const filters = change?.links.includes(id) === true ? change.filters : index.link(id)?.filters;
      if (filters === undefined || filters.gateways?.includes(gateway.name) === false) return "no";
      return filters[frame] ?? (frame === "gatewayArp" ? "no" : "unknown");
    }),
  );
  const [verdict = "no", other] = verdicts;
  return other === undefined ? verdict : "unknown";
}

export function frameUncertainties(index: FabricIndex, gateway: Gateway, frame: GatewayFrame): readonly string[] {
  return index.remember(uncertaintyTable, keyOf(index, gateway, frame), () => sortEdges(index, gateway, frame).doubts);
}

function findReach(index: FabricIndex, gateway: Gateway, frame: GatewayFrame, change?: FilterChange): FrameReach {
  const { surelyOpen, perhapsOpen, barriers, doubts } = sortEdges(index, gateway, frame, change);
  const possible = domainsOf(index, perhapsOpen);
  const sure = surelyOpen.length === perhapsOpen.length ? possible : domainsOf(index, surelyOpen);
  return { sure, possible, barriers: barriers.toSorted(), doubts };
}

function sortEdges(
  index: FabricIndex,
  gateway: Gateway,
  frame: GatewayFrame,
  change?: FilterChange,
): {
  readonly surelyOpen: readonly TopologyEdge[];
  readonly perhapsOpen: readonly TopologyEdge[];
  readonly barriers: readonly string[];
  readonly doubts: readonly string[];
} {
  const topology = segmentTopology(index, gateway.segment);
  const surelyOpen: TopologyEdge[] = [];
  const perhapsOpen: TopologyEdge[] = [];
  const barriers: string[] = [];
  const uncertainties: string[] = [];
  for (const edge of topology.edges) {
    const drops = dropsFrame(index, gateway, frame, edge, change);
    if (drops === "yes") {
      barriers.push(...edge.links);
      continue;
    }
    perhapsOpen.push(edge);
    if (drops === "no" && edge.carries === "yes") {
      surelyOpen.push(edge);
      continue;
    }
    const links = edge.links.join(", ");
    if (drops === "unknown") uncertainties.push(`it is unknown whether ${links} drops ${frameNames[frame]}`);
    if (edge.carries === "unknown") uncertainties.push(`it is unknown whether ${links} carries ${gateway.segment}`);
  }
  // If the spanning tree is uncertain, frames may use a link without the filter.
  if (barriers.length > 0 && topology.certainty !== "yes") uncertainties.push(...topology.doubts);
  return { surelyOpen, perhapsOpen, barriers, doubts: uncertainties.toSorted() };
}

const frameNames: Readonly<Record<GatewayFrame, string>> = {
  hello: "hellos",
  virtualMac: "frames of the virtual MAC address",
  gatewayArp: "ARP for the gateway address",
};

/** Joins links only at forwarding devices. Other devices are in the domain of each of their links. */
function domainsOf(index: FabricIndex, edges: readonly TopologyEdge[]): Domains {
  const { bridgeOf } = bridgeTable(index);
  const sets = disjointSets<string>();
  const places = new Map<string, Set<string>>();
  const placeOf = (device: string, edge: number): string => {
    const place = bridgeOf(device)?.isForwarding === true ? device : `${device}\u0000${edge}`;
    remembered(places, device, () => new Set()).add(place);
    return place;
  };
  for (const [number, { a, b, kind }] of edges.entries()) {
    // Each tunnel endpoint has an edge to all others, so one remote endpoint per edge is enough.
    const [first, ...others] = [...a, ...(kind === "overlay" ? b.slice(0, 1) : b)].map((device) =>
      placeOf(device, number),
    );
    if (first !== undefined) for (const place of others) sets.join(first, place);
  }
  return new Map([...places].map(([device, own]) => [device, new Set([...own].map((place) => sets.find(place)))]));
}
