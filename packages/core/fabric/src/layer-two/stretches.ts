/**
 * Converts a path of bridges to links between devices, with the traffic share of each link and the totals of the path.
 */
import { assert } from "@trunkline/model";
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import type { Tri } from "../fabric.ts";
import { limits } from "../limits.ts";
import type { Crossing, Known } from "../traffic-path.ts";
import type { FabricEnd } from "../ports.ts";
import type { BundleView } from "./bridges.ts";
import { bridgeTable } from "./bridges.ts";
import { passesBundle } from "./bundle-passage.ts";
import type { Hop } from "./next-hops.ts";
import { underlayPath, vxlanOverheadBytes } from "./overlay.ts";
import type { VlanDomain } from "./vlan-domain.ts";

export interface KnownBridgedPath {
  readonly kind: "known";
  readonly crossings: readonly Crossing[];
  /** One-way latency between the devices. The mean if traffic uses paths of different length. */
  readonly latencyUs: Known<number>;
  /** Smallest MTU on the path, minus overheads. Undefined if no port has a known MTU. */
  readonly mtu?: number;
  /**
   * "unknown" if frames may use other links, or if the result depends on assumed settings. `doubts` gives the reasons.
   */
  readonly certainty: Tri;
  readonly doubts: readonly string[];
  readonly assumed: readonly FabricEnd[];
}

export interface Stretch {
  readonly view: LinkView;
  readonly vlan: number;
  readonly share: number;
  readonly distance: number;
  readonly overheadBytes: number;
}

export interface Trip {
  readonly index: FabricIndex;
  readonly domain: VlanDomain;
  readonly from: string;
  readonly to: string;
}

/**
 * Where the frames are inside a bridge of several switches, such as an MLAG pair: the share of the traffic on each
 * switch.
 */
export type Spot = ReadonlyMap<string, number>;

interface Walk {
  readonly index: FabricIndex;
  readonly stretches: Stretch[];
  distance: number;
}

/** @returns undefined if frames reach a member of an MLAG domain whose peer link does not carry the VLAN. */
export function stretchesOf(trip: Trip, hops: readonly Hop[]): readonly Stretch[] | undefined {
  const walk: Walk = { index: trip.index, stretches: [], distance: 0 };
  let { domain } = trip;
  let spot: Spot | undefined = new Map([[trip.from, 1]]);
  for (const [at, hop] of hops.entries()) {
    spot = gather(walk, domain, spot, exitsOf(trip, hop));
    if (spot === undefined) return undefined;
    spot =
      hop.kind === "bundle"
        ? overBundle(walk, domain, spot, hop.step.view)
        : overOverlay(walk, domain, spot, hop.to.devices);
    if (spot === undefined) return undefined;
    domain = hop.kind === "bundle" ? hop.step.domain : hop.domain;
    // Routing may deliver a packet to either switch of a shared tunnel address, whatever the shortest path is.
    if (hop.kind === "overlay" && hop.to.devices.length > 1) {
      const left = peerDistances(trip.index, domain, exitsOf(trip, hops[at + 1]));
      if (!hop.to.devices.every((device) => left.has(device))) return undefined;
    }
  }
  return gather(walk, domain, spot, [trip.to]) === undefined ? undefined : walk.stretches;
}

const exitsOf = ({ to }: Trip, hop: Hop | undefined): readonly string[] =>
  hop === undefined ? [to] : hop.kind === "bundle" ? hop.step.view.nearDevices : hop.from.devices;

function gather(walk: Walk, domain: VlanDomain, spot: Spot, exits: readonly string[]): Spot | undefined {
  let current = spot;
  if (isAmong(current, exits)) return current;
  const left = peerDistances(walk.index, domain, exits);
  while (!isAmong(current, exits)) {
    walk.distance += 1;
    assert(walk.distance <= limits.devicesVisited, "a way passes a bounded number of devices");
    const next = new Map<string, number>();
    for (const [device, share] of current) {
      const away = left.get(device);
      if (away === undefined) return undefined;
      if (away === 0) addTo(next, device, share);
      const nearer = peerLinks(walk.index, domain, device).filter((view) => left.get(view.far.device) === away - 1);
      if (away > 0) cross(walk, domain, share, nearer, next);
    }
    current = next;
  }
  return current;
}

function isAmong(spot: Spot, exits: readonly string[]): boolean {
  for (const device of spot.keys()) if (!exits.includes(device)) return false;
  return true;
}

function overBundle(walk: Walk, domain: VlanDomain, spot: Spot, { members, nearDevices }: BundleView): Spot {
  walk.distance += 1;
  const next = new Map<string, number>();
  for (const [device, share] of spot) {
    const own = nearDevices.length === 1 ? members : members.filter(({ near }) => near.device === device);
    cross(walk, domain, share, own, next);
  }
  return next;
}

function cross(
  walk: Walk,
  domain: VlanDomain,
  share: number,
  links: readonly LinkView[],
  arrivals: Map<string, number>,
): void {
  const part = share / links.length;
  for (const view of links) {
    const vlan = domain.vlanAt(view.near.device) ?? 0;
    walk.stretches.push({ view, vlan, share: part, distance: walk.distance, overheadBytes: 0 });
    addTo(arrivals, view.far.device, part);
  }
}

function overOverlay(walk: Walk, domain: VlanDomain, spot: Spot, targets: readonly string[]): Spot | undefined {
  const next = new Map<string, number>();
  const begin = walk.distance;
  for (const [device, share] of spot) {
    const path = underlayPath(walk.index, device, targets);
    if (path === undefined) return undefined;
    const isIpv6 = walk.index.device(device)?.vtep?.address.includes(":") === true;
    const overheadBytes = isIpv6 ? vxlanOverheadBytes.ipv6 : vxlanOverheadBytes.ipv4;
    const vlan = domain.vlanAt(device) ?? 0;
    for (const step of path.steps) {
      const distance = begin + 1 + step.distance;
      walk.stretches.push({ view: step.view, vlan, share: share * step.share, distance, overheadBytes });
      walk.distance = Math.max(walk.distance, distance);
    }
    for (const [arrived, part] of path.arrivals) addTo(next, arrived, share * part);
  }
  return next;
}

function addTo(table: Map<string, number>, key: string, value: number): void {
  table.set(key, (table.get(key) ?? 0) + value);
}

function peerLinks(index: FabricIndex, domain: VlanDomain, device: string): readonly LinkView[] {
  return bridgeTable(index)
    .peerLinksOf(device)
    .filter((view) => passesBundle(index, domain, view) === "yes")
    .flatMap(({ members }) => members);
}

function peerDistances(index: FabricIndex, domain: VlanDomain, exits: readonly string[]): ReadonlyMap<string, number> {
  const found = new Map(exits.map((device) => [device, 0]));
  for (const [device, distance] of found) {
    assert(found.size <= limits.devicesVisited, "a bridge has a bounded number of devices");
    for (const view of peerLinks(index, domain, device))
      if (!found.has(view.far.device)) found.set(view.far.device, distance + 1);
  }
  return found;
}

export function summed(
  stretches: readonly Stretch[],
  unsure: { readonly doubts: readonly string[]; readonly assumed: readonly FabricEnd[] },
): KnownBridgedPath {
  const mtu = smallestMtu(stretches);
  return {
    kind: "known",
    crossings: crossingsOf(stretches),
    latencyUs: latencyOf(stretches),
    mtu,
    certainty: unsure.doubts.length === 0 && unsure.assumed.length === 0 ? "yes" : "unknown",
    ...unsure,
  };
}

function crossingsOf(stretches: readonly Stretch[]): readonly Crossing[] {
  const placed: Placed[] = [];
  const byView = new Map<LinkView, Placed>();
  for (const { view, vlan, share, distance, overheadBytes } of stretches) {
    // A link is crossed twice in the same direction only if native VLANs differ on two links.
    const known = byView.get(view);
    if (known?.crossing.vlan === vlan) {
      known.crossing.share += share;
      // If paths of different length meet, a link is sorted after all links that lead to it.
      if (distance > known.distance) known.distance = distance;
    } else {
      const { id: link, near, far, isBetweenSites } = view;
      const one = {
        crossing: {
          link,
          from: near.device,
          to: far.device,
          vlan,
          share,
          isBetweenSites,
          ...(overheadBytes === 0 ? {} : { isEncapsulated: true as const }),
        },
        distance,
      };
      if (known === undefined) byView.set(view, one);
      placed.push(one);
    }
  }
  return placed.sort(byDistance).map(({ crossing }) => crossing);
}

interface Placed {
  readonly crossing: { -readonly [Key in keyof Crossing]: Crossing[Key] };
  distance: number;
}

function byDistance(left: Placed, right: Placed): number {
  if (left.distance !== right.distance) return left.distance - right.distance;
  if (left.crossing.link !== right.crossing.link) return left.crossing.link < right.crossing.link ? -1 : 1;
  return left.crossing.from < right.crossing.from ? -1 : 1;
}

function latencyOf(stretches: readonly Stretch[]): Known<number> {
  const unmeasured = stretches.find(({ view }) => view.latencyUs === undefined);
  if (unmeasured !== undefined) return { known: false, why: `the latency of ${unmeasured.view.id} is unknown` };
  return { known: true, value: stretches.reduce((sum, { view, share }) => sum + share * (view.latencyUs ?? 0), 0) };
}

function smallestMtu(stretches: readonly Stretch[]): number | undefined {
  let smallest: number | undefined;
  for (const { view, overheadBytes } of stretches) {
    const { nearPort, farPort, link } = view;
    for (const mtu of [nearPort?.mtu, farPort?.mtu]) {
      if (mtu === undefined) continue;
      const left = mtu - overheadBytes - (link.dci?.overheadBytes ?? 0);
      smallest = smallest === undefined ? left : Math.min(smallest, left);
    }
  }
  return smallest;
}
