/**
 * Finds possible links that are not described. Two parts of a segment may be connected through ports with unknown
 * cables (`Port.hasUnknownCable`), or through an MLAG domain without a described peer link. Without this check, "no
 * path" would be a guess.
 */
import { assert } from "@trunkline/model";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { limits } from "../limits.ts";
import { carries, endName } from "../ports.ts";
import type { FabricEnd } from "../ports.ts";
import { bridgeTable } from "./bridges.ts";
import type { Bridge } from "./bridges.ts";
import { isJoinedByOverlay } from "./bundle-passage.ts";
import { lacksVlan } from "./passage.ts";
import { databaseGaps, movesFrom, placeAt } from "./reach-map.ts";
import type { ReachPlace } from "./reach-map.ts";
import type { VlanDomain } from "./vlan-domain.ts";

export interface HiddenLink {
  readonly ports: readonly FabricEnd[];
  readonly why: string;
}

/** @returns undefined unless undescribed links may connect `from` and `to`. */
export function hiddenLink(index: FabricIndex, domain: VlanDomain, from: string, to: string): HiddenLink | undefined {
  return hiddenCable(index, domain, from, to) ?? hiddenPeerLink(index, domain, from, to);
}

const unjoined = memoTable<readonly Bridge[]>("MLAG domains without a described peer link");

/**
 * Switches of an MLAG domain are always connected by a peer link or over the fabric. If no such link is described, its
 * VLANs are unknown. The leaves of an Ethernet segment have no peer link.
 */
function hiddenPeerLink(index: FabricIndex, domain: VlanDomain, from: string, to: string): HiddenLink | undefined {
  const bridges = index.remember(unjoined, "", () =>
    bridgeTable(index).bridges.filter(
      (bridge) =>
        bridge.devices.length > 1 &&
        !isJoinedByOverlay(index, bridge) &&
        !bridge.devices.some((device) => index.linksOf(device).some(({ far }) => bridge.devices.includes(far.device))),
    ),
  );
  if (bridges.length === 0) return undefined;
  const [near, far] = [devicesReached(index, domain, from, to), devicesReached(index, domain, to, from)];
  for (const { devices } of bridges) {
    const [one, other] = [devices.find((device) => near.has(device)), devices.find((device) => far.has(device))];
    if (one === undefined || other === undefined) continue;
    const ports = [...new Set([one, other])].map((device) => ({ device, port: "peer link" }));
    return { ports, why: `it is unknown how ${devices.join(" and ")} are connected: no peer link is described` };
  }
  return undefined;
}

function hiddenCable(index: FabricIndex, domain: VlanDomain, from: string, to: string): HiddenLink | undefined {
  const [near] = unknownCables(index, domain, from, to);
  const [far] = near === undefined ? [] : unknownCables(index, domain, to, from);
  if (near === undefined || far === undefined) return undefined;
  const why = `the cables of ${endName(near)} and ${endName(far)} lead to an undescribed device`;
  return { ports: [near, far], why };
}

const cables = memoTable<ReadonlyMap<string, readonly FabricEnd[]>>("ports with unknown cables");

export function unknownCablesOf(index: FabricIndex, device: string): readonly FabricEnd[] {
  return cableTable(index).get(device) ?? [];
}

function cableTable(index: FabricIndex): ReadonlyMap<string, readonly FabricEnd[]> {
  return index.remember(
    cables,
    "",
    () =>
      new Map(
        index.fabric.devices.flatMap(({ name, ports }) => {
          const linked = new Set(index.linksOf(name).map(({ near }) => near.port));
          const open = ports.filter(
            (port) => port.hasUnknownCable === true && port.isEnabled !== false && !linked.has(port.name),
          );
          return open.length === 0 ? [] : [[name, open.map((port) => ({ device: name, port: port.name }))] as const];
        }),
      ),
  );
}

const reachedCables = memoTable<readonly FabricEnd[]>("unknown cables that a VLAN reaches from a device");

export function unknownCables(
  index: FabricIndex,
  domain: VlanDomain,
  from: string,
  other: string = from,
): readonly FabricEnd[] {
  if (cableTable(index).size === 0) return [];
  // A device without links cannot change the search, so all such devices share one result.
  const end = index.linksOf(other).length === 0 && index.device(other)?.mlag === undefined ? from : other;
  return index.remember(reachedCables, [domain.key, from, end].join("\u0000"), () =>
    [...devicesReached(index, domain, from, end)]
      .flatMap((device) => unknownCablesOf(index, device))
      .filter((port) => mayCarry(index, domain, port))
      .toSorted((left, right) => (endName(left) < endName(right) ? -1 : 1)),
  );
}

function devicesReached(index: FabricIndex, domain: VlanDomain, from: string, other: string): ReadonlySet<string> {
  const found = new Set<string>();
  const start = bridgeTable(index).bridgeOf(from);
  if (start === undefined) return found;
  const first = placeAt(domain, start, [from]);
  const visited = new Map<string, ReachPlace>([[first.key, first]]);
  // Iterating over a Map includes entries that are added during the loop.
  for (const place of visited.values()) {
    for (const device of place.devices) found.add(device);
    assert(visited.size <= limits.devicesVisited, "a search for unknown cables visits a bounded number of places");
    if (databaseGaps(index, place).length > 0) continue;
    for (const { to, gaps } of movesFrom(index, place, [from, other]))
      if (gaps.length === 0 && !visited.has(to.key)) visited.set(to.key, to);
  }
  return found;
}

function mayCarry(index: FabricIndex, domain: VlanDomain, end: FabricEnd): boolean {
  const [port, vlan] = [index.port(end), domain.vlanAt(end.device)];
  if (port === undefined || vlan === undefined || lacksVlan(index, domain, end.device)) return false;
  return carries(port.vlans, vlan) !== "no";
}
