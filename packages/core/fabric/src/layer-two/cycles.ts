/**
 * Finds the edges of a graph that are on a cycle. In a fabric, spanning tree selects among these links, or they form a
 * loop. An edge is on no cycle exactly if the graph separates without it. Uses one depth-first search (R. E. Tarjan, "A
 * note on finding the bridges of a graph", Information Processing Letters 2, 1974) with its own stack, because chains
 * may be thousands of devices long.
 */
import { append } from "@trunkline/model";

export interface GraphEdge<Node> {
  readonly a: Node;
  readonly b: Node;
}

/** Returns the edges on cycles. Cycles with common nodes are one group. Edges keep their order. */
export function cyclicGroups<Node, Edge extends GraphEdge<Node>>(edges: readonly Edge[]): readonly (readonly Edge[])[] {
  const incident = new Map<Node, Edge[]>();
  for (const edge of edges) for (const node of new Set([edge.a, edge.b])) append(incident, node, edge);
  const separating = separatingEdges(incident);
  const cyclic = edges.filter((edge) => !separating.has(edge));
  const sets = disjointSets<Node>();
  for (const edge of cyclic) sets.join(edge.a, edge.b);
  return [...Map.groupBy(cyclic, ({ a }) => sets.find(a)).values()];
}

export interface DisjointSets<Item> {
  readonly find: (item: Item) => Item;
  readonly join: (left: Item, right: Item) => boolean;
}

export function disjointSets<Item>(): DisjointSets<Item> {
  const parents = new Map<Item, Item>();
  const find = (item: Item): Item => {
    let root = item;
    for (let above = parents.get(root); above !== undefined; above = parents.get(root)) root = above;
    for (let at = item; at !== root;) {
      const above = parents.get(at) ?? root;
      parents.set(at, root);
      at = above;
    }
    return root;
  };
  return {
    find,
    join: (left, right) => {
      const [a, b] = [find(left), find(right)];
      if (a === b) return false;
      parents.set(b, a);
      return true;
    },
  };
}

interface Visit<Node, Edge> {
  readonly node: Node;
  readonly arrivedBy: Edge | undefined;
  readonly left: Edge[];
}

function separatingEdges<Node, Edge extends GraphEdge<Node>>(
  incident: ReadonlyMap<Node, readonly Edge[]>,
): ReadonlySet<Edge> {
  const separating = new Set<Edge>();
  const order = new Map<Node, number>();
  const lowest = new Map<Node, number>();
  const enter = (node: Node, arrivedBy: Edge | undefined): Visit<Node, Edge> => {
    order.set(node, order.size);
    lowest.set(node, order.size - 1);
    return { node, arrivedBy, left: [...(incident.get(node) ?? [])] };
  };
  const lower = (node: Node, to: number | undefined): void => {
    lowest.set(node, Math.min(lowest.get(node) ?? 0, to ?? 0));
  };
  for (const start of incident.keys()) {
    if (order.has(start)) continue;
    const stack = [enter(start, undefined)];
    for (let visit = stack.at(-1); visit !== undefined; visit = stack.at(-1)) {
      const edge = visit.left.pop();
      if (edge === undefined) {
        stack.pop();
        const parent = stack.at(-1);
        if (parent === undefined || visit.arrivedBy === undefined) continue;
        lower(parent.node, lowest.get(visit.node));
        if ((lowest.get(visit.node) ?? 0) > (order.get(parent.node) ?? 0)) separating.add(visit.arrivedBy);
      } else if (edge !== visit.arrivedBy) {
        const far = edge.a === visit.node ? edge.b : edge.a;
        if (order.has(far)) lower(visit.node, order.get(far));
        else stack.push(enter(far, edge));
      }
    }
  }
  return separating;
}
