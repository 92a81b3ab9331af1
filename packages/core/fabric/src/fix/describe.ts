import { nativeText } from "./vlan-text.ts";
import { endName } from "../ports.ts";
import type { PortVlans } from "../ports.ts";
import type { ConfigChange } from "../config-change.ts";
import { rangeText } from "./vlan-sets.ts";

export const describeChange = (change: ConfigChange): string =>
  `${"port" in change ? endName(change.port) : change.device}: ${settingText(change)}`;

export function settingText(change: ConfigChange): string {
  switch (change.kind) {
    case "allow-vlan":
      return `allow VLAN ${change.vlan}`;
    case "remove-vlans":
      return `remove VLAN ${rangeText(change.vlans)}`;
    case "set-native":
      return `native VLAN ${change.vlan}`;
    case "set-vlans":
      return vlansText(change.vlans);
    case "define-vlan":
      return `define VLAN ${change.vlan}`;
    case "undefine-vlan":
      return `delete VLAN ${change.vlan}`;
    case "set-mtu":
      return change.mtu === undefined ? `default MTU` : `MTU ${change.mtu}`;
    case "filter-gateway":
      return `${change.isAdded ? "drop" : "let through"} ${change.what.join(", ")} of gateway ${change.gateway}`;
    case "add-gateway-address":
      return `add address ${change.address} of gateway ${change.gateway}`;
    case "remove-gateway-address":
      return `remove address ${change.address} of gateway ${change.gateway}`;
  }
}

function vlansText(vlans: PortVlans): string {
  switch (vlans.kind) {
    case "access":
      return `access VLAN ${vlans.tag}`;
    case "trunk": {
      const list = vlans.trunks === "all" ? "all VLANs" : `VLANs ${rangeText(vlans.trunks) || "none"}`;
      return `trunk with ${list}${nativeText(vlans)}`;
    }
    case "unknown":
      return "unknown VLANs";
  }
}
