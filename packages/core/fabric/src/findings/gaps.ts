/** Finds and describes the gaps between two parts of a segment. */
import type { FabricIndex } from "../fabric-index.ts";
import { sharedTunnelAddresses } from "../layer-two/overlay.ts";
import { cachedReach } from "../layer-two/segment-reach.ts";
import type { Gap, SegmentReach } from "../layer-two/segment-reach.ts";
import { domainOfSegment } from "../layer-two/vlan-domain.ts";
import { carries, endName } from "../ports.ts";
import { listText } from "../words.ts";
import type { Finding } from "./finding.ts";
import { objectionText } from "./repair/objection.ts";
import { isPeerLinkEnd } from "./repair/peer-links.ts";
import { isTunnelGap } from "../layer-two/passage.ts";

export function reachBetween(index: FabricIndex, segment: string, from: string, to: string): SegmentReach {
  return cachedReach(index, domainOfSegment(index, segment), from, to);
}

export const tunnelAdvice = "give the VLAN the same VNI, and matching route targets or flood lists, on all its leaves";

/** Offers a fix only if all ports on the path are known. Otherwise the fix could be incomplete or unnecessary. */
export function repairOfReach({
  gaps,
  unread,
  repair,
}: Extract<SegmentReach, { readonly kind: "missing" }>): Pick<Finding, "fix" | "advice"> {
  if (gaps.some(isTunnelGap)) return { advice: tunnelAdvice };
  if (unread.length === 0) return { fix: repair };
  return { advice: objectionText(unread.map((end) => ({ at: endName(end), why: "its VLANs are unknown" }))) };
}

export function gapSubject(gap: Gap): string {
  return gap.kind === "device" ? gap.device : endName(gap.port);
}

export function gapText(index: FabricIndex, gap: Gap): string {
  if (gap.kind === "device" && gap.isInTunnel === true) {
    const vni = index.segmentsOfVlan(gap.vlan, gap.device)[0]?.vni;
    const shared = sharedTunnelAddresses(index).find(({ devices }) => devices.includes(gap.device));
    if (shared !== undefined) return `${listText(shared.devices)} have the same tunnel address ${shared.address}`;
    return vni === undefined
      ? `${gap.device} maps VLAN ${gap.vlan} to no VNI`
      : `${gap.device} does not exchange VLAN ${gap.vlan} with the other leaves of VNI ${vni}`;
  }
  if (gap.kind === "device") return `VLAN ${gap.vlan} is not in the VLAN database of ${gap.device}`;
  const far = index.linksOf(gap.port.device).find(({ near }) => near.port === gap.port.port)?.far;
  const opposite = far === undefined ? undefined : index.port(far)?.vlans;
  if (gap.kind === "native")
    return `${endName(gap.port)} does not carry VLAN ${gap.vlan} untagged, but ${far === undefined ? "its other end" : endName(far)} does`;
  if (index.port(gap.port)?.isRouted === true)
    return `${endName(gap.port)} is a routed port and does not bridge VLAN ${gap.vlan}`;
  if (isPeerLinkEnd(index, gap.port)) {
    const link = index.linksOf(gap.port.device).find(({ near }) => near.port === gap.port.port)?.id;
    const effect = index.device(gap.port.device)?.platform === "nx-os" ? ", so NX-OS suspends it on all vPC ports" : "";
    return `VLAN ${gap.vlan} missing on the peer link ${link ?? endName(gap.port)}${effect}`;
  }
  const isOpen = opposite !== undefined && far !== undefined && carries(opposite, gap.vlan) === "yes";
  return `VLAN ${gap.vlan} missing on ${endName(gap.port)}${isOpen ? ` (${endName(far)} allows it)` : ""}`;
}

/** Names link groups instead of their ports if a VLAN is missing on more than two of their members. */
export function gapsText(index: FabricIndex, gaps: readonly Gap[]): string {
  const groups = gaps.flatMap((gap) => {
    const port = gap.kind === "port" && !isPeerLinkEnd(index, gap.port) ? index.port(gap.port) : undefined;
    const lag = port?.lagInterface ?? port?.lag;
    return gap.kind === "device" || lag === undefined || gap.vlan !== gaps[0]?.vlan
      ? []
      : [`${gap.port.device}/${lag}`];
  });
  if (gaps.length > 2 && groups.length === gaps.length)
    return `VLAN ${gaps[0]?.vlan} missing on ${listText([...new Set(groups)])}`;
  return [...new Set(gaps.map((gap) => gapText(index, gap)))].join(", ");
}

export function gapsKey(gaps: readonly Gap[]): string {
  return [...new Set(gaps.map((gap) => `${gapSubject(gap)} ${gap.kind} ${gap.vlan}`))].sort().join(", ");
}
