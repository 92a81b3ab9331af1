/**
 * VXLAN overlay of a segment and its paths through the underlay. All VTEPs with the segment's VLAN are one hop apart if
 * the underlay connects them (split horizon: frames from the overlay are not sent back). Devices of an MLAG domain with
 * the same VTEP address are a single VTEP (anycast).
 *
 * The underlay is treated as an IP fabric with equal link costs: packets take the shortest paths and are divided
 * equally at each device (ECMP, RFC 2992). tunnel-links.ts selects the links. Only switches and routers forward. Metrics
 * and filters of routing protocols are not described in a fabric.
 */
import { append, assert } from "@trunkline/model";
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { limits } from "../limits.ts";
import type { Bridge } from "./bridges.ts";
import { bridgeTable } from "./bridges.ts";
import { disjointSets } from "./cycles.ts";
import { lacksVlan } from "./passage.ts";
import type { Gap } from "./passage.ts";
import { isTransit, tunnelLinks } from "./tunnel-links.ts";
import type { VlanDomain } from "./vlan-domain.ts";

export interface Overlay {
  readonly name: string;
  readonly members: readonly OverlayMember[];
}

export interface OverlayMember {
  readonly bridge: Bridge;
  readonly devices: readonly string[];
}

export interface TunnelEnd extends OverlayMember {
  /** The overlay in which the VTEP has the VLAN. Undefined if it does not extend the VLAN. */
  readonly overlay: string | undefined;
  /** The overlay of the VTEPs that are in no island, and the gaps that keep this VTEP out of it. */
  readonly mainOverlay: string;
  readonly gaps: readonly Gap[];
}

export interface OverlayTable {
  readonly overlays: readonly Overlay[];
  readonly membershipsOf: (bridge: Bridge) => readonly { readonly overlay: Overlay; readonly member: OverlayMember }[];
}

/** Overhead of a VXLAN packet: outer IPv4 or IPv6, UDP, VXLAN, inner Ethernet (RFC 7348, 5). */
export const vxlanOverheadBytes = { ipv4: 20 + 8 + 8 + 14, ipv6: 40 + 8 + 8 + 14 } as const;

const tables = memoTable<OverlayTable>("overlays");
const candidates = memoTable<readonly TunnelEnd[]>("possible members of overlays");
const allVteps = memoTable<readonly OverlayMember[]>("VTEPs");
const paths = memoTable<UnderlayPath | undefined>("ways of the underlay");
const parts = memoTable<(device: string) => string>("parts of the underlay");
const linksBetween = memoTable<ReadonlyMap<string, LinkView>>("links of the tunnels between devices");
const layouts = memoTable<VtepLayout>("VTEPs by part of the underlay");
const shared = memoTable<readonly SharedAddress[]>("tunnel addresses of several VTEPs");
const distances = memoTable<ReadonlyMap<string, number>>("distances in the underlay");

export function overlayTable(index: FabricIndex, domain: VlanDomain): OverlayTable {
  return index.remember(tables, domain, () => {
    const overlays = hasVni(index, domain) ? overlaysOf(index, domain) : [];
    const byBridge = new Map<Bridge, { overlay: Overlay; member: OverlayMember }[]>();
    for (const overlay of overlays)
      for (const member of overlay.members) append(byBridge, member.bridge, { overlay, member });
    return { overlays, membershipsOf: (bridge) => byBridge.get(bridge) ?? [] };
  });
}

/**
 * Returns the VTEPs in all places where the segment exists, even if their VLAN settings are missing. Packets to a shared
 * address arrive at either device, so all devices of a VTEP must extend the VLAN.
 */
export function possibleMembers(index: FabricIndex, domain: VlanDomain): readonly TunnelEnd[] {
  const inOrder = vtepsOf(index);
  if (inOrder.length === 0) return [];
  const { ambiguous, byPart, largestPart } = index.remember(layouts, "", () => layoutOf(index));
  const islandOf = (device: string): string | undefined => {
    const [{ vlans, islands } = {}, vlan = 0] = [index.device(device)?.vtep, domain.vlanAt(device)];
    if (!hasVni(index, domain) || vlans?.includes(vlan) === false || ambiguous.has(device)) return undefined;
    return islands?.find((island) => island.vlans.includes(vlan))?.name ?? "";
  };
  return index.remember(candidates, domain, () =>
    inOrder.flatMap(({ bridge, devices: all }): readonly TunnelEnd[] => {
      const devices = all.filter((device) => domain.vlanAt(device) !== undefined);
      if (devices[0] === undefined) return [];
      const [part, islands] = [underlayPartOf(index, devices[0]), devices.map(islandOf)];
      const isExtended = islands.every((island) => island !== undefined && island === islands[0]);
      const gaps = devices
        .filter((_, at) => islands[at] !== "")
        .map((device): Gap => ({ kind: "device", device, vlan: domain.vlanAt(device) ?? 0, isInTunnel: true }));
      // A VTEP that does not extend the VLAN has this gap even if no underlay leads to it.
      const isAlone = byPart.get(part)?.every((other) => other.bridge === bridge) === true;
      const mainOverlay = !isExtended && isAlone ? largestPart : part;
      const overlay = gaps.length === 0 ? mainOverlay : `${mainOverlay}, island ${islands[0]}`;
      return [{ bridge, devices, mainOverlay, gaps, overlay: isExtended ? overlay : undefined }];
    }),
  );
}

interface VtepLayout {
  readonly ambiguous: ReadonlySet<string>;
  readonly byPart: ReadonlyMap<string, readonly OverlayMember[]>;
  /** The part of the underlay with the most VTEPs. */
  readonly largestPart: string;
}

function layoutOf(index: FabricIndex): VtepLayout {
  const byPart = Map.groupBy(vtepsOf(index), ({ devices: [first = ""] }) => underlayPartOf(index, first));
  const [largestPart = ""] = [...byPart].toSorted(([, a], [, b]) => b.length - a.length).map(([part]) => part);
  return { ambiguous: new Set(sharedTunnelAddresses(index).flatMap(({ devices }) => devices)), byPart, largestPart };
}

function vtepsOf(index: FabricIndex): readonly OverlayMember[] {
  return index.remember(allVteps, "", () =>
    bridgeTable(index).bridges.flatMap((bridge) => {
      const vteps = bridge.devices.filter((device) => index.device(device)?.vtep !== undefined);
      const byAddress = Map.groupBy(vteps, (device) => index.device(device)?.vtep?.address ?? "");
      const inOrder = [...byAddress].toSorted(([left], [right]) => (left < right ? -1 : 1));
      return inOrder.map(([, devices]) => ({ bridge, devices }));
    }),
  );
}

export interface SharedAddress {
  readonly address: string;
  readonly devices: readonly string[];
}

/**
 * Finds the VTEPs of one underlay that have the same address without being one MLAG domain. Packets for one of them
 * also arrive at the others, so none of them is a working member of an overlay.
 */
export function sharedTunnelAddresses(index: FabricIndex): readonly SharedAddress[] {
  const addressOf = ({ devices: [first = ""] }: OverlayMember): string => index.device(first)?.vtep?.address ?? "";
  const keyOf = (vtep: OverlayMember): string => `${addressOf(vtep)} ${underlayPartOf(index, vtep.devices[0] ?? "")}`;
  return index.remember(shared, "", () =>
    [...Map.groupBy(vtepsOf(index), keyOf).values()].flatMap(([first, ...others]) =>
      first === undefined || others.length === 0
        ? []
        : [{ address: addressOf(first), devices: [first, ...others].flatMap(({ devices }) => devices).toSorted() }],
    ),
  );
}

/** Returns the name of the device's part of the underlay. Packets pass between devices in the same part. */
export function underlayPartOf(index: FabricIndex, device: string): string {
  return index.remember(parts, "", () => makeParts(index))(device);
}

export interface UnderlayStep {
  readonly view: LinkView;
  readonly share: number;
  readonly distance: number;
}

export interface UnderlayPath {
  readonly steps: readonly UnderlayStep[];
  readonly arrivals: ReadonlyMap<string, number>;
}

/** Returns the paths from a device to the nearest of `targets`, divided equally over equal links. */
export function underlayPath(index: FabricIndex, from: string, targets: readonly string[]): UnderlayPath | undefined {
  const find = (): UnderlayPath | undefined => findPath(index, from, targets);
  // Caches only paths between switches: there are few pairs with many flows. Hosts as VTEPs would need millions of
  // entries.
  return isTransit(index, from) ? index.remember(paths, [from, ...targets].join("\n"), find) : find();
}

function findPath(index: FabricIndex, from: string, targets: readonly string[]): UnderlayPath | undefined {
  const left = index.remember(distances, targets.join("\n"), () => distancesTo(index, targets));
  const start = left.get(from);
  if (start === undefined) return undefined;
  const steps: UnderlayStep[] = [];
  let front = new Map([[from, 1]]);
  for (let distance = start; distance > 0; distance -= 1) {
    const next = new Map<string, number>();
    for (const [device, share] of front) {
      const nearer = nearerLinks(index, left, device);
      const part = share / nearer.length;
      for (const view of nearer) {
        steps.push({ view, share: part, distance: start - distance });
        next.set(view.far.device, (next.get(view.far.device) ?? 0) + part);
      }
    }
    front = next;
  }
  return { steps, arrivals: front };
}

function nearerLinks(index: FabricIndex, left: ReadonlyMap<string, number>, device: string): readonly LinkView[] {
  const distance = left.get(device) ?? 0;
  return tunnelLinks(index, device).filter(
    ({ far }) => left.get(far.device) === distance - 1 && (distance === 1 || isTransit(index, far.device)),
  );
}

/** Returns the links of all paths between the VTEPs of these devices, by their names. */
export function underlayLinks(index: FabricIndex, leaves: readonly string[]): ReadonlyMap<string, LinkView> {
  return index.remember(linksBetween, leaves.join("\n"), () => {
    const found = new Map<string, LinkView>();
    for (const targets of Map.groupBy(leaves, (leaf) => index.device(leaf)?.vtep?.address).values()) {
      const left = distancesTo(index, targets);
      const passed = new Set(leaves);
      // Iterating over a Set includes entries that are added during the loop.
      for (const device of passed)
        for (const view of nearerLinks(index, left, device)) {
          found.set(view.id, view);
          passed.add(view.far.device);
        }
    }
    return found;
  });
}

const hasVni = (index: FabricIndex, { segment }: VlanDomain): boolean =>
  segment !== undefined && index.segment(segment)?.vni !== undefined;

function overlaysOf(index: FabricIndex, domain: VlanDomain): readonly Overlay[] {
  const byPart = new Map<string, OverlayMember[]>();
  for (const { bridge, devices, overlay } of possibleMembers(index, domain)) {
    const hasVlan = devices.every((device) => !lacksVlan(index, domain, device));
    if (overlay !== undefined && hasVlan) append(byPart, overlay, { bridge, devices });
  }
  return [...byPart]
    .filter(([, members]) => members.length > 1)
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .map(([part, members]) => ({ name: `overlay of ${domain.name} by ${part}`, members }));
}

function distancesTo(index: FabricIndex, targets: readonly string[]): ReadonlyMap<string, number> {
  const found = new Map(targets.map((target) => [target, 0]));
  // Breadth-first search: iterating over a Map includes entries that are added during the loop.
  for (const [device, distance] of found) {
    assert(found.size <= limits.devicesVisited, "a search of the underlay visits a bounded number of devices");
    if (distance > 0 && !isTransit(index, device)) continue;
    for (const { far } of tunnelLinks(index, device)) if (!found.has(far.device)) found.set(far.device, distance + 1);
  }
  return found;
}

function makeParts(index: FabricIndex): (device: string) => string {
  const sets = disjointSets<string>();
  const firstOf = new Map<string, string>();
  for (const { name } of index.fabric.devices.toSorted((left, right) => (left.name < right.name ? -1 : 1)))
    for (const { far } of tunnelLinks(index, name))
      if (isTransit(index, name) && isTransit(index, far.device)) sets.join(name, far.device);
  // The first device gives the part its name, so the name does not depend on the order of joining.
  const nameOf = (device: string): string => {
    const root = sets.find(device);
    return firstOf.get(root) ?? root;
  };
  for (const { name } of index.fabric.devices.toSorted((left, right) => (left.name < right.name ? -1 : 1)))
    if (!firstOf.has(sets.find(name))) firstOf.set(sets.find(name), name);
  return (device) => {
    if (isTransit(index, device)) return nameOf(device);
    const [uplink] = tunnelLinks(index, device);
    return nameOf(uplink?.far.device ?? device);
  };
}
