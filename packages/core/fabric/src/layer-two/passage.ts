/**
 * Calculates whether a link carries a VLAN, lacks settings for it, or moves its frames to another VLAN. Access ports
 * and native VLANs send and expect untagged frames, all other VLANs are tagged (IEEE 802.1Q-2018, 6.9). A VLAN passes
 * if both ends use the same form. If only one end tags, frames are lost. If both ends send untagged frames of different
 * VLANs, the two VLANs are joined.
 *
 * A Linux bridge may send a VLAN in one form and also accept the other, so its links are judged in each direction.
 *
 * Tags keep their number, except on interconnects other than plain fibre, which map segments by name to a number per
 * site. Results are the same for both directions.
 */
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import type { Link, Port } from "../fabric.ts";
import type { FabricEnd } from "../ports.ts";
import { carries, tagsAccepted, tagSent, untaggedVlan } from "../ports.ts";
import { isForeignUplink, takesAnyNative } from "./host-networks.ts";
import type { VlanDomain } from "./vlan-domain.ts";
import { domainAt } from "./vlan-domain.ts";

export type Gap =
  | { readonly kind: "port"; readonly port: FabricEnd; readonly vlan: number }
  | { readonly kind: "native"; readonly port: FabricEnd; readonly vlan: number }
  /** The VLAN is missing in the device's VLAN database, or with `isInTunnel` at its VXLAN tunnel endpoint. */
  | { readonly kind: "device"; readonly device: string; readonly vlan: number; readonly isInTunnel?: true };

export const isTunnelGap = (gap: Gap): boolean => gap.kind === "device" && gap.isInTunnel === true;

export interface Passage {
  /**
   * Missing settings of the two ports. lacksVlan() checks the VLAN databases. Empty if the link carries the VLAN as far
   * as known.
   */
  readonly gaps: readonly Gap[];
  readonly unread: readonly FabricEnd[];
  readonly assumed: readonly FabricEnd[];
}

/** The usual result. It is shared, because large fabrics ask for millions of passages. */
export const freePassage: Passage = { gaps: [], unread: [], assumed: [] };

type Form = "none" | "tagged" | "untagged" | "unread";

/**
 * @returns undefined if no VLAN setting of the two ports can make the VLAN pass, or the host does not use the uplink
 * for it.
 */
export function passage(index: FabricIndex, domain: VlanDomain, view: LinkView): Passage | undefined {
  const { near, far, nearPort, farPort } = view;
  const [vlan, farVlan] = [domain.vlanAt(near.device), domain.vlanAt(far.device)];
  if (vlan === undefined || farVlan === undefined) return undefined;
  const back = index.linkFrom(view.id, far.device) ?? view;
  if (isForeignUplink(index, view, vlan) || isForeignUplink(index, back, farVlan)) return undefined;
  const [form, farForm] = [formAt(nearPort, vlan), formAt(farPort, farVlan)];
  const isRead = nearPort?.knowledge !== "assumed" && farPort?.knowledge !== "assumed";
  if (isRead && form === "tagged" && farForm === "tagged" && vlan === farVlan) return freePassage;
  const assumed = [
    ...(nearPort?.knowledge === "assumed" ? [near] : []),
    ...(farPort?.knowledge === "assumed" ? [far] : []),
  ];
  const isOpen =
    (isNativeOf(farPort, farVlan) && takesAnyNative(index, view)) ||
    (isNativeOf(nearPort, vlan) && takesAnyNative(index, back)) ||
    (vlan === farVlan && passesLinuxBridge(index, view, vlan));
  if (isOpen) return { gaps: [], unread: [], assumed };
  // Fast path for the most common case: both ports carry the VLAN in the same form.
  const isUntagged = form === "untagged" || farForm === "untagged";
  const canTag = vlan === farVlan || mapsBySegment(index, domain, view.link);
  if (form === farForm && (form === "untagged" || (form === "tagged" && canTag)))
    return { gaps: [], unread: [], assumed };
  const unread = [...(form === "unread" ? [near] : []), ...(farForm === "unread" ? [far] : [])];
  if (!isUntagged && !canTag) return unread.length === 2 ? { gaps: [], unread, assumed } : undefined;
  const wanted = isUntagged ? "untagged" : "tagged";
  const kind = isUntagged ? "native" : "port";
  const isGap = (otherForm: Form): boolean => otherForm !== "unread" && otherForm !== wanted;
  return {
    gaps: [
      ...(isGap(form) ? [{ kind, port: near, vlan } as const] : []),
      ...(isGap(farForm) ? [{ kind, port: far, vlan: farVlan } as const] : []),
    ],
    unread,
    assumed,
  };
}

const isNativeOf = (port: Port | undefined, vlan: number): boolean =>
  port !== undefined && untaggedVlan(port.vlans) === vlan;

const isLinuxBridge = (index: FabricIndex, device: string): boolean =>
  index.device(device)?.platform === "linux-bridge";

/** A Linux bridge has no access ports: every port accepts the tags of its VLANs (`br_allowed_ingress`). */
export function acceptedAt(index: FabricIndex, device: string, { vlans }: Port, vlan: number): readonly number[] {
  const isAccess = vlans.kind === "access" && vlans.tag === vlan;
  return isAccess && isLinuxBridge(index, device) ? [vlan, 0] : tagsAccepted(vlans, vlan);
}

function passesLinuxBridge(index: FabricIndex, { near, far, nearPort, farPort }: LinkView, vlan: number): boolean {
  if (nearPort === undefined || farPort === undefined) return false;
  if (!isLinuxBridge(index, near.device) && !isLinuxBridge(index, far.device)) return false;
  const arrives = (from: Port, device: string, to: Port): boolean =>
    acceptedAt(index, device, to, vlan).some((tag) => tag === tagSent(from.vlans, vlan));
  return arrives(nearPort, far.device, farPort) && arrives(farPort, near.device, nearPort);
}

export function lacksVlan(index: FabricIndex, domain: VlanDomain, device: string): boolean {
  const vlan = domain.vlanAt(device);
  const { vlans, ports = [] } = index.device(device) ?? {};
  if (vlan === undefined || vlans?.includes(vlan) !== false) return false;
  // A routed port needs no entry in the VLAN database.
  return !ports.some((port) => port.isRouted === true && carries(port.vlans, vlan) === "yes");
}

export interface Joint {
  readonly cause: "native-mismatch" | "number-reused";
  readonly here: { readonly end: FabricEnd; readonly vlan: number };
  readonly there: { readonly end: FabricEnd; readonly vlan: number };
  readonly domain: VlanDomain;
}

export function jointOf(index: FabricIndex, domain: VlanDomain, view: LinkView): Joint | undefined {
  const { link, near, far, nearPort, farPort } = view;
  const vlan = domain.vlanAt(near.device);
  if (vlan === undefined || lacksVlan(index, domain, near.device)) return undefined;
  const form = formAt(nearPort, vlan);
  if (form !== "tagged" && form !== "untagged") return undefined;
  if (form === "untagged" && isHostNative(index, view)) return undefined;
  const arrivesAs = form === "untagged" ? farPort && untaggedVlan(farPort.vlans) : vlan;
  if (arrivesAs === undefined || arrivesAs === domain.vlanAt(far.device)) return undefined;
  if (formAt(farPort, arrivesAs) !== form) return undefined;
  const other = domainAt(index, arrivesAs, far.device, domain);
  if (lacksVlan(index, other, far.device)) return undefined;
  if (form === "tagged" && (isMapped(index, domain, link, far) || isMapped(index, other, link, near))) return undefined;
  return {
    cause: form === "untagged" ? "native-mismatch" : "number-reused",
    here: { end: near, vlan },
    there: { end: far, vlan: arrivesAs },
    domain: other,
  };
}

/** True if a host at one end accepts the native VLAN of the other end, so that different numbers join no VLANs. */
const isHostNative = (index: FabricIndex, view: LinkView): boolean =>
  takesAnyNative(index, view) || takesAnyNative(index, { near: view.far, nearPort: view.farPort });

/** A VLAN that is sent untagged without being native counts as missing, because it matches neither form. */
function formAt(port: Port | undefined, vlan: number): Form {
  if (port === undefined) return "unread";
  switch (carries(port.vlans, vlan)) {
    case "unknown":
      return "unread";
    case "no":
      return "none";
    case "yes":
      if (untaggedVlan(port.vlans) === vlan) return "untagged";
      return tagSent(port.vlans, vlan) === 0 ? "none" : "tagged";
  }
}

/**
 * VPLS and OTV map VLANs by configuration, VXLAN and EVPN by VNI, and a fibre keeps the tags. VLANs without a segment
 * name or VNI can only be extended by number.
 */
function mapsBySegment(index: FabricIndex, domain: VlanDomain, link: Link): boolean {
  if (link.kind !== "dci" || domain.segment === undefined || link.dci?.technology === "dark-fibre") return false;
  return !isByVni(link) || index.segment(domain.segment)?.vni !== undefined;
}

/** True if the link maps the segment, so its frames never enter another VLAN at the other end. */
function isMapped(index: FabricIndex, domain: VlanDomain, link: Link, otherEnd: FabricEnd): boolean {
  return mapsBySegment(index, domain, link) && (isByVni(link) || domain.vlanAt(otherEnd.device) !== undefined);
}

const isByVni = ({ dci }: Link): boolean => dci?.technology === "vxlan" || dci?.technology === "evpn";
