/**
 * Checks whether a bundle carries a VLAN. All member links must carry the VLAN: a group with one faulty member loses
 * the flows that are hashed to this member.
 */
import { remembered } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Bridge, BundleView } from "./bridges.ts";
import { bridgeTable } from "./bridges.ts";
import type { Gap, Joint, Passage } from "./passage.ts";
import { freePassage, jointOf, lacksVlan, passage } from "./passage.ts";
import type { VlanDomain } from "./vlan-domain.ts";

export function bundlePassage(index: FabricIndex, domain: VlanDomain, view: BundleView): Passage | undefined {
  const own = membersPassage(index, domain, view);
  if (own === undefined || (view.nearDevices.length < 2 && view.farDevices.length < 2)) return own;
  const gaps = [
    ...(view.nearDevices.length > 1 ? suspendingGaps(index, domain, view.near) : []),
    ...(view.farDevices.length > 1 ? suspendingGaps(index, domain, view.far) : []),
  ];
  return gaps.length === 0 ? own : { ...own, gaps: [...own.gaps, ...gaps] };
}

const suspensions = memoTable<Map<Bridge, readonly Gap[]>>("VLANs that a vPC peer link suspends");

/** NX-OS suspends a VLAN on all vPC member ports if the peer link does not carry the VLAN. */
function suspendingGaps(index: FabricIndex, domain: VlanDomain, bridge: Bridge): readonly Gap[] {
  if (bridge.devices.some((device) => index.device(device)?.platform !== "nx-os")) return [];
  const known = index.remember(suspensions, domain, () => new Map());
  return remembered(known, bridge, () => peerLinkGaps(index, domain, bridge));
}

/**
 * Returns the missing VLAN settings of an MLAG domain's peer links. Empty if a peer link may carry the VLAN, or none is
 * described.
 */
export function peerLinkGaps(index: FabricIndex, domain: VlanDomain, bridge: Bridge): readonly Gap[] {
  if (isJoinedByOverlay(index, bridge)) return [];
  const views = bridge.devices.flatMap((device) => bridgeTable(index).peerLinksOf(device));
  const passages = views.flatMap((view) => membersPassage(index, domain, view) ?? []);
  return passages.some(({ gaps }) => gaps.length === 0) ? [] : (passages[0]?.gaps ?? []);
}

/** With EVPN multihoming, the switches of a domain are tunnel endpoints, and any links between them are routed. */
export const isJoinedByOverlay = (index: FabricIndex, { devices }: Bridge): boolean =>
  new Set(devices.flatMap((device) => index.device(device)?.vtep?.address ?? [])).size === devices.length &&
  devices.every((device) =>
    bridgeTable(index)
      .peerLinksOf(device)
      .every(({ members }) => members.every(({ nearPort }) => nearPort?.isRouted === true)),
  );

export function membersPassage(index: FabricIndex, domain: VlanDomain, view: BundleView): Passage | undefined {
  let whole = freePassage;
  for (const member of view.members) {
    const found = passage(index, domain, member);
    if (found === undefined) return undefined;
    if (whole === freePassage) whole = found;
    else if (found !== freePassage)
      whole = {
        gaps: [...whole.gaps, ...found.gaps],
        unread: [...whole.unread, ...found.unread],
        assumed: [...whole.assumed, ...found.assumed],
      };
  }
  return whole;
}

export function passesBundle(index: FabricIndex, domain: VlanDomain, view: BundleView): "yes" | "no" | "unknown" {
  const isLacking = (device: string): boolean => lacksVlan(index, domain, device);
  if (view.nearDevices.some(isLacking) || view.farDevices.some(isLacking)) return "no";
  const found = bundlePassage(index, domain, view);
  if (found === undefined || found.gaps.length > 0) return "no";
  return found.unread.length > 0 ? "unknown" : "yes";
}

export function bundleJoint(
  index: FabricIndex,
  domain: VlanDomain,
  view: BundleView,
): (Joint & { readonly link: string }) | undefined {
  for (const member of view.members) {
    const joint = jointOf(index, domain, member);
    if (joint !== undefined) return { ...joint, link: member.id };
  }
  return undefined;
}
