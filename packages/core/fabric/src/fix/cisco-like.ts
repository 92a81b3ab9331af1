/** Commands that Cisco IOS, NX-OS and Arista EOS have in common. Each system supplies the others as a `Dialect`. */
import type { Fabric } from "../fabric.ts";
import type { ConfigChange } from "../config-change.ts";
import { gatewayFilterOf } from "./gateway-frames.ts";
import type { GatewayFilter } from "./gateway-frames.ts";
import { interfaceBlock, switchportLines, vlanDatabaseLines } from "./switchport.ts";
import { gatewayAddressOf, vlanPortOf } from "./target.ts";
import type { GatewayAddress } from "./target.ts";

export interface Dialect {
  readonly mtuNotes: readonly string[];
  readonly addressLines: (at: GatewayAddress, isAdded: boolean) => readonly string[];
  readonly filterLines: (filter: GatewayFilter, isAdded: boolean) => readonly string[];
}

export function ciscoLikeLines(fabric: Fabric, change: ConfigChange, dialect: Dialect): readonly string[] {
  switch (change.kind) {
    case "allow-vlan":
    case "remove-vlans":
    case "set-native":
    case "set-vlans":
      return switchportLines(fabric, change);
    case "define-vlan":
    case "undefine-vlan":
      return vlanDatabaseLines(change);
    case "set-mtu": {
      const mtu = change.mtu === undefined ? "no mtu" : `mtu ${change.mtu}`;
      return [...dialect.mtuNotes, ...interfaceBlock(vlanPortOf(fabric, change.port), [mtu])];
    }
    case "filter-gateway": {
      const filter = gatewayFilterOf(fabric, change);
      return filter === undefined ? [] : dialect.filterLines(filter, change.isAdded);
    }
    case "add-gateway-address":
    case "remove-gateway-address": {
      const at = gatewayAddressOf(fabric, change.device, change.gateway, change.address);
      return at === undefined ? [] : dialect.addressLines(at, change.kind === "add-gateway-address");
    }
  }
}

export const macRules = (filter: GatewayFilter, one: (mac: string) => string, tag = ""): readonly string[] => [
  ...filter.hellos.map(({ groupMac }) => `deny any ${one(groupMac)}${tag}`),
  ...(filter.virtualMac === undefined
    ? []
    : [`deny ${one(filter.virtualMac)} any${tag}`, `deny any ${one(filter.virtualMac)}${tag}`]),
  ...(filter.arp?.mac === undefined ? [] : [`deny ${one(filter.arp.mac)} any ${filter.arp.etherType}${tag}`]),
];

export const macListLines = (name: string, rules: readonly string[]): readonly string[] => [
  `mac access-list ${name}`,
  ...[...rules, "permit any any"].map((rule, index) => ` ${(index + 1) * 10} ${rule}`),
];
