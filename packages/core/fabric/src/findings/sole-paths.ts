/**
 * Finds links that are the only path from some devices to the rest of their segment. Links blocked by spanning tree and
 * members of a link group count as alternative paths. A device that does not forward is cut off if it loses its last
 * link, or if all bridges that it is attached to are cut off.
 */
import { append, remembered } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { bridgeTable } from "../layer-two/bridges.ts";
import type { CarryEdge, CarryGraph } from "./carry-graph.ts";
import { bridgeName, carryGraph, otherEnd, soleEdges } from "./carry-graph.ts";
import type { Visit } from "./graph-walk.ts";
import { walks } from "./graph-walk.ts";
import { segmentMembers } from "../layer-two/members.ts";
import { gatewayChoice } from "../gateway/choice.ts";

/** By linkId(): the devices that are cut off if the link fails. */
export type SolePaths = ReadonlyMap<string, readonly string[]>;

const tables = memoTable<SolePaths>("links that are the only way");

export function solePaths(index: FabricIndex, segment: string): SolePaths {
  return index.remember(tables, segment, () => {
    const graph = carryGraph(index, segment);
    const weights = memberWeights(index, segment);
    const found = new Map<string, readonly string[]>();
    const sole = soleEdges(graph.core);
    const parts = partsOf(graph);
    const partsByDevice = partsByDeviceOf(parts);
    const cuts = parts.flatMap((part, number) => {
      const parted: Parted = (here, there) => areParted(partsByDevice, number, here, there);
      return [...uplinks(part, weights, parted), ...between(part, sole, weights, parted)];
    });
    for (const [link, bridges] of [...cuts, ...directLinks(graph, weights)]) found.set(link, devicesOf(index, bridges));
    return found;
  });
}

type Cut = readonly [string, readonly string[]];

const byDevice = memoTable<ReadonlyMap<string, readonly string[]>>("links that a device hangs on");

/** Returns the links that are each the only path from the device to the rest of the segment, sorted. */
export function soleLinksOf(index: FabricIndex, segment: string, device: string): readonly string[] {
  const links = index.remember(byDevice, segment, () => {
    const table = new Map<string, string[]>();
    for (const [link, devices] of solePaths(index, segment)) for (const each of devices) append(table, each, link);
    return table;
  });
  return (links.get(device) ?? []).toSorted();
}

interface Part {
  readonly walk: readonly Visit[];
  readonly nodes: ReadonlySet<string>;
  readonly hanging: readonly {
    readonly node: string;
    readonly on: readonly string[];
    readonly edges: readonly CarryEdge[];
  }[];
}

type PartsByDevice = ReadonlyMap<string, ReadonlySet<number>>;

function partsByDeviceOf(parts: readonly Part[]): PartsByDevice {
  const table = new Map<string, Set<number>>();
  parts.forEach(({ hanging }, number) => {
    for (const { node } of hanging) remembered(table, node, () => new Set()).add(number);
  });
  return table;
}

/** True if a pair of devices, one from each side, has no connection through another part of the segment. */
function areParted(
  partsByDevice: PartsByDevice,
  part: number,
  here: readonly string[],
  there: readonly string[],
): boolean {
  const others = (node: string): readonly number[] =>
    [...(partsByDevice.get(node) ?? [])].filter((number) => number !== part);
  if (here.length === 0 || there.length === 0) return false;
  if ([here, there].some((side) => side.some((node) => others(node).length === 0))) return true;
  return here.some((node) =>
    there.some((far) => others(node).every((number) => partsByDevice.get(far)?.has(number) !== true)),
  );
}

/** Returns the connected parts of the core with their attached devices. A device may be attached to several parts. */
function partsOf({ core, attachments }: CarryGraph): readonly Part[] {
  const cored = new Set(core.flatMap(({ a, b }) => [a, b]));
  const lone = [...attachments].flatMap(([node, edges]) => edges.map((edge) => otherEnd(edge, node)));
  const single = [...new Set(lone)].filter((node) => !cored.has(node) && !attachments.has(node));
  const all = [...walks(core), ...single.map((node): readonly Visit[] => [{ node, by: undefined, parent: undefined }])];
  const partByNode = new Map(all.flatMap((walk, number) => walk.map(({ node }) => [node, number] as const)));
  const hanging = all.map(() => new Map<string, { node: string; on: string[]; edges: CarryEdge[] }>());
  for (const [node, edges] of attachments)
    for (const edge of edges) {
      const far = otherEnd(edge, node);
      const own = hanging[partByNode.get(far) ?? -1];
      const known = own && remembered(own, node, () => ({ node, on: [], edges: [] }));
      known?.on.push(far);
      known?.edges.push(edge);
    }
  return all.map((walk, number) => ({
    walk,
    nodes: new Set(walk.map(({ node }) => node)),
    hanging: [...(hanging[number]?.values() ?? [])],
  }));
}

type Weights = ReadonlyMap<string, number>;

const weigh = (nodes: Iterable<string>, weights: Weights): number =>
  [...nodes].reduce((sum, node) => sum + (weights.get(node) ?? 0), 0);

type Parted = (here: readonly string[], there: readonly string[]) => boolean;

function uplinks({ nodes, hanging }: Part, weights: Weights, parted: Parted): readonly Cut[] {
  const members = [...nodes, ...hanging.map(({ node }) => node)].filter((node) => weights.has(node));
  return hanging.flatMap(({ node, edges }): readonly Cut[] => {
    const [only, second] = edges;
    const [link, other] = only?.links ?? [];
    if (second !== undefined || link === undefined || other !== undefined) return [];
    if (members.length === (weights.has(node) ? 1 : 0)) return [];
    return parted([node], members) ? [[link, [node]]] : [];
  });
}

function directLinks({ attachments }: CarryGraph, weights: Weights): readonly Cut[] {
  return [...attachments].flatMap(([node, edges]) =>
    edges.flatMap((edge): readonly Cut[] => {
      const far = otherEnd(edge, node);
      const [link, other] = edge.links;
      const isOnly = edges.filter((each) => otherEnd(each, node) === far).length === 1;
      if (!attachments.has(far) || link === undefined || other !== undefined || !isOnly) return [];
      return (weights.get(node) ?? 0) < (weights.get(far) ?? 0) ||
        (weights.get(node) === weights.get(far) && node < far)
        ? [[link, [node]]]
        : [];
    }),
  );
}

function between(
  { walk, nodes, hanging }: Part,
  sole: ReadonlySet<CarryEdge>,
  weights: Weights,
  parted: Parted,
): readonly Cut[] {
  return [...nodesBelow(walk, sole)].flatMap(([edge, below]): readonly Cut[] => {
    const [link, second] = edge.links;
    if (link === undefined || second !== undefined) return [];
    const sides = [below, new Set([...nodes].filter((node) => !below.has(node)))].map((side) => {
      const whole = [
        ...side,
        ...hanging.filter(({ on }) => on.every((node) => side.has(node))).map(({ node }) => node),
      ];
      return { whole, weight: weigh(whole, weights) };
    });
    // The side with less weight counts as cut off.
    const [lighter, heavier] = sides.toSorted((left, right) => left.weight - right.weight);
    if (lighter === undefined || heavier === undefined) return [];
    const [few = [], many = []] = [lighter, heavier].map(({ whole }) => whole.filter((node) => weights.has(node)));
    // A side without members still matters, because a VM may move there.
    const isSole = few.length === 0 ? many.length > 0 : parted(few, many);
    return isSole ? [[link, lighter.whole]] : [];
  });
}

function memberWeights(index: FabricIndex, segment: string): ReadonlyMap<string, number> {
  const { endpoints, infrastructure, plugged } = segmentMembers(index, segment);
  const weights = new Map<string, number>();
  const add = (device: string, weight: number): void => {
    const bridge = bridgeName(index, device);
    weights.set(bridge, (weights.get(bridge) ?? 0) + weight);
  };
  for (const [device, count] of endpoints) add(device, count);
  // The side with the gateway always counts as the main part.
  for (const device of infrastructure) add(device, gatewayWeight);
  // If both sides have a router, the main part has the one that forwards, wherever the VMs are.
  for (const gateway of index.gatewaysIn(segment))
    for (const { device } of gateway.members) {
      const choice = gatewayChoice(index, gateway, device);
      if (choice.kind === "known") add(choice.device, gatewayWeight);
    }
  for (const device of plugged) if (!endpoints.has(device)) add(device, 1);
  return weights;
}

const gatewayWeight = 1_000_000;

function nodesBelow(walk: readonly Visit[], sole: ReadonlySet<CarryEdge>): ReadonlyMap<CarryEdge, ReadonlySet<string>> {
  const below = new Map<CarryEdge, ReadonlySet<string>>();
  const nodes = new Map<string, Set<string>>();
  // The reverse order visits children before their parents.
  for (const { node, by, parent } of walk.toReversed()) {
    const own = remembered(nodes, node, () => new Set()).add(node);
    if (by !== undefined && sole.has(by)) below.set(by, own);
    const gathered = parent === undefined ? undefined : remembered(nodes, parent, () => new Set());
    for (const each of own) gathered?.add(each);
  }
  return below;
}

function devicesOf(index: FabricIndex, bridges: readonly string[]): readonly string[] {
  const devices = index.remember(
    bridgeDevices,
    "",
    () => new Map(bridgeTable(index).bridges.map((bridge) => [bridge.name, bridge.devices])),
  );
  return bridges.flatMap((bridge) => devices.get(bridge) ?? []).sort();
}

const bridgeDevices = memoTable<ReadonlyMap<string, readonly string[]>>("devices of a bridge");
