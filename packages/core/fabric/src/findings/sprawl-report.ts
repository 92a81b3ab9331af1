/**
 * Finds VLANs that trunks carry unnecessarily. Each VLAN on a trunk costs flooded frames and, with a spanning tree per
 * VLAN, an instance on the port. It also extends the reach of loops. A VLAN is in use on a trunk if members of its
 * segment need the link for their connection or redundancy. It is needed by policy if the link leads to a host where a
 * VM of the cluster may move, or if a VM needs it at its next start. Learned addresses also prove a use. All other VLANs have no known use. A change is proposed only
 * if all devices behind the port are described completely. Nothing is removed from peer links.
 */
import { remembered } from "@trunkline/model";
import { vlanParts } from "../connection/vlan-parts.ts";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Device, Port } from "../fabric.ts";
import type { ConfigChange } from "../config-change.ts";
import { listed as vlansListed, rangeText } from "../fix/vlan-sets.ts";
import { memberDevices, segmentMembers, vlansWithoutSegment } from "../layer-two/members.ts";
import { areJoined } from "../layer-two/segment-parts.ts";
import { domainOfSegment } from "../layer-two/vlan-domain.ts";
import { endName } from "../ports.ts";
import type { FabricEnd, PortVlans } from "../ports.ts";
import { objectionsTo } from "./repair/judge-repair.ts";
import { isPeerLinkEnd } from "./repair/peer-links.ts";
import { bridgeName, carryGraph } from "./carry-graph.ts";
import { edgesInUse, neededEdges } from "./needed-edges.ts";
import { ordered } from "./ordered.ts";
import { reachBetween } from "./gaps.ts";

export interface SprawlReport {
  /** Trunks with a known VLAN list, sorted by device and port. */
  readonly ports: readonly SprawlPort[];
  readonly removable: number;
  /** Number of spanning tree instances: one per VLAN and port on devices with a tree per VLAN. */
  readonly instancesBefore: number;
  readonly instancesAfter: number;
}

export interface SprawlPort {
  readonly end: FabricEnd;
  readonly allowed: number;
  readonly inUse: readonly number[];
  readonly neededByPolicy: readonly number[];
  /** Number of VLANs without a known use. */
  readonly removable: number;
  /** These VLANs as ranges, such as `40,100-199`. */
  readonly unusedVlans: string;
  /** The VLANs that stay, as ranges. */
  readonly keptVlans: string;
  /** Why the removal is not proven to be harmless. Absent: it is, or nothing is removable. */
  readonly doubt?: string;
  /** "unknown" if a machine that is not described may need these VLANs. */
  readonly certainty: "yes" | "unknown";
  /** Undefined if nothing is removable, or if the removal is not proven to be harmless. */
  readonly proposal?: ConfigChange;
  readonly instancesBefore: number;
  readonly instancesAfter: number;
}

const reports = memoTable<SprawlReport>("VLAN sprawl");

export function sprawlReport(index: FabricIndex): SprawlReport {
  return index.remember(reports, "", () => {
    const needs = findNeeds(index);
    const ports = ordered(index)
      .devices.toSorted((left, right) => (left.name < right.name ? -1 : 1))
      .flatMap((device) =>
        device.ports
          .toSorted((left, right) => (left.name < right.name ? -1 : 1))
          .flatMap((port) => trunkReport(index, device, port, needs)),
      );
    const sum = (of: (port: SprawlPort) => number): number => ports.reduce((total, port) => total + of(port), 0);
    return {
      ports,
      removable: sum((port) => port.removable),
      instancesBefore: sum((port) => port.instancesBefore),
      instancesAfter: sum((port) => port.instancesAfter),
    };
  });
}

interface Needs {
  readonly use: ReadonlyMap<string, ReadonlySet<number>>;
  readonly policy: ReadonlyMap<string, ReadonlySet<number>>;
}

function findNeeds(index: FabricIndex): Needs {
  const use = new Map<string, Set<number>>();
  const policy = new Map<string, Set<number>>();
  const mark = (table: Map<string, Set<number>>, links: readonly string[], segment: string): void => {
    for (const id of links) {
      const link = index.link(id);
      if (link === undefined) continue;
      for (const end of [link.a, link.b]) {
        const vlan = index.vlanOf(segment, end.device);
        if (vlan !== undefined) remembered(table, endName(end), () => new Set()).add(vlan);
      }
    }
  };
  markObserved(index, use);
  const loose = hostsWithoutCluster(index);
  for (const { name } of ordered(index).segments) {
    const inUse = edgesInUse(index, name);
    for (const { links } of inUse) mark(use, links, name);
    mark(use, linksAcrossGaps(index, name), name);
    const bridges = (devices: Iterable<string>): readonly string[] =>
      [...devices].map((device) => bridgeName(index, device));
    const present = new Set(bridges(memberDevices(index, name)));
    const { byPolicy, endpoints } = segmentMembers(index, name);
    const isLoose = [...endpoints.keys()].some((host) => loose.has(host));
    const landing = bridges([...byPolicy, ...(isLoose ? loose : [])]).filter((bridge) => !present.has(bridge));
    if (landing.length === 0) continue;
    for (const { links } of neededEdges(carryGraph(index, name), new Set([...present, ...landing])))
      mark(policy, links, name);
  }
  // The paths of these VLANs are unknown, so they stay on every trunk.
  const everywhere = [...vlansWithoutSegment(index), ...(index.fabric.reserved?.vlans ?? [])];
  for (const end of everywhere.length === 0 ? [] : index.fabric.links.flatMap(({ a, b }) => [a, b]))
    for (const vlan of everywhere) remembered(policy, endName(end), () => new Set()).add(vlan);
  keepOnPeerLinks(index, use, policy);
  return { use, policy };
}

/** An interrupted VLAN looks unused on the links that it needs after its repair. */
function linksAcrossGaps(index: FabricIndex, segment: string): readonly string[] {
  const main = vlanParts(index, domainOfSegment(index, segment)).main?.anchor;
  if (main === undefined) return [];
  // One path for each part is enough, because the links within a part are in use.
  const joined = [main];
  return [...memberDevices(index, segment)].flatMap((member) => {
    if (index.linksOf(member).length === 0 || joined.some((other) => areJoined(index, segment, member, other)))
      return [];
    const reach = reachBetween(index, segment, member, main);
    if (reach.kind !== "missing") return [];
    joined.push(member);
    const bridges = new Set(reach.path.map((device) => bridgeName(index, device)));
    return reach.path.flatMap((device) =>
      index.linksOf(device).flatMap(({ id, far }) => (bridges.has(bridgeName(index, far.device)) ? [id] : [])),
    );
  });
}

/** A VLAN that is in use at one end of a link is in use at both. */
function markObserved(index: FabricIndex, use: Map<string, Set<number>>): void {
  for (const { a, b } of index.fabric.links) {
    const vlans = [a, b].flatMap((end) => index.port(end)?.vlansInUse ?? []);
    if (vlans.length > 0) for (const end of [a, b]) use.set(endName(end), new Set(vlans));
  }
}

/**
 * Hosts that Trunkline reads itself. Unless a cluster says otherwise, VMs may move between all of them. In the live
 * network they may in any case, because failover does not follow the clusters of a document.
 */
function hostsWithoutCluster({ fabric }: FabricIndex): ReadonlySet<string> {
  const clustered = new Set(fabric.reserved === undefined ? fabric.clusters.flatMap(({ hosts }) => hosts) : []);
  const isRead = ({ ports }: Device): boolean => ports.some(({ knowledge }) => knowledge === "observed");
  const hosts = fabric.devices.filter((device) => device.kind === "host" && isRead(device));
  return new Set(hosts.map(({ name }) => name).filter((name) => !clustered.has(name)));
}

/**
 * A peer link needs all VLANs of both switches: devices attached to only one switch, and hosts that have lost one link,
 * are reached through it. The graph does not show this need, because the pair is a single bridge there.
 */
function keepOnPeerLinks(
  index: FabricIndex,
  ...tables: readonly [Map<string, Set<number>>, Map<string, Set<number>>]
): void {
  for (const { kind, a, b } of index.fabric.links) {
    if (kind !== "peer-link") continue;
    for (const table of tables) {
      const kept = new Set(
        [a, b].flatMap(({ device, port }) =>
          (index.device(device)?.ports ?? [])
            .filter(({ name }) => name !== port)
            .flatMap(({ name }) => [...(table.get(endName({ device, port: name })) ?? [])]),
        ),
      );
      if (kept.size > 0) for (const end of [a, b]) table.set(endName(end), kept);
    }
  }
}

function trunkReport(index: FabricIndex, device: Device, port: Port, needs: Needs): readonly SprawlPort[] {
  const { vlans } = port;
  const isCabled = index
    .linksOf(device.name)
    .some(({ near, far }) => near.port === port.name && far.device !== device.name);
  if (vlans.kind !== "trunk" || !isCabled) return [];
  const end: FabricEnd = { device: device.name, port: port.name };
  const isAllowed = (vlan: number): boolean =>
    vlans.trunks === "all" || vlans.native === vlan || vlans.trunks.includes(vlan);
  const inUse = sorted(needs.use.get(endName(end)) ?? []).filter(isAllowed);
  const used = new Set(inUse);
  const byPolicy = sorted(needs.policy.get(endName(end)) ?? []).filter((vlan) => isAllowed(vlan) && !used.has(vlan));
  const kept = new Set([...inUse, ...byPolicy]);
  // The native VLAN costs nothing, and the link itself may depend on it.
  if (vlans.native !== undefined) kept.add(vlans.native);
  const listed = vlans.trunks === "all" ? undefined : new Set([...vlans.trunks, ...nativeOf(vlans)]);
  // A trunk without a list carries only the VLANs that its switch defines.
  const carried = listed ?? (device.vlans === undefined ? undefined : new Set([...device.vlans, ...kept]));
  const allowed = carried?.size ?? allVlans;
  const gone = listed === undefined ? undefined : sorted(listed).filter((vlan) => !kept.has(vlan));
  const removable = isPeerLinkEnd(index, end) ? 0 : (gone?.length ?? allowed - kept.size);
  const defined = definedVlans(index, device);
  const counted = (carried: Iterable<number>): number => [...carried].filter((vlan) => defined.has(vlan)).length;
  const isCounted = device.spanningTree?.mode === "rpvst";
  const proposal = proposalFor(end, vlans, gone, kept);
  const doubt =
    removable === 0 ? undefined : hasCompleteSide(index, end) ? objectionsTo(index, [proposal])[0]?.why : incomplete;
  const isProven = removable > 0 && doubt === undefined;
  const all = carried === undefined ? vlansListed("all") : sorted(carried);
  const isUnused = (vlan: number): boolean => removable > 0 && !kept.has(vlan);
  return [
    {
      end,
      allowed,
      inUse,
      neededByPolicy: byPolicy,
      removable,
      unusedVlans: rangeText(all.filter(isUnused)),
      keptVlans: rangeText(all.filter((vlan) => !isUnused(vlan))),
      ...(doubt !== undefined && { doubt }),
      certainty: isProven || removable === 0 ? "yes" : "unknown",
      ...(isProven ? { proposal } : {}),
      instancesBefore: isCounted ? counted(listed ?? defined) : 0,
      instancesAfter: isCounted ? counted(removable === 0 ? (listed ?? defined) : kept) : 0,
    },
  ];
}

/**
 * True if a side of the trunk is completely described. Otherwise no removal can be proven, and the proof is too slow to
 * try for every trunk of a large fabric.
 */
const hasCompleteSide = (index: FabricIndex, { device, port }: FabricEnd): boolean =>
  index.device(device)?.isComplete === true ||
  index.linksOf(device).some(({ near, far }) => near.port === port && index.device(far.device)?.isComplete === true);

function proposalFor(
  end: FabricEnd,
  before: Extract<PortVlans, { readonly kind: "trunk" }>,
  removable: readonly number[] | undefined,
  kept: ReadonlySet<number>,
): ConfigChange {
  if (removable !== undefined) return { kind: "remove-vlans", port: end, vlans: removable, before };
  const vlans: PortVlans = { ...before, trunks: sorted(kept).filter((vlan) => vlan !== before.native) };
  return { kind: "set-vlans", port: end, vlans, before };
}

const incomplete = "a silent or undescribed machine may need them; mark the devices as complete in a fabric document";

/** VLANs 1 to 4094 (IEEE 802.1Q-2018, 9.6). */
const allVlans = 4094;

const nativeOf = ({ native }: { readonly native?: number }): readonly number[] =>
  native === undefined ? [] : [native];

/** Without a VLAN list, a device has at least the VLANs of its ports and segments. */
function definedVlans(index: FabricIndex, device: Device): ReadonlySet<number> {
  if (device.vlans !== undefined) return new Set(device.vlans);
  return index.remember(definedTables, device.name, () => {
    const named = device.ports.flatMap(({ vlans }) => {
      if (vlans.kind === "access") return [vlans.tag];
      return vlans.kind === "trunk" && vlans.trunks !== "all" ? vlans.trunks : [];
    });
    const meant = ordered(index).segments.flatMap(({ name }) => index.vlanOf(name, device.name) ?? []);
    return new Set([...named, ...meant]);
  });
}

const definedTables = memoTable<ReadonlySet<number>>("VLANs that a device has");

const sorted = (vlans: Iterable<number>): readonly number[] => [...vlans].sort((a, b) => a - b);
