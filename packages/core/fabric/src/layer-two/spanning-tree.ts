/**
 * Calculates the result of the spanning tree protocol: root bridge, root ports and designated ports by the priority
 * vector of IEEE 802.1D-2004, 17.5 and 17.6. A link forwards if it is the root port of either end. Other links are
 * blocked at the end that is farther from the root.
 *
 * The bridge with the lowest (priority, MAC address) is the root. Bridges with an unknown address are sorted by name.
 * If this decides, the result is a guess and `doubts` says so. The same applies to parallel links, because a fabric
 * does not describe port numbers.
 */
import { append } from "@trunkline/model";
import { heapOf } from "./heap.ts";

export interface TreeBridge {
  readonly name: string;
  readonly priority: number;
  readonly mac?: string;
}

export interface TreeLink {
  readonly id: string;
  readonly a: TreeBridge;
  readonly b: TreeBridge;
  /** Path cost of the port at `a`. Also applies to `b` unless `costAtB` is set. */
  readonly cost: number;
  readonly costAtB?: number;
}

export interface SpanningTreeOutcome {
  readonly root: TreeBridge;
  readonly blocked: ReadonlyMap<string, TreeBridge>;
  readonly doubts: readonly string[];
}

/** Default priority (IEEE 802.1D-2004, 17.14, table 17-2). */
export const defaultBridgePriority = 32_768;

export type CostMethod = "short" | "long";

/**
 * Returns the path cost of a port speed. Long costs follow IEEE 802.1D-2004, 17.14, table 17-3. Short costs are the
 * older 16-bit values. Link groups have values between them (a Catalyst 3750 shows 12, 9 and 8 for two to four 100
 * Mbit/s links).
 */
export function pathCost(bitsPerSecond: number, method: CostMethod = "long"): number {
  if (method === "long") return Math.min(200_000_000, Math.max(1, Math.floor(20e12 / bitsPerSecond)));
  return shortCosts.find(([speed]) => bitsPerSecond >= speed)?.[1] ?? 250;
}

const shortCosts: readonly (readonly [number, number])[] = [
  [20e9, 1],
  [10e9, 2],
  [2e9, 3],
  [1e9, 4],
  [400e6, 8],
  [300e6, 9],
  [200e6, 12],
  [100e6, 19],
  [10e6, 100],
];

export function spanningTree(
  bridges: readonly TreeBridge[],
  links: readonly TreeLink[],
): SpanningTreeOutcome | undefined {
  const inOrder = bridges.toSorted(compareBridges);
  const [root, ...others] = inOrder;
  if (root === undefined) return undefined;
  const incident = incidence(links);
  const costs = costsFrom(root, incident);
  const uncertainties = new Set<string>();
  const rival = others.find((bridge) => isGuess(root, bridge));
  if (rival !== undefined)
    uncertainties.add(
      `${root.name} and ${rival.name} have the same priority, and the MAC addresses that decide in this case are unknown`,
    );
  const forwarding = new Set<string>();
  for (const bridge of others) {
    const offers = (incident.get(bridge) ?? []).map((link) => offerBy(link, bridge, costs)).toSorted(compareOffers);
    const [best, ...rest] = offers;
    if (best === undefined) continue;
    forwarding.add(best.link.id);
    for (const next of rest) if (next.cost === best.cost) addTie(uncertainties, bridge, best, next);
  }
  const blocked = new Map<string, TreeBridge>();
  for (const link of links) if (!forwarding.has(link.id)) blocked.set(link.id, farther(link, costs));
  return { root, blocked, doubts: [...uncertainties].toSorted() };
}

/** A bridge adds the cost of the port that receives the root's BPDUs. */
const costAt = (link: TreeLink, bridge: TreeBridge): number =>
  link.b === bridge ? (link.costAtB ?? link.cost) : link.cost;

interface Offer {
  readonly link: TreeLink;
  readonly from: TreeBridge;
  readonly cost: number;
}

function offerBy(link: TreeLink, to: TreeBridge, costs: ReadonlyMap<TreeBridge, number>): Offer {
  const from = link.a === to ? link.b : link.a;
  return { link, from, cost: (costs.get(from) ?? Number.POSITIVE_INFINITY) + costAt(link, to) };
}

function compareOffers(left: Offer, right: Offer): number {
  return left.cost - right.cost || compareBridges(left.from, right.from) || (left.link.id < right.link.id ? -1 : 1);
}

function addTie(uncertainties: Set<string>, bridge: TreeBridge, best: Offer, next: Offer): void {
  if (best.from === next.from)
    uncertainties.add(
      `${best.link.id} and ${next.link.id} have the same cost for ${bridge.name}, and the port numbers that decide in this case are unknown`,
    );
  else if (isGuess(best.from, next.from))
    uncertainties.add(
      `${bridge.name} has equal paths to the root through ${best.from.name} and ${next.from.name}, and the MAC addresses that decide in this case are unknown`,
    );
}

/** Returns the end that blocks the link: the larger root path cost, then the larger bridge identifier. */
function farther({ a, b }: TreeLink, costs: ReadonlyMap<TreeBridge, number>): TreeBridge {
  const difference = (costs.get(a) ?? 0) - (costs.get(b) ?? 0) || compareBridges(a, b);
  return difference > 0 ? a : b;
}

/**
 * Bridges with a known address come first. Comparing some pairs by name and others by address would give no consistent
 * order.
 */
function compareBridges(left: TreeBridge, right: TreeBridge): number {
  if (left.priority !== right.priority) return left.priority - right.priority;
  const [first, second] = [orderText(left), orderText(right)];
  return first === second ? 0 : first < second ? -1 : 1;
}

const orderText = ({ mac, name }: TreeBridge): string => (mac === undefined ? `unknown ${name}` : `mac ${mac} ${name}`);

const isGuess = (left: TreeBridge, right: TreeBridge): boolean =>
  left.priority === right.priority && (left.mac === undefined || right.mac === undefined || left.mac === right.mac);

function incidence(links: readonly TreeLink[]): ReadonlyMap<TreeBridge, readonly TreeLink[]> {
  const table = new Map<TreeBridge, TreeLink[]>();
  for (const link of links) for (const bridge of [link.a, link.b]) append(table, bridge, link);
  return table;
}

function costsFrom(
  root: TreeBridge,
  incident: ReadonlyMap<TreeBridge, readonly TreeLink[]>,
): ReadonlyMap<TreeBridge, number> {
  const costs = new Map<TreeBridge, number>();
  const open = heapOf<{ readonly bridge: TreeBridge; readonly cost: number }>((left, right) => left.cost < right.cost);
  open.push({ bridge: root, cost: 0 });
  for (let current = open.pop(); current !== undefined; current = open.pop()) {
    if (costs.has(current.bridge)) continue;
    costs.set(current.bridge, current.cost);
    for (const link of incident.get(current.bridge) ?? []) {
      const bridge = link.a === current.bridge ? link.b : link.a;
      if (!costs.has(bridge)) open.push({ bridge, cost: current.cost + costAt(link, bridge) });
    }
  }
  return costs;
}
