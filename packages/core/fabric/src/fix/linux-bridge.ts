/**
 * Linux bridge with VLAN filtering: bridge(8), ip-link(8), nft(8). A port's VLANs are edited one by one. `pvid` is the
 * VLAN of untagged frames. A VLAN that loses `pvid` is added again so that its frames are sent tagged. Each filter is a
 * separate chain in Trunkline's own table, so it can be removed completely.
 */
import { commandLine } from "@trunkline/model";
import type { Fabric } from "../fabric.ts";
import { pvidOf, untaggedVlan } from "../ports.ts";
import type { PortVlans } from "../ports.ts";
import type { ConfigChange } from "../config-change.ts";
import { gatewayFilterOf, missingParts } from "./gateway-frames.ts";
import { filterName } from "./switchport.ts";
import { deviceOf, gatewayAddressOf, vlanPortOf } from "./target.ts";
import { listed, rangesOf, vlansAfter } from "./vlan-sets.ts";

/**
 * Returns the remark for commands of `ip` and `bridge`. It is the shell's empty command, because a comment would hide
 * the commands that follow it in the same line.
 */
export const untilNextBoot = (settings: string): string =>
  `: 'temporary, until the next boot. To keep it: ${settings}'`;

export const lastingMtu = (mtu: number): string =>
  untilNextBoot(`ethernet.mtu ${mtu} (NetworkManager), mtu: ${mtu} (netplan) or mtu ${mtu} (ifupdown)`);

export function linuxBridgeLines(fabric: Fabric, change: ConfigChange): readonly string[] {
  const lines = commandsFor(fabric, change);
  return lines.every((line) => line.startsWith("#")) ? lines : [...lines, lastingForm(change)];
}

function lastingForm(change: ConfigChange): string {
  if (change.kind === "set-mtu") return lastingMtu(change.mtu ?? 1500);
  if (change.kind === "filter-gateway") return untilNextBoot("the same change in nftables.conf");
  if (!("port" in change)) return untilNextBoot("the same change in the network configuration");
  const what = change.kind === "allow-vlan" ? `add ${change.vlan} to` : "the same change in";
  return untilNextBoot(
    `${what} bridge-port.vlans (NetworkManager), [BridgeVLAN] (systemd-networkd) or bridge-vids (ifupdown2)`,
  );
}

function commandsFor(fabric: Fabric, change: ConfigChange): readonly string[] {
  switch (change.kind) {
    case "allow-vlan":
    case "remove-vlans":
    case "set-native":
    case "set-vlans":
      return vlanLines(vlanPortOf(fabric, change.port), change.before, vlansAfter(change), change);
    case "define-vlan":
    case "undefine-vlan":
      return [];
    case "set-mtu":
      return [commandLine`ip link set dev ${change.port.port} mtu ${change.mtu ?? 1500}`];
    case "filter-gateway":
      return filterLines(fabric, change);
    case "add-gateway-address":
    case "remove-gateway-address": {
      const at = gatewayAddressOf(fabric, change.device, change.gateway, change.address);
      if (at === undefined) return [];
      const bridge = deviceOf(fabric, change.device)?.bridge ?? "br0";
      const name = `${bridge}.${at.vlan}`;
      if (change.kind === "remove-gateway-address") return [commandLine`ip link del dev ${name}`];
      return [
        commandLine`bridge vlan add dev ${bridge} vid ${at.vlan} self`,
        commandLine`ip link add link ${bridge} name ${name} ${at.mac === undefined ? [] : ["address", at.mac]} type vlan id ${at.vlan}`,
        commandLine`ip address add ${at.address}/${at.prefixLength} dev ${name}`,
        commandLine`ip link set dev ${name} up`,
      ];
    }
  }
}

interface Membership {
  readonly tagged: ReadonlySet<number>;
  readonly untagged: number | undefined;
  readonly pvid: number | undefined;
}

function vlanLines(port: string, before: PortVlans, after: PortVlans, change: ConfigChange): readonly string[] {
  // `bridge vlan add` also clears the flag "Egress Untagged" of a VLAN that the port has.
  const isUntagged = (vlan: number): boolean => before.kind === "trunk" && before.untagged?.includes(vlan) === true;
  if (change.kind === "allow-vlan" && (before.kind === "unknown" || isUntagged(change.vlan)))
    return [commandLine`bridge vlan add dev ${port} vid ${change.vlan}`];
  if (after.kind === "unknown") return [];
  const was = membership(before);
  const is = membership(after);
  const add = [...is.tagged].filter((vlan) => !was.tagged.has(vlan));
  const removed = [...was.tagged].filter((vlan) => !is.tagged.has(vlan) && vlan !== is.pvid);
  const isPvidGone = was.pvid !== undefined && was.pvid !== is.pvid && !is.tagged.has(was.pvid);
  const line = (verb: string, vlan: string, flags: readonly string[] = []): string =>
    commandLine`bridge vlan ${verb} dev ${port} vid ${vlan} ${flags}`;
  const isNativeNew = is.pvid !== undefined && (is.pvid !== was.pvid || is.untagged !== was.untagged);
  return [
    ...(isNativeNew ? [line("add", String(is.pvid), is.untagged === undefined ? ["pvid"] : ["pvid", "untagged"])] : []),
    ...rangesOf(add).map((range) => line("add", range)),
    ...rangesOf(isPvidGone && was.pvid !== undefined ? [...removed, was.pvid] : removed).map((range) =>
      line("del", range),
    ),
  ];
}

function membership(vlans: PortVlans): Membership {
  const [pvid, untagged] = [pvidOf(vlans), untaggedVlan(vlans)];
  const tagged = vlans.kind === "trunk" ? listed(vlans.trunks).filter((vlan) => vlan !== pvid) : [];
  return { tagged: new Set(tagged), untagged, pvid };
}

function filterLines(
  fabric: Fabric,
  change: Extract<ConfigChange, { readonly kind: "filter-gateway" }>,
): readonly string[] {
  const filter = gatewayFilterOf(fabric, change);
  if (filter === undefined) return [];
  const chain = `${filterName(filter.gateway.name)}-${change.port.port}`.replaceAll(/[^A-Za-z0-9]/g, "_");
  if (!change.isAdded) return [commandLine`nft delete chain bridge trunkline ${chain}`];
  const isIpv6 = filter.gateway.address.includes(":");
  const ip = isIpv6 ? "ip6" : "ip";
  const next = isIpv6 ? "ip6 nexthdr" : "ip protocol";
  const at = `iifname "${change.port.port}"${filter.tag === undefined ? "" : ` vlan id ${filter.tag}`}`;
  const matches = [
    ...filter.hellos.map(({ ipProtocol, group, udpPort }) =>
      ipProtocol === "udp" ? `${ip} daddr ${group} udp dport ${udpPort ?? 0}` : `${ip} daddr ${group} ${next} 112`,
    ),
    ...(filter.virtualMac === undefined
      ? []
      : [`ether saddr ${filter.virtualMac}`, `ether daddr ${filter.virtualMac}`]),
    ...(filter.arp === undefined ? [] : arpMatches(filter.arp.address)),
  ];
  const missing = missingParts(filter, "address").map((text) => `# ${text}`);
  if (matches.length === 0) return missing;
  return [
    ...missing,
    "nft add table bridge trunkline",
    commandLine`nft add chain bridge trunkline ${chain} ${"{ type filter hook prerouting priority -200; policy accept; }"}`,
    ...matches.map((match) => commandLine`nft add rule bridge trunkline ${chain} ${`${at} ${match} drop`}`),
  ];
}

/** Matches ARP, or neighbour discovery for IPv6 (`icmpv6 taddr`, nft(8)). */
function arpMatches(address: string): readonly string[] {
  if (!address.includes(":")) return [`arp saddr ip ${address}`, `arp daddr ip ${address}`];
  return [`icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } icmpv6 taddr ${address}`];
}
