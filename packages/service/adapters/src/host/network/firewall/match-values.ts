import type { FirewallMatch, FirewallRule, PacketKind } from "@trunkline/migration";

const frameTypes = new Map([
  ["ip", "ipv4"],
  ["0x800", "ipv4"],
  ["ip6", "ipv6"],
  ["0x86dd", "ipv6"],
  ["0x806", "arp"],
  ["8021q", "vlan"],
  ["802_1q", "vlan"],
  ["0x8100", "vlan"],
]);

/** Programs print numbers on hosts without /etc/protocols. */
const protocols = new Map([
  ["1", "icmp"],
  ["6", "tcp"],
  ["17", "udp"],
  ["58", "icmp"],
  ["icmpv6", "icmp"],
  ["ipv6-icmp", "icmp"],
]);

/** Translates a value of iptables, ebtables or nftables into the spelling of `PacketKind`. */
export function matchValue(field: keyof PacketKind | undefined, value: string): string {
  const lower = value.toLowerCase();
  if (field === "family" || field === "etherType") return frameTypes.get(lower) ?? lower;
  if (field === "protocol") return protocols.get(lower) ?? lower;
  return field === "state" ? lower : value;
}

/** Returns rules for packets whose verdict the listing does not show, for example because a program decides. */
export const undecided = (matches: readonly FirewallMatch[], text: string): readonly FirewallRule[] => [
  { matches: [...matches, { values: [], isNegated: false, text }], action: { kind: "drop" } },
  { matches, action: { kind: "accept" } },
];
