/**
 * Checks whether a segment connects two devices, and finds the smallest repair if not. Uses a shortest path search
 * (Dijkstra) in which each missing setting costs one: a port without the VLAN, a different native VLAN, or a VLAN
 * database without the VLAN. Ports with unknown VLANs have a small cost, so they are preferred to certain gaps but
 * never count as proof.
 *
 * The graph omits everything that VLAN settings cannot repair: links that are down, links blocked by a tree for all
 * VLANs, and hosts as transit devices. A tree for this VLAN alone blocks only links with an alternative path, so its
 * choice does not matter.
 *
 * Frames that enter an MLAG domain through a group on both switches may be on either switch, and must cross the peer
 * link to reach devices attached to the other. Equal results are sorted by number of links, then by name.
 */
import { assert } from "@trunkline/model";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { ConfigChange } from "../config-change.ts";
import { limits } from "../limits.ts";
import { endName } from "../ports.ts";
import type { FabricEnd } from "../ports.ts";
import { bridgeTable } from "./bridges.ts";
import { passesBundle } from "./bundle-passage.ts";
import { forwardingTrees } from "./forwarding-trees.ts";
import { heapOf } from "./heap.ts";
import { hiddenLink } from "./hidden-links.ts";
import { knownPath } from "./known-path.ts";
import { isTunnelGap } from "./passage.ts";
import type { Gap } from "./passage.ts";
import { databaseGaps, movesFrom, placeAt } from "./reach-map.ts";
import type { ReachMove, ReachPlace } from "./reach-map.ts";
import { domainAt, domainOfSegment } from "./vlan-domain.ts";
import type { VlanDomain } from "./vlan-domain.ts";

export type { Gap } from "./passage.ts";

export type SegmentReach =
  /** All ports and devices on the path carry the segment. `assumed` lists ports with assumed settings. */
  | { readonly kind: "reached"; readonly path: readonly string[]; readonly assumed: readonly FabricEnd[] }
  | {
      readonly kind: "missing";
      readonly path: readonly string[];
      /** Missing settings. Correcting all of them connects the segment if the unknown ports carry it. */
      readonly gaps: readonly Gap[];
      readonly unread: readonly FabricEnd[];
      /** Empty if a tunnel has a gap, because a fabric does not describe its control plane. */
      readonly repair: readonly ConfigChange[];
    }
  | {
      readonly kind: "unknown";
      readonly path: readonly string[];
      readonly unread: readonly FabricEnd[];
      readonly why: string;
      /** The result for the described links, if only an undescribed link may connect the devices. */
      readonly described?: SegmentReach;
    }
  | { readonly kind: "disconnected"; readonly why: string };

export interface ReachOptions {
  /** Ports that may be changed. Defaults to all. */
  readonly mayChange?: (port: FabricEnd) => boolean;
  /** Devices whose VLAN database may be changed. Defaults to all. */
  readonly mayDefine?: (device: string) => boolean;
  /** The link by which the path must leave its first device. Default: any link but an idle standby uplink. */
  readonly firstLink?: string;
}

/**
 * Integer costs avoid rounding errors. A gap costs more than any number of unknown ports. Routed ports are not meant to
 * carry VLANs, and islands are often joined by trunks on purpose, so both cost more than the gaps of a link group.
 */
const costs = { routedPort: 20_000_000, island: 5_000_000, gap: 1_000_000, unread: 1 } as const;

/** `path` lists devices, including both members of an MLAG domain if a frame may be on either. */
export function segmentReach(
  index: FabricIndex,
  segment: string,
  from: string,
  to: string,
  options: ReachOptions = {},
): SegmentReach {
  return domainReach(index, domainOfSegment(index, segment), from, to, options);
}

const vlanReaches = memoTable<SegmentReach>("reach of VLANs");

/** Like segmentReach() for a VLAN number at `from`, even if no segment is described. Cached. */
export function vlanReach(index: FabricIndex, vlan: number, from: string, to: string): SegmentReach {
  return cachedReach(index, domainAt(index, vlan, from), from, to);
}

export function cachedReach(
  index: FabricIndex,
  domain: VlanDomain,
  from: string,
  to: string,
  firstLink?: string,
): SegmentReach {
  return index.remember(vlanReaches, [domain.key, from, to, firstLink].join("\u0000"), () =>
    domainReach(index, domain, from, to, firstLink === undefined ? {} : { firstLink }),
  );
}

function domainReach(
  index: FabricIndex,
  domain: VlanDomain,
  from: string,
  to: string,
  options: ReachOptions,
): SegmentReach {
  const deviceWithoutVlan = [from, to].find((device) => domain.vlanAt(device) === undefined);
  if (deviceWithoutVlan !== undefined)
    return { kind: "disconnected", why: whyNoVlan(index, domain, deviceWithoutVlan) };
  const sure = options.firstLink === undefined ? sureReach(index, domain.segment, from, to) : undefined;
  const reach = sure ?? cheapestReach(index, domain, from, to, options);
  // Unknown cables at other ports of the first device are no way around a gap behind the first link.
  const start = index.linkFrom(options.firstLink ?? "", from)?.far.device ?? from;
  const hidden =
    reach.kind === "missing" || reach.kind === "disconnected" ? hiddenLink(index, domain, start, to) : undefined;
  return hidden === undefined
    ? reach
    : { kind: "unknown", path: [from, to], unread: hidden.ports, why: hidden.why, described: reach };
}

function whyNoVlan(index: FabricIndex, { name, segment }: VlanDomain, device: string): string {
  if (index.device(device) === undefined) return `the fabric has no device ${device}`;
  if (segment !== undefined && index.segment(segment) === undefined) return `the fabric has no segment ${segment}`;
  return `${name} does not exist in ${index.siteOf(device) ?? "the site"}, the site of ${device}`;
}

/**
 * Returns the path that frames really take, if both directions have a known one. The search reaches the same devices,
 * except that it does not follow frames through another VLAN and back.
 */
function sureReach(
  index: FabricIndex,
  segment: string | undefined,
  from: string,
  to: string,
): SegmentReach | undefined {
  if (from === to || segment === undefined) return undefined;
  const forward = knownPath(index, segment, from, to);
  if (forward === undefined || knownPath(index, segment, to, from) === undefined) return undefined;
  const passed = new Set(forward.crossings.map((crossing) => crossing.to));
  passed.delete(to);
  return { kind: "reached", path: [from, ...passed, to], assumed: forward.assumed };
}

interface Stage {
  readonly place: ReachPlace;
  readonly cost: number;
  readonly length: number;
  readonly trail: string;
  readonly previous: Stage | undefined;
  readonly gaps: readonly Gap[];
  readonly move: ReachMove | undefined;
}

function cheapestReach(
  index: FabricIndex,
  domain: VlanDomain,
  from: string,
  to: string,
  options: ReachOptions,
): SegmentReach {
  const { bridgeOf } = bridgeTable(index);
  const [start, end] = [bridgeOf(from), bridgeOf(to)];
  if (start === undefined || end === undefined) return { kind: "disconnected", why: "a device is not in the fabric" };
  const goal = placeAt(domain, end, [to]).key;
  const settled = new Set<string>();
  const open = heapOf(isBefore);
  const visit = (place: ReachPlace, previous: Stage | undefined, move: ReachMove | undefined): void => {
    const gaps = move?.gaps ?? databaseGaps(index, place);
    if (settled.has(place.key) || !gaps.every((gap) => isAllowed(gap, options))) return;
    const uncertainty = (move?.unread.length ?? 0) + (move?.doubts.length ?? 0);
    const cost =
      (previous?.cost ?? 0) + gaps.reduce((sum, gap) => sum + costOf(index, gap), 0) + uncertainty * costs.unread;
    const length = (previous?.length ?? 0) + 1;
    open.push({
      place,
      cost,
      length,
      trail: `${previous?.trail ?? ""} ${move?.links.join(" ") ?? ""}`,
      previous,
      gaps,
      move,
    });
  };
  visit(placeAt(domain, start, [from]), undefined, undefined);
  for (let current = open.pop(); current !== undefined; current = open.pop()) {
    if (settled.has(current.place.key)) continue;
    if (current.place.key === goal) return conclusion(index, domain, current);
    settled.add(current.place.key);
    assert(settled.size <= limits.devicesVisited, "a search for reach visits a bounded number of places");
    const only = current.previous === undefined ? options.firstLink : undefined;
    for (const move of movesFrom(index, current.place, [from, to], only)) visit(move.to, current, move);
  }
  const permitted =
    options.mayChange === undefined && options.mayDefine === undefined ? "" : " with the allowed changes";
  return {
    kind: "disconnected",
    why: `no path for ${domain.name} leads from ${from} to ${to}${permitted}${closedText(index, domain)}`,
  };
}

function costOf(index: FabricIndex, gap: Gap): number {
  if (gap.kind !== "device") return index.port(gap.port)?.isRouted === true ? costs.routedPort : costs.gap;
  const islands = gap.isInTunnel === true ? index.device(gap.device)?.vtep?.islands : undefined;
  return islands?.some(({ vlans }) => vlans.includes(gap.vlan)) === true ? costs.island : costs.gap;
}

function closedText(index: FabricIndex, domain: VlanDomain): string {
  const { blocked } = forwardingTrees(index, domain);
  const ports = bridgeTable(index).bundles.flatMap((view): readonly string[] => {
    const at = blocked.get(view.bundle)?.at;
    if (at === undefined || passesBundle(index, domain, view) === "no") return [];
    return view.members.map(({ near, far }) => endName(at === view.near ? near : far));
  });
  return ports.length === 0 ? "" : `; spanning tree blocks ${ports.slice(0, limits.namesInMessage).join(", ")}`;
}

function isAllowed(gap: Gap, { mayChange, mayDefine }: ReachOptions): boolean {
  if (isTunnelGap(gap)) return mayChange === undefined && mayDefine === undefined;
  return gap.kind === "device" ? mayDefine?.(gap.device) !== false : mayChange?.(gap.port) !== false;
}

function isBefore(left: Stage, right: Stage): boolean {
  if (left.cost !== right.cost) return left.cost < right.cost;
  if (left.length !== right.length) return left.length < right.length;
  if (left.place.key !== right.place.key) return left.place.key < right.place.key;
  return left.trail < right.trail;
}

function conclusion(index: FabricIndex, domain: VlanDomain, last: Stage): SegmentReach {
  const stages: Stage[] = [];
  for (let at: Stage | undefined = last; at !== undefined; at = at.previous) stages.unshift(at);
  const path = [...new Set(stages.flatMap(({ place }) => place.devices))];
  // A path that crosses the same peer link twice has duplicate gaps.
  const gaps = [...new Map(stages.flatMap((stage) => stage.gaps).map((gap) => [JSON.stringify(gap), gap])).values()];
  const unread = stages.flatMap(({ move }) => move?.unread ?? []);
  if (gaps.length > 0) {
    const repair = gaps.some(isTunnelGap) ? [] : gaps.map((gap) => changeFor(index, domain, gap));
    return { kind: "missing", path, gaps, unread, repair };
  }
  const uncertainties = stages.flatMap(({ move }) => move?.doubts ?? []);
  const names = unread.map(({ device, port }) => `${device}/${port}`);
  const [why] = [...names.map(() => `the VLANs of ${names.join(", ")} are unknown`), ...uncertainties];
  if (why !== undefined) return { kind: "unknown", path, unread, why };
  return { kind: "reached", path, assumed: stages.flatMap(({ move }) => move?.assumed ?? []) };
}

export function changeFor(index: FabricIndex, domain: VlanDomain, gap: Gap): ConfigChange {
  const { vlan } = gap;
  if (gap.kind === "device") {
    const name = domain.segment === undefined ? {} : { name: domain.segment };
    return { kind: "define-vlan", device: gap.device, vlan, ...name };
  }
  const before = index.port(gap.port)?.vlans ?? { kind: "unknown", why: "the port is not described" };
  return { kind: gap.kind === "port" ? "allow-vlan" : "set-native", port: gap.port, vlan, before };
}
