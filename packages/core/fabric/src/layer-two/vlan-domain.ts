/**
 * Meaning of a VLAN number on a device: a segment, or only a number if no segment is described. The same number may
 * have another meaning in another site. A faulty link can move frames from one domain to another.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";

/** Each domain has only one object, so domains are compared by identity. */
export interface VlanDomain {
  readonly key: string;
  /** Name for messages: the segment, or "VLAN 20 in dc1". */
  readonly name: string;
  readonly segment?: string;
  readonly vlanAt: (device: string) => number | undefined;
}

const segmentDomains = memoTable<VlanDomain>("VLAN domains of segments");
const numberDomains = memoTable<VlanDomain>("VLAN domains without a segment");

export function domainOfSegment(index: FabricIndex, segment: string): VlanDomain {
  return index.remember(segmentDomains, segment, () => ({
    key: `segment ${segment}`,
    name: segment,
    segment,
    vlanAt: bySite(index, (device) => index.vlanOf(segment, device)),
  }));
}

/** @param preferred domain that takes precedence if several segments use the same number. */
export function domainAt(index: FabricIndex, vlan: number, device: string, preferred?: VlanDomain): VlanDomain {
  if (preferred?.vlanAt(device) === vlan) return preferred;
  const [segment] = index.segmentsOfVlan(vlan, device);
  if (segment !== undefined) return domainOfSegment(index, segment.name);
  const site = describedSite(index, device);
  const key = site === undefined ? `number ${vlan}` : `number ${vlan} ${site}`;
  return index.remember(numberDomains, key, () => ({
    key,
    name: site === undefined ? `VLAN ${vlan}` : `VLAN ${vlan} in ${site}`,
    vlanAt: (other) => (describedSite(index, other) === site && index.device(other) !== undefined ? vlan : undefined),
  }));
}

/** Ignores sites that only the settings name, so that setting a site changes no verdict about a healthy network. */
export function describedSite(index: FabricIndex, device: string): string | undefined {
  const site = index.siteOf(device);
  return site === undefined || index.site(site)?.isFromSettings === true ? undefined : site;
}

/** Cached by site, because the number is requested for every port. */
function bySite(index: FabricIndex, vlanAt: (device: string) => number | undefined): VlanDomain["vlanAt"] {
  const known = new Map<string | undefined, number | undefined>();
  return (name) => {
    const device = index.device(name);
    if (device === undefined) return undefined;
    if (!known.has(device.site)) known.set(device.site, vlanAt(name));
    return known.get(device.site);
  };
}
