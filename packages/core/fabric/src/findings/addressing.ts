/**
 * Rule addressing: an address is outside the subnets of its segment, a next hop is in no connected subnet, or subnets
 * of one VRF overlap. Segments without subnets are not judged.
 */
import { formatPrefix } from "../address/format.ts";
import { compareAddresses, parseInterfaceAddress, parsePrefix, prefixContains } from "../address/ip.ts";
import type { IpAddress, IpPrefix } from "../address/ip.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Finding } from "./finding.ts";
import { ordered } from "./ordered.ts";
import { listText } from "../words.ts";

export function addressing(index: FabricIndex): readonly Finding[] {
  return [...outsideSubnets(index), ...unreachableNextHops(index), ...overlaps(index)];
}

const base = { rule: "addressing", severity: "warn", certainty: "yes" } as const;

interface AddressUse {
  readonly owner: string;
  readonly segment: string;
  readonly address: string;
}

function addressUses(index: FabricIndex): readonly AddressUse[] {
  const { devices, gateways, endpoints } = ordered(index);
  return [
    ...devices.flatMap(({ name, interfaces = [], migration }) =>
      [...interfaces, ...(migration === undefined ? [] : [migration])].map(({ segment, address }) => ({
        owner: name,
        segment,
        address,
      })),
    ),
    ...gateways.flatMap(({ name, segment, address, members }) => [
      { owner: `gateway ${name}`, segment, address },
      ...members.flatMap((member) =>
        member.address === undefined ? [] : [{ owner: member.device, segment, address: member.address }],
      ),
    ]),
    ...endpoints.flatMap(({ name, nics }) =>
      nics.flatMap(({ segment, addresses }) => addresses.map((address) => ({ owner: name, segment, address }))),
    ),
  ];
}

const prefixTables = memoTable<readonly IpPrefix[]>("subnets of a segment");

const subnetsOf = (index: FabricIndex, segment: string): readonly IpPrefix[] =>
  index.remember(prefixTables, segment, () =>
    (index.segment(segment)?.subnets ?? []).flatMap((subnet) => parsePrefix(subnet) ?? []),
  );

/** fe80::/10 is valid in every segment (RFC 4291, 2.5.6). */
const isLinkLocal = ({ version, words }: IpAddress): boolean => version === 6 && ((words[0] ?? 0) & 0xffc0) === 0xfe80;

function outsideSubnets(index: FabricIndex): readonly Finding[] {
  const outside = addressUses(index).filter(({ segment, address }) => {
    const parsed = parseInterfaceAddress(address);
    if (parsed === undefined || isLinkLocal(parsed)) return false;
    const subnets = subnetsOf(index, segment);
    return subnets.length > 0 && !subnets.some((subnet) => prefixContains(subnet, parsed));
  });
  return [...Map.groupBy(outside, ({ segment }) => segment)].map(([segment, uses]): Finding => {
    const texts = [...new Set(uses.map(({ owner, address }) => `${address.split("/")[0]} of ${owner}`))].sort();
    return {
      ...base,
      subjects: [segment, ...new Set(uses.map(({ owner }) => owner).sort())],
      message: `${listText(texts)} ${texts.length === 1 ? "is" : "are"} in no subnet of ${segment}`,
      evidence: [`subnets of ${segment}: ${subnetsOf(index, segment).map(formatPrefix).sort().join(", ")}`],
      advice: "correct the address or the VLAN, or add the missing subnet to the segment",
    };
  });
}

function unreachableNextHops(index: FabricIndex): readonly Finding[] {
  const memberships = Map.groupBy(
    index.fabric.gateways.flatMap(({ segment, members }) => members.map(({ device }) => ({ device, segment }))),
    ({ device }) => device,
  );
  return ordered(index).devices.flatMap(({ name, interfaces = [], routes = [], unread }): readonly Finding[] => {
    if (routes.length === 0 || unread !== undefined) return [];
    const connected = [
      ...interfaces.flatMap(({ address }) => parsePrefix(address) ?? []),
      ...[...interfaces, ...(memberships.get(name) ?? [])].flatMap(({ segment }) => subnetsOf(index, segment)),
    ];
    const lost = routes.filter(({ via }) => {
      const hop = parseInterfaceAddress(via);
      return hop !== undefined && !isLinkLocal(hop) && !connected.some((subnet) => prefixContains(subnet, hop));
    });
    if (lost.length === 0) return [];
    return [
      {
        ...base,
        subjects: [name],
        message: `${name} has no interface in the subnet of next hop ${listText([...new Set(lost.map(({ via }) => via))].sort(), "or")}`,
        evidence: lost.map(({ prefix, via }) => `route to ${prefix} via ${via}`).sort(),
        advice: "add the interface with its address and prefix length, or correct the next hop",
      },
    ];
  });
}

function overlaps(index: FabricIndex): readonly Finding[] {
  const subnets = ordered(index).segments.flatMap(({ name, vrf = "" }) =>
    subnetsOf(index, name).map((prefix) => ({ segment: name, vrf, prefix })),
  );
  const findings: Finding[] = [];
  for (const ofVrf of Map.groupBy(subnets, ({ vrf }) => vrf).values()) {
    // This order puts each subnet directly before the subnets that it contains.
    const sorted = ofVrf.toSorted(
      (one, other) =>
        compareAddresses(one.prefix.network, other.prefix.network) || one.prefix.length - other.prefix.length,
    );
    let outer: (typeof sorted)[number] | undefined;
    for (const inner of sorted)
      if (outer === undefined || !prefixContains(outer.prefix, inner.prefix.network)) outer = inner;
      else
        findings.push({
          ...base,
          subjects: [...new Set([inner.segment, outer.segment])],
          message: `${formatPrefix(inner.prefix)} of ${inner.segment} overlaps ${formatPrefix(outer.prefix)} of ${outer.segment}`,
          evidence: [inner.vrf === "" ? "both are in the default VRF" : `both are in VRF ${inner.vrf}`],
          advice: "correct one of the subnets, or put the segments in different VRFs",
        });
  }
  return findings;
}
