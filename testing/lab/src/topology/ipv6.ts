/**
 * Derives IPv6 addresses. In a VLAN with an IPv6 subnet, every machine also has an IPv6 address with the last number of
 * its IPv4 address.
 */
import { withPrefixLength } from "./ipv4.ts";
import type { SegmentPlan } from "./lab-plan.ts";

export type InIpv6 = { readonly address6?: string };

/** Example: 10.81.110.51 becomes fd00:10:81:110::51. Returns no address if the VLAN has no IPv6 subnet. */
export function inIpv6({ subnet6 }: SegmentPlan, address: string): InIpv6 {
  const [network] = subnet6?.split("/") ?? [];
  return network === undefined ? {} : { address6: `${network}${address.split(".").at(-1) ?? ""}` };
}

export function inIpv6WithPrefix(segment: SegmentPlan, address: string): InIpv6 {
  const { address6 } = inIpv6(segment, address);
  return address6 === undefined ? {} : { address6: withPrefixLength(address6, segment.subnet6 ?? "") };
}

export const ipv6Name = (gateway: string): string => `${gateway}-ipv6`;
