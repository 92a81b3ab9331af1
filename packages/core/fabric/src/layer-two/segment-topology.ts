/**
 * Complete topology of a segment: active links, blocked links with the reason, loops, and broadcast domains. Path
 * searches use bridged-path.ts instead, which examines only the links on the path.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Tri } from "../fabric.ts";
import type { FabricEnd } from "../ports.ts";
import type { Bridge, Bundle, BundleView } from "./bridges.ts";
import { bridgeTable, routedEnds } from "./bridges.ts";
import { bundleJoint, passesBundle } from "./bundle-passage.ts";
import { disjointSets } from "./cycles.ts";
import { forwardingTrees } from "./forwarding-trees.ts";
import { isJointBlocked, layerOf, stepsOver } from "./layer.ts";
import type { BridgingLoop } from "./loops.ts";
import { overlayTable } from "./overlay.ts";
import { bundlesOfVlan } from "./vlan-bundles.ts";
import type { VlanDomain } from "./vlan-domain.ts";
import { domainOfSegment } from "./vlan-domain.ts";

export interface TopologyEdge {
  readonly links: readonly string[];
  readonly a: readonly string[];
  /** For the overlay: the devices of all other VTEPs, because each VTEP has its own edge. */
  readonly b: readonly string[];
  readonly kind: "link" | "peer-link" | "overlay";
  /** "unknown" if a port has unknown VLANs or the spanning tree is uncertain. */
  readonly carries: "yes" | "unknown";
}

export interface BlockedEdge {
  readonly links: readonly string[];
  readonly at: FabricEnd;
  readonly reason: "spanning-tree" | "native-mismatch";
  /** Root bridge of the blocking tree: a device or an MLAG domain. */
  readonly root?: string;
  readonly message: string;
}

/**
 * A link whose ends assign the same frames to different VLANs: the native VLANs differ, or two segments use the same
 * number.
 */
export interface VlanJoin {
  readonly link: string;
  readonly cause: "native-mismatch" | "number-reused";
  readonly here: { readonly end: FabricEnd; readonly vlan: number };
  readonly there: { readonly end: FabricEnd; readonly vlan: number; readonly segment?: string };
  /** True if Rapid PVST+ detects the different native VLANs and blocks the link for both. */
  readonly isBlocked: boolean;
}

export interface SegmentTopology {
  readonly segment: string;
  /**
   * Devices of each certain broadcast domain, the largest first. Connections through another VLAN are ignored, because
   * they need two faulty links.
   */
  readonly components: readonly (readonly string[])[];
  readonly edges: readonly TopologyEdge[];
  readonly blocked: readonly BlockedEdge[];
  readonly loops: readonly BridgingLoop[];
  readonly joins: readonly VlanJoin[];
  /** Root bridge of each spanning tree region: a device or an MLAG domain. */
  readonly roots: readonly string[];
  /** "unknown" if the forwarding links depend on missing information, which `doubts` names. */
  readonly certainty: Tri;
  readonly doubts: readonly string[];
}

const topologies = memoTable<SegmentTopology>("segment topologies");

export function segmentTopology(index: FabricIndex, segment: string): SegmentTopology {
  return domainTopology(index, domainOfSegment(index, segment));
}

export function domainTopology(index: FabricIndex, domain: VlanDomain): SegmentTopology {
  return index.remember(topologies, domain, () => makeTopology(index, domain));
}

function makeTopology(index: FabricIndex, domain: VlanDomain): SegmentTopology {
  const { bridges } = bridgeTable(index);
  const bundles = bundlesOfVlan(index, domain);
  const steps = bundles.flatMap((view) => stepsOver(index, domain, view)).filter((step) => step.domain === domain);
  const blocked = bundles.flatMap((view) => blockedByTree(index, domain, view));
  const joins = bundles.flatMap((view) => joinsAt(index, domain, view));
  const edges: TopologyEdge[] = [
    ...steps.map(({ view, carries }) => edgeOf(view, "link", carries)),
    ...bridges.flatMap((bridge) => peerEdges(index, domain, bridge)),
    ...overlayEdges(index, domain),
  ].toSorted(byLinks);
  const { loops } = layerOf(index, domain);
  const uncertainties = new Set([...steps.flatMap((step) => step.doubts), ...loops.map(({ message }) => message)]);
  return {
    segment: domain.name,
    components: componentsOf(index, edges, [...attachmentPoints(index, domain), ...blocked.flatMap(endsOf(index))]),
    edges,
    blocked: [...blocked, ...joins.flatMap((join) => blockedByMismatch(join))].toSorted(byLinks),
    loops,
    joins: joins.toSorted((left, right) => (left.link < right.link ? -1 : 1)),
    roots: rootsOf(index, domain, edges),
    certainty: uncertainties.size === 0 ? "yes" : "unknown",
    doubts: [...uncertainties].toSorted(),
  };
}

type Linked = { readonly links: readonly string[]; readonly a?: readonly string[] };

const sortKey = ({ links, a }: Linked): string => links[0] ?? `\u0000${a?.join(" ") ?? ""}`;
const byLinks = (left: Linked, right: Linked): number => (sortKey(left) < sortKey(right) ? -1 : 1);

const edgeOf = (view: BundleView, kind: TopologyEdge["kind"], carries: TopologyEdge["carries"]): TopologyEdge => ({
  links: view.bundle.links,
  a: view.nearDevices,
  b: view.farDevices,
  kind,
  carries,
});

function peerEdges(index: FabricIndex, domain: VlanDomain, bridge: Bridge): readonly TopologyEdge[] {
  const visited = new Set<Bundle>();
  const views = bridge.devices.flatMap((device) => bridgeTable(index).peerLinksOf(device));
  return views.flatMap((view) => {
    const carries = passesBundle(index, domain, view);
    if (carries === "no" || visited.has(view.bundle)) return [];
    visited.add(view.bundle);
    return [edgeOf(view, "peer-link", carries)];
  });
}

function overlayEdges(index: FabricIndex, domain: VlanDomain): readonly TopologyEdge[] {
  return overlayTable(index, domain).overlays.flatMap(({ members }) =>
    members.map((member): TopologyEdge => {
      const others = members.filter((other) => other !== member).flatMap(({ devices }) => devices);
      return { links: [], a: member.devices, b: others.toSorted(), kind: "overlay", carries: "yes" };
    }),
  );
}

function blockedByTree(index: FabricIndex, domain: VlanDomain, view: BundleView): readonly BlockedEdge[] {
  const closed = forwardingTrees(index, domain).blocked.get(view.bundle);
  if (closed === undefined || passesBundle(index, domain, view) === "no") return [];
  const [member] = view.members;
  const at = view.near === closed.at ? member?.near : member?.far;
  if (at === undefined) return [];
  const { links } = view.bundle;
  const tree =
    closed.root === undefined
      ? "spanning tree, as reported by the device"
      : `the spanning tree with root ${closed.root.name}`;
  const message = `${links.join(", ")} is blocked for ${domain.name} at ${at.device}/${at.port} by ${tree}`;
  return [{ links, at, reason: "spanning-tree", ...(closed.root && { root: closed.root.name }), message }];
}

function joinsAt(index: FabricIndex, domain: VlanDomain, bundle: BundleView): readonly VlanJoin[] {
  const back = bundle.back();
  const views = back.near.name < bundle.near.name ? [back, bundle] : [bundle, back];
  return views.flatMap((view) => {
    const joint = bundleJoint(index, domain, view);
    if (joint === undefined) return [];
    const { link, cause, here, domain: other } = joint;
    const there = other.segment === undefined ? joint.there : { ...joint.there, segment: other.segment };
    return [{ link, cause, here, there, isBlocked: isJointBlocked(index, joint, view) }];
  });
}

function blockedByMismatch({ link, here, there, isBlocked }: VlanJoin): readonly BlockedEdge[] {
  if (!isBlocked) return [];
  const message = `${link} is blocked because its native VLANs differ: ${here.vlan} at ${here.end.device}/${here.end.port}, ${there.vlan} at ${there.end.device}/${there.end.port}`;
  return [{ links: [link], at: here.end, reason: "native-mismatch", message }];
}

function rootsOf(index: FabricIndex, domain: VlanDomain, edges: readonly TopologyEdge[]): readonly string[] {
  const { bridgeOf } = bridgeTable(index);
  const { rootOf } = forwardingTrees(index, domain);
  const roots = new Set<string>();
  const devices = new Set<string>();
  for (const { a, b } of edges) for (const side of [a, b]) for (const device of side) devices.add(device);
  for (const device of devices) {
    const bridge = bridgeOf(device);
    const root = bridge === undefined ? undefined : rootOf.get(bridge);
    if (root !== undefined) roots.add(root.name);
  }
  return [...roots].toSorted();
}

export function componentsOf(
  index: FabricIndex,
  edges: readonly TopologyEdge[],
  others: readonly string[],
): readonly (readonly string[])[] {
  const { bridgeOf } = bridgeTable(index);
  const sets = disjointSets<string>();
  const members = new Set(others);
  const attached = new Set<string>();
  const routed = new Map(
    edges.flatMap((edge) => (routedEnds(index, edge.links).length > 0 ? [[edge, routedEnds(index, edge.links)]] : [])),
  );
  for (const edge of [...edges.filter((one) => !routed.has(one)), ...routed.keys()]) {
    const { a, b, carries } = edge;
    const devices = [...a, ...b];
    for (const device of devices) members.add(device);
    if (carries !== "yes") continue;
    // A host with two uplinks does not connect them, so it is only in the domain of the first. Nor does a routed port.
    const forwards = (device: string): boolean =>
      bridgeOf(device)?.isForwarding === true && routed.get(edge)?.some((end) => end.device === device) !== true;
    const joining = devices.filter((device) => forwards(device) || !attached.has(device));
    for (const device of devices) attached.add(device);
    const [first, ...others] = joining;
    if (first !== undefined) for (const device of others) sets.join(first, device);
  }
  return [...Map.groupBy([...members].toSorted(), sets.find).values()].toSorted(
    (left, right) => right.length - left.length || ((left[0] ?? "") < (right[0] ?? "") ? -1 : 1),
  );
}

const endsOf =
  (index: FabricIndex) =>
  ({ links }: BlockedEdge): readonly string[] =>
    links.flatMap((id) => index.link(id) ?? []).flatMap(({ a, b }) => [a.device, b.device]);

function attachmentPoints(index: FabricIndex, { segment = "", vlanAt }: VlanDomain): readonly string[] {
  const devices = [
    ...index.endpointsIn(segment).map(({ device }) => device),
    ...index.gatewaysIn(segment).flatMap((gateway) => gateway.members.map(({ device }) => device)),
    ...index.fabric.devices
      .filter((device) => device.interfaces?.some((own) => own.segment === segment))
      .map(({ name }) => name),
  ];
  return devices.filter((device) => vlanAt(device) !== undefined);
}
