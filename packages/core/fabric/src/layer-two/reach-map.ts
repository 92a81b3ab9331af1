/**
 * Graph for the search in segment-reach.ts. A place is a bridge, some devices of an MLAG domain, or the overlay. Moves
 * are the same in both directions. Moves with missing settings are included with their gaps. Moves that no VLAN setting
 * can enable, and moves into another VLAN, are not: a repair must not depend on a native VLAN mismatch elsewhere.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { FabricEnd } from "../ports.ts";
import type { Bridge, BundleView } from "./bridges.ts";
import { bridgeTable, routedEnds } from "./bridges.ts";
import { bundlePassage, isJoinedByOverlay } from "./bundle-passage.ts";
import { forwardingTrees } from "./forwarding-trees.ts";
import { isIdleStandby } from "./host-networks.ts";
import { mayBeCutOff } from "./layer.ts";
import { possibleMembers } from "./overlay.ts";
import type { TunnelEnd } from "./overlay.ts";
import type { Gap } from "./passage.ts";
import { lacksVlan } from "./passage.ts";
import type { VlanDomain } from "./vlan-domain.ts";

export interface ReachPlace {
  readonly key: string;
  readonly domain: VlanDomain;
  readonly bridge: Bridge | undefined;
  /** Possible devices of the frame: several in an MLAG domain, none in the overlay. */
  readonly devices: readonly string[];
}

export interface ReachMove {
  readonly to: ReachPlace;
  readonly links: readonly string[];
  readonly gaps: readonly Gap[];
  readonly unread: readonly FabricEnd[];
  readonly assumed: readonly FabricEnd[];
  readonly doubts: readonly string[];
}

export function placeAt(domain: VlanDomain, bridge: Bridge, devices: readonly string[]): ReachPlace {
  return { key: JSON.stringify([domain.key, bridge.key, ...devices]), domain, bridge, devices };
}

/**
 * Returns the devices of `place` whose VLAN database lacks the VLAN. Skips the devices of the previous place on the
 * path, `before`.
 */
export function databaseGaps(index: FabricIndex, place: ReachPlace, before?: ReachPlace): readonly Gap[] {
  return place.devices.flatMap((device): readonly Gap[] => {
    const vlan = place.domain.vlanAt(device);
    if (vlan === undefined || before?.devices.includes(device) === true) return [];
    return lacksVlan(index, place.domain, device) ? [{ kind: "device", device, vlan }] : [];
  });
}

/**
 * @param ends source and destination of the search. All other places must be forwarding bridges.
 * @param link limits the moves to those over this link. Default: all but the idle standby uplinks of hosts.
 */
export function movesFrom(
  index: FabricIndex,
  place: ReachPlace,
  ends: readonly string[],
  link?: string,
): readonly ReachMove[] {
  const { bridge, domain } = place;
  if (bridge === undefined) return leavesOverlay(index, place, ends);
  const overBundles = bridgeTable(index)
    .bundlesOf(bridge)
    .filter(
      (view) =>
        isPassable(view.far, ends) &&
        isSame(view.nearDevices, place.devices) &&
        (link === undefined ? !isIdleStandby(index, domain, view) : view.bundle.links.includes(link)),
    )
    .flatMap((view) => movesBy(index, place, view, ends));
  const others = [...withinBridge(index, place, bridge, ends), ...entersOverlay(index, place)];
  return [...overBundles, ...others.filter(({ links }) => link === undefined || links.includes(link))];
}

const isPassable = (bridge: Bridge, ends: readonly string[]): boolean =>
  bridge.isForwarding || ends.some((device) => bridge.devices.includes(device));

function movesBy(
  index: FabricIndex,
  before: ReachPlace,
  view: BundleView,
  ends: readonly string[],
): readonly ReachMove[] {
  const { domain } = before;
  const trees = forwardingTrees(index, domain);
  if (trees.blocked.has(view.bundle) && !trees.perVlan.has(view.bundle)) return [];
  const found = bundlePassage(index, domain, view);
  if (found === undefined) return [];
  const to = placeAt(domain, view.far, view.farDevices);
  const doubts = mayBeCutOff(index, domain, view) ? (trees.doubtful.get(view.bundle)?.doubts ?? []) : [];
  const routed = routedEnds(index, view.bundle.links)
    .filter(({ device }) => !ends.includes(device))
    .map((port): Gap => ({ kind: "port", port, vlan: domain.vlanAt(port.device) ?? 0 }));
  const gaps = [...found.gaps, ...routed, ...databaseGaps(index, to, before)];
  return [{ to, links: view.bundle.links, gaps, unread: found.unread, assumed: found.assumed, doubts }];
}

function withinBridge(
  index: FabricIndex,
  place: ReachPlace,
  bridge: Bridge,
  ends: readonly string[],
): readonly ReachMove[] {
  if (bridge.devices.length < 2) return [];
  const sets = new Map(exitSets(index, bridge));
  for (const member of possibleMembers(index, place.domain))
    if (member.bridge === bridge) sets.set(member.devices.join("\n"), member.devices);
  for (const device of ends) if (bridge.devices.includes(device)) sets.set(device, [device]);
  sets.delete(place.devices.join("\n"));
  const vteps = possibleMembers(index, place.domain).filter((member) => member.bridge === bridge);
  const usesOverlay =
    vteps.length === bridge.devices.length &&
    isJoinedByOverlay(index, bridge) &&
    vteps.every(({ overlay }) => overlay !== undefined && overlay === vteps[0]?.overlay);
  return [...sets.values()].flatMap((devices) => {
    const to = placeAt(place.domain, bridge, devices);
    if (usesOverlay) return [{ ...freeMove(to), gaps: databaseGaps(index, to, place) }];
    const peerLinks = new Set([...place.devices, ...devices].flatMap((one) => bridgeTable(index).peerLinksOf(one)));
    if (isJoinedByOverlay(index, bridge) && new Set(vteps.map(({ mainOverlay }) => mainOverlay)).size === 1)
      return [{ ...freeMove(to), gaps: [...vteps.flatMap(({ gaps }) => gaps), ...databaseGaps(index, to, place)] }];
    return [...peerLinks].flatMap((view): readonly ReachMove[] => {
      const found = bundlePassage(index, place.domain, view);
      if (found === undefined) return [];
      const gaps = [...found.gaps, ...databaseGaps(index, to, place)];
      return [{ to, links: view.bundle.links, gaps, unread: found.unread, assumed: found.assumed, doubts: [] }];
    });
  });
}

const exits = memoTable<ReadonlyMap<string, readonly string[]>>("sets of devices with a bundle");

function exitSets(index: FabricIndex, bridge: Bridge): ReadonlyMap<string, readonly string[]> {
  return index.remember(exits, bridge, () => {
    const bundles = bridgeTable(index).bundlesOf(bridge);
    return new Map(bundles.map(({ nearDevices }) => [nearDevices.join("\n"), nearDevices]));
  });
}

function entersOverlay(index: FabricIndex, { domain, bridge, devices }: ReachPlace): readonly ReachMove[] {
  return possibleMembers(index, domain)
    .filter((member) => member.bridge === bridge && isSame(member.devices, devices))
    .flatMap((member) => intoOverlays(domain, member));
}

function leavesOverlay(index: FabricIndex, place: ReachPlace, ends: readonly string[]): readonly ReachMove[] {
  return possibleMembers(index, place.domain).flatMap((member) => {
    const back = intoOverlays(place.domain, member).find(({ to }) => to.key === place.key);
    if (back === undefined || !isPassable(member.bridge, ends)) return [];
    const to = placeAt(place.domain, member.bridge, member.devices);
    return [{ ...freeMove(to), gaps: [...back.gaps, ...databaseGaps(index, to)] }];
  });
}

function intoOverlays(domain: VlanDomain, { overlay, mainOverlay, gaps }: TunnelEnd): readonly ReachMove[] {
  const into = (name: string): ReachMove =>
    freeMove({ key: `overlay\n${domain.key}\n${name}`, domain, bridge: undefined, devices: [] });
  return [
    ...(overlay === undefined ? [] : [into(overlay)]),
    ...(gaps.length === 0 ? [] : [{ ...into(mainOverlay), gaps }]),
  ];
}

const freeMove = (to: ReachPlace): ReachMove => ({ to, links: [], gaps: [], unread: [], assumed: [], doubts: [] });

const isSame = (left: readonly string[], right: readonly string[]): boolean =>
  left.length === right.length && left.every((name, place) => name === right[place]);
