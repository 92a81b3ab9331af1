/** The firewall rules of a host that can see bridged packets, in one form for iptables, ebtables and nftables. */

export type AddressFamily = "ipv4" | "ipv6";

export interface BridgeFirewall {
  readonly chains: readonly FirewallChain[];
  /** The bridges that pass their packets to the IP firewall (br_netfilter). `*`: all. */
  readonly calledBy: Readonly<Record<AddressFamily, readonly string[]>>;
  /** `bridge-nf-filter-vlan-tagged`: the IP firewall also sees packets that enter or leave the bridge with a tag. */
  readonly seesVlans: boolean;
  /** `bridge-nf-pass-vlan-input-dev`: the IP firewall may see a VLAN device instead of the bridge. */
  readonly seesVlanDevices: boolean;
  /** `nf_conntrack_tcp_loose`: a TCP connection whose start the host has not seen is new, not invalid. */
  readonly adoptsConnections: boolean;
  /** Why a table could not be read. The other tables can then prove a drop, but no passage. */
  readonly whyIncomplete?: string;
}

export interface FirewallChain {
  /** The program that edits the chain, such as `iptables` or `nft`. */
  readonly program: string;
  /** As nftables names it: `ip`, `ip6`, `inet` or `bridge`. */
  readonly family: string;
  readonly table: string;
  readonly name: string;
  /** In lower case. Absent if only other chains lead here. */
  readonly hook?: string | undefined;
  /** Absent: packets return to the calling chain. */
  readonly policy?: "accept" | "drop" | undefined;
  readonly rules: readonly FirewallRule[];
}

export interface FirewallRule {
  readonly matches: readonly FirewallMatch[];
  readonly action: FirewallAction;
}

export type FirewallAction =
  | { readonly kind: "accept" | "drop" | "return" }
  | { readonly kind: "jump" | "goto"; readonly chain: string };

export interface FirewallMatch {
  /** Absent if the match depends on something else, such as an address or a port number. */
  readonly field?: keyof PacketKind | undefined;
  /** At least one value must match. A final `*` is a wildcard. */
  readonly values: readonly string[];
  readonly isNegated: boolean;
  /** Equal matches have equal texts on all hosts. */
  readonly text: string;
}

/** Stands for all packets with these properties. An undefined property can have any value. */
export interface PacketKind {
  readonly bridge: string | undefined;
  readonly inPort: string;
  readonly outPort: string;
  readonly family: AddressFamily | "arp";
  /** The family, or `vlan` for a tagged frame. */
  readonly etherType: string | undefined;
  /** Empty for an untagged frame. */
  readonly vlan: string | undefined;
  /** `icmp` includes ICMPv6. */
  readonly protocol: "tcp" | "udp" | "icmp" | "arp";
  readonly state: "new" | "established" | "invalid" | "untracked";
}
