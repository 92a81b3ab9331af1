/**
 * Graph of the links that carry a segment, including links blocked by spanning tree. Nodes are bridges: a switch, or
 * several switches that act as one. Hosts and routers do not forward frames between links, so they are attached to the
 * graph but not part of its core.
 */
import { append } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { bridgeTable } from "../layer-two/bridges.ts";
import { cyclicGroups } from "../layer-two/cycles.ts";
import { segmentTopology } from "../layer-two/segment-topology.ts";

export interface CarryEdge {
  readonly a: string;
  readonly b: string;
  readonly links: readonly string[];
}

export interface CarryGraph {
  readonly core: readonly CarryEdge[];
  readonly attachments: ReadonlyMap<string, readonly CarryEdge[]>;
}

const graphs = memoTable<CarryGraph>("links that carry a segment");

export function carryGraph(index: FabricIndex, segment: string): CarryGraph {
  return index.remember(graphs, segment, () => {
    const { edges, blocked } = segmentTopology(index, segment);
    const active = edges.flatMap(({ kind, links, a, b }) =>
      kind === "overlay" ? edgeBetween(index, a[0], overlayHub, []) : edgeBetween(index, a[0], b[0], links),
    );
    const heldBack = blocked.flatMap(({ links, reason }) => {
      const link = index.link(links[0] ?? "");
      return reason === "spanning-tree" ? edgeBetween(index, link?.a.device, link?.b.device, links) : [];
    });
    const all = [...active, ...heldBack].toSorted((left, right) => (left.links.join() < right.links.join() ? -1 : 1));
    const forwards = forwardingBridges(index);
    return {
      core: all.filter(({ a, b }) => forwards.has(a) && forwards.has(b)),
      attachments: incidence(all, (node) => !forwards.has(node)),
    };
  });
}

/** Common node for all tunnels: represents the routed network between VXLAN tunnel endpoints. */
export const overlayHub = "(overlay)";

const forwarding = memoTable<ReadonlySet<string>>("bridges that forward");

function forwardingBridges(index: FabricIndex): ReadonlySet<string> {
  return index.remember(forwarding, "", () => {
    const bridges = bridgeTable(index).bridges.filter(({ isForwarding }) => isForwarding);
    return new Set([overlayHub, ...bridges.map(({ name }) => name)]);
  });
}

export const bridgeName = (index: FabricIndex, device: string): string =>
  bridgeTable(index).bridgeOf(device)?.name ?? device;

function edgeBetween(
  index: FabricIndex,
  a: string | undefined,
  b: string | undefined,
  links: readonly string[],
): readonly CarryEdge[] {
  if (a === undefined || b === undefined) return [];
  const edge = { a: bridgeName(index, a), b: bridgeName(index, b), links };
  // Links between members of the same domain are inside a node.
  return edge.a === edge.b ? [] : [edge];
}

export function carryingLinks(index: FabricIndex, segment: string): readonly string[] {
  const { core, attachments } = carryGraph(index, segment);
  return [...new Set([...core, ...[...attachments.values()].flat()].flatMap(({ links }) => links))].sort();
}

export const otherEnd = ({ a, b }: CarryEdge, node: string): string => (a === node ? b : a);

export function soleEdges(edges: readonly CarryEdge[]): ReadonlySet<CarryEdge> {
  const onCycles = new Set(cyclicGroups<string, CarryEdge>(edges).flat());
  return new Set(edges.filter((edge) => !onCycles.has(edge)));
}

export function incidence(
  edges: readonly CarryEdge[],
  isMeant: (node: string) => boolean = () => true,
): ReadonlyMap<string, readonly CarryEdge[]> {
  const table = new Map<string, CarryEdge[]>();
  for (const edge of edges) for (const node of [edge.a, edge.b]) if (isMeant(node)) append(table, node, edge);
  return table;
}
