/**
 * Creates a segment for each netlab VLAN and each routed link. Routed links get VLAN numbers from the top of the range,
 * like the internal VLANs of routed ports on layer-3 switches.
 */
import { importError, networkOf, vlanMax, vlanMin } from "@trunkline/fabric";
import type { NoteList, Segment } from "@trunkline/fabric";
import type { NetlabInterface, NetlabLink, NetlabNode, NetlabTopology, NetlabVlan } from "./topology.ts";

export interface NetlabSegment {
  readonly segment: string;
  readonly vlan: number;
}

export interface SegmentTable {
  readonly segments: readonly Segment[];
  /** @throws fabric.import if neither the node nor the topology defines the VLAN. */
  ofVlan(node: NetlabNode, name: string, path: string): NetlabSegment;
  ofRoutedLink(link: NetlabLink): NetlabSegment | undefined;
}

export function segmentTable(topology: NetlabTopology, notes: NoteList): SegmentTable {
  const names = localNames(topology);
  const vlans = vlanSegments(topology, names);
  const routed = routedSegments(topology, vlans, notes);
  return {
    segments: [...vlans.values(), ...new Set(routed.values())],
    ofVlan: (node, name, path) => {
      const local = node.vlans.get(name);
      const vlan = local?.vlan ?? topology.vlans.get(name)?.vlan;
      if (vlan === undefined)
        throw importError(path, `refers to VLAN ${name}, which neither ${node.name} nor the topology defines`);
      return { segment: names.get(`${node.name}\u0000${name}`) ?? name, vlan };
    },
    ofRoutedLink: (link) => {
      const segment = routed.get(routeKey(link));
      return segment === undefined ? undefined : { segment: segment.name, vlan: segment.vlan };
    },
  };
}

/** A VLAN defined by several nodes is one segment if the numbers are equal, otherwise one segment per node. */
function localNames(topology: NetlabTopology): ReadonlyMap<string, string> {
  const numbers = new Map<string, Set<number>>();
  for (const node of topology.nodes.values())
    for (const [name, { vlan }] of node.vlans)
      numbers.set(name, (numbers.get(name) ?? new Set(numberOf(topology, name))).add(vlan));
  const names = new Map<string, string>();
  for (const node of topology.nodes.values())
    for (const [name, { vlan }] of node.vlans) {
      const isShared = topology.vlans.get(name)?.vlan === vlan || (numbers.get(name)?.size ?? 0) < 2;
      names.set(`${node.name}\u0000${name}`, isShared ? name : `${name}@${node.name}`);
    }
  return names;
}

function numberOf(topology: NetlabTopology, name: string): readonly number[] {
  const vlan = topology.vlans.get(name)?.vlan;
  return vlan === undefined ? [] : [vlan];
}

function vlanSegments(topology: NetlabTopology, names: ReadonlyMap<string, string>): ReadonlyMap<string, Segment> {
  const segments = new Map<string, Segment>();
  for (const [name, vlan] of topology.vlans) segments.set(name, segmentOf(name, vlan, vniOf(topology, name)));
  for (const node of topology.nodes.values())
    for (const [name, vlan] of node.vlans) {
      const segment = names.get(`${node.name}\u0000${name}`) ?? name;
      if (!segments.has(segment)) segments.set(segment, segmentOf(segment, vlan, vniOf(topology, name)));
    }
  return segments;
}

function segmentOf(name: string, vlan: NetlabVlan, vni: number | undefined): Segment {
  return {
    name,
    vlan: vlan.vlan,
    vni,
    vrf: vlan.vrf,
    subnets: vlan.subnets,
  };
}

/** Old netlab releases assign a VNI to every VLAN, so only VLANs that a node extends over VXLAN count. */
function vniOf(topology: NetlabTopology, name: string): number | undefined {
  const node = [...topology.nodes.values()].find(({ vxlanVlans }) => vxlanVlans.includes(name));
  return node === undefined ? undefined : (node.vlans.get(name)?.vni ?? topology.vlans.get(name)?.vni);
}

const routeKey = (link: NetlabLink): string =>
  link.lagParent === undefined ? `link ${link.index}` : `lag ${link.lagParent}`;

function routedSegments(
  topology: NetlabTopology,
  vlans: ReadonlyMap<string, Segment>,
  notes: NoteList,
): ReadonlyMap<string, Segment> {
  const used = new Set([...vlans.values()].map(({ vlan }) => vlan));
  for (const node of topology.nodes.values()) for (const { vlan } of node.vlans.values()) used.add(vlan);
  const segments = new Map<string, Segment>();
  const names = new Set(vlans.keys());
  let free = vlanMax;
  for (const link of [...topology.links].toSorted((left, right) => left.index - right.index)) {
    const key = routeKey(link);
    const subnets = routedSubnets(topology, link);
    if (subnets === undefined || segments.has(key)) continue;
    while (used.has(free)) free -= 1;
    if (free < vlanMin) throw importError(link.path, "is a routed link, and no VLAN number is left to represent it");
    used.add(free);
    const nodes = [...new Set(link.ends.map(({ node }) => node))].toSorted().join("-");
    const name = names.has(nodes) ? `${nodes}-${link.index}` : nodes;
    names.add(name);
    const vrf = vrfOf(topology, link);
    segments.set(key, { name, vlan: free, vrf, subnets });
    notes.add(link.path, `is routed and has no VLAN; imported as segment ${name} with the unused VLAN number ${free}`);
  }
  return segments;
}

/** If the routers at both ends use different VRFs, the link belongs to neither. Hosts have no VRF. */
function vrfOf(topology: NetlabTopology, link: NetlabLink): string | undefined {
  const routers = link.ends.flatMap(({ node }) => topology.nodes.get(node) ?? []).filter(({ role }) => role !== "host");
  const vrfs = routers.map(({ interfaces }) => interfaces.find(({ linkindex }) => linkindex === link.index)?.vrf);
  return new Set(vrfs).size === 1 ? vrfs[0] : undefined;
}

function routedSubnets(topology: NetlabTopology, link: NetlabLink): readonly string[] | undefined {
  if (link.type === "tunnel") return undefined;
  if (link.ends.some(({ vlans }) => vlans.access !== undefined || vlans.trunk !== undefined)) return undefined;
  if (link.lagParent === undefined) return link.ends.some(({ isRouted }) => isRouted) ? link.subnets : undefined;
  const groups = link.ends.flatMap(({ node }) => groupOf(topology.nodes.get(node), link) ?? []);
  if (groups.some(({ vlans }) => vlans.access !== undefined || vlans.trunk !== undefined)) return undefined;
  const addresses = groups.flatMap((group) => group.addresses);
  if (addresses.length === 0) return undefined;
  return [...new Set(addresses.flatMap((address) => networkOf(address) ?? []))].toSorted();
}

/**
 * Returns the link group of a link at a node. The group's interface has the index of the group's link. Some releases
 * omit the index, and then the member interface refers to the group number.
 */
export function groupOf(node: NetlabNode | undefined, link: NetlabLink): NetlabInterface | undefined {
  const groups = node?.interfaces.filter(({ type }) => type === "lag") ?? [];
  const byLink = groups.find(({ linkindex }) => linkindex !== undefined && linkindex === link.lagParent);
  if (byLink !== undefined) return byLink;
  const member = node?.interfaces.find(({ type, linkindex }) => type !== "lag" && linkindex === link.index);
  return groups.find(({ lag }) => lag.number !== undefined && lag.number === member?.lag.parent);
}
