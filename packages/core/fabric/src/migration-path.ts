/**
 * Finds the links that carry the memory of a migration. Migration budgets per link depend on them.
 *
 * The result contains all shortest paths between the virtual switches of the two hosts, counted in links. If several
 * paths are equally short, all their links are included, so the reserved bandwidth is never too small. Links that are
 * known to block the migration VLAN are excluded. Links with unknown VLANs are included. If no path can be determined,
 * the result is "unknown" with a reason, never an empty list.
 */
import { assert, remembered } from "@trunkline/model";
import type { Network, NetworkLink } from "@trunkline/model";
import { limits } from "./limits.ts";
import { endName } from "./ports.ts";

export type MigrationPath =
  | {
      readonly kind: "known";
      readonly links: readonly PathLink[];
      /** True if several paths are equally short. `links` then contains the links of all of them. */
      readonly isAmbiguous: boolean;
    }
  | { readonly kind: "unknown"; readonly why: string };

export interface PathLink {
  /** Link ID such as `h1/up0--sw1/p-h1`. It does not depend on the order of the two ends. */
  readonly id: string;
  readonly link: NetworkLink;
  /** The sending device. Each direction of a link has its own budget. */
  readonly from: string;
  /** Number of links before this one. Links with the same number are alternatives. */
  readonly hop: number;
}

/** Finds paths in one network and caches them. Create a new finder if the network changes. */
export type PathFinder = (source: string, target: string) => MigrationPath;

interface Hop extends Omit<PathLink, "from" | "hop"> {
  readonly to: string;
}

type Hops = ReadonlyMap<string, readonly Hop[]>;
type Distances = ReadonlyMap<string, number>;

interface Cabling extends Pick<Network, "links"> {
  readonly hosts: readonly Pick<Network["hosts"][number], "name" | "migration">[];
}

export function pathFinder({ hosts, links }: Network | Cabling): PathFinder {
  const vlans = new Map<string, number | undefined>(hosts.map(({ name, migration }) => [name, migration?.vlan]));
  const tables = new Map<number | undefined, { readonly hops: Hops; readonly distances: Map<string, Distances> }>();
  const paths = new Map<string, Map<string, MigrationPath>>();

  return (source, target) =>
    remembered(
      remembered(paths, target, () => new Map<string, MigrationPath>()),
      source,
      () => find(source, target),
    );

  function find(source: string, target: string): MigrationPath {
    if (source === target) return { kind: "unknown", why: `source and target are both ${source}` };
    const unknownHost = [source, target].find((name) => !vlans.has(name));
    if (unknownHost !== undefined) return { kind: "unknown", why: `the inventory has no host ${unknownHost}` };
    if (links.length === 0) return { kind: "unknown", why: "no links are known" };
    // Migration traffic between different VLANs is routed, so no single VLAN applies to the whole path.
    const vlan = vlans.get(source) === vlans.get(target) ? vlans.get(target) : undefined;
    const { hops, distances: known } = remembered(tables, vlan, () => ({
      hops: hopTable(links, vlan),
      distances: new Map<string, Distances>(),
    }));
    const distances = remembered(known, target, () => distancesTo(target, hops));
    if (distances.has(source)) return linksDownhill(source, hops, distances);
    const carrying = vlan === undefined ? "" : ` that carries the migration VLAN ${vlan}`;
    return { kind: "unknown", why: `no described path${carrying} connects ${source} and ${target}` };
  }
}

export function linkId({ a, b }: Pick<NetworkLink, "a" | "b">): string {
  return [endName(a), endName(b)].toSorted().join("--");
}

function linksDownhill(source: string, hops: Hops, distances: Distances): MigrationPath {
  const found = new Map<string, PathLink>();
  let isAmbiguous = false;
  let front = new Set([source]);
  for (let left = distances.get(source) ?? 0; left > 0; left -= 1) {
    const next = new Set<string>();
    let choices = 0;
    for (const device of front)
      for (const { id, link, to } of hops.get(device) ?? []) {
        if (distances.get(to) !== left - 1) continue;
        if (!found.has(id)) choices += 1;
        found.set(id, { id, link, from: device, hop: (distances.get(source) ?? 0) - left });
        next.add(to);
      }
    isAmbiguous ||= choices > 1;
    front = next;
  }
  const links = [...found.values()].toSorted((left, right) => (left.id < right.id ? -1 : 1));
  return { kind: "known", links, isAmbiguous };
}

function distancesTo(target: string, hops: Hops): Distances {
  const distances = new Map([[target, 0]]);
  // Breadth-first search: iterating over a Map includes entries that are added during the loop.
  for (const [device, distance] of distances) {
    assert(distances.size <= limits.devicesVisited, "a search for a path visits a bounded number of devices");
    for (const { to } of hops.get(device) ?? []) if (!distances.has(to)) distances.set(to, distance + 1);
  }
  return distances;
}

function hopTable(links: readonly NetworkLink[], vlan: number | undefined): Hops {
  const table = new Map<string, Hop[]>();
  for (const link of links) {
    if (vlan !== undefined && link.closedTo?.includes(vlan) === true) continue;
    const id = linkId(link);
    remembered(table, link.a.device, () => []).push({ id, link, to: link.b.device });
    remembered(table, link.b.device, () => []).push({ id, link, to: link.a.device });
  }
  return table;
}
