/**
 * Arista EOS. Sources: EOS user manual, "VLAN configuration commands", "ACL command descriptions" (`deny` in a MAC list
 * takes an address with an inverse mask), "VARP". EOS applies `mtu` only to routed traffic, so the MTU of a switched
 * port is not set.
 */
import type { Fabric } from "../fabric.ts";
import { ciscoLikeLines, macListLines, macRules } from "./cisco-like.ts";
import type { ConfigChange } from "../config-change.ts";
import { missingParts } from "./gateway-frames.ts";
import type { GatewayFilter } from "./gateway-frames.ts";
import { filterName, interfaceBlock } from "./switchport.ts";
import type { GatewayAddress } from "./target.ts";

export const eosLines = (fabric: Fabric, change: ConfigChange): readonly string[] =>
  ciscoLikeLines(fabric, change, {
    mtuNotes: ["! for routed ports only: switched ports accept every size that the hardware supports"],
    addressLines,
    filterLines,
  });

function addressLines(at: GatewayAddress, isAdded: boolean): readonly string[] {
  const { gateway, address } = at;
  const version = at.isIpv6 ? "ipv6" : "ip";
  const no = isAdded ? "" : "no ";
  const name = `Vlan${at.vlan}`;
  switch (gateway.kind) {
    case "vrrp":
      return interfaceBlock(name, [`${no}vrrp ${gateway.group ?? 0} ${at.isIpv6 ? "ipv6" : "ipv4"} ${address}`]);
    case "anycast":
      return [
        // The switch has one virtual MAC address for all VLANs. Replacing it would break all other gateways.
        ...(isAdded && at.mac !== undefined
          ? [`! if "show ip virtual-router" names no MAC address yet: ip virtual-router mac-address ${at.mac}`]
          : []),
        ...interfaceBlock(name, [`${no}${version} virtual-router address ${address}`]),
      ];
    case "hsrp":
    case "glbp":
      return [
        `! EOS does not support ${gateway.kind.toUpperCase()}: gateway ${gateway.name} cannot have a member on this device`,
      ];
    case "mlag":
    case "central":
    case "proxy":
    case "static":
      return interfaceBlock(name, [`${no}${version} address ${address}/${at.prefixLength}`]);
  }
}

function filterLines(filter: GatewayFilter, isAdded: boolean): readonly string[] {
  const name = filterName(filter.gateway.name);
  const rules = macRules(filter, (mac) => `${mac} 00:00:00:00:00:00`);
  if (!isAdded)
    return [...interfaceBlock(filter.port, [`no mac access-group ${name} in`]), `no mac access-list ${name}`];
  const missing = missingParts(filter, "mac").map((text) => `! ${text}`);
  if (rules.length === 0) return missing;
  return [
    "! a port access list filters every VLAN of the port",
    ...missing,
    ...macListLines(name, rules),
    ...interfaceBlock(filter.port, [`mac access-group ${name} in`]),
  ];
}
