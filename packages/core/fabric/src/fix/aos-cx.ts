/**
 * Aruba AOS-CX. `vlan trunk allowed` adds to the list of a trunk, and its `no` form removes from the list. A trunk
 * carries its native VLAN only if the list contains it. The MTU is a setting of the ports, not of their LAG.
 */
import type { Fabric } from "../fabric.ts";
import type { PortVlans } from "../ports.ts";
import type { ConfigChange } from "../config-change.ts";
import { describeChange } from "./describe.ts";
import { interfaceBlock, vlanDatabaseLines } from "./switchport.ts";
import { gatewayAddressOf, vlanPortOf } from "./target.ts";
import type { GatewayAddress } from "./target.ts";
import { listChange, passing, rangeChunks, vlansAfter } from "./vlan-sets.ts";

export function aosCxLines(fabric: Fabric, change: ConfigChange): readonly string[] {
  switch (change.kind) {
    case "allow-vlan":
    case "remove-vlans":
    case "set-native":
    case "set-vlans": {
      const name = vlanPortOf(fabric, change.port).replace(/^lag(?=\d)/, "lag ");
      if (change.kind === "allow-vlan" && change.before.kind === "unknown")
        return interfaceBlock(name, [`vlan trunk allowed ${change.vlan}`]);
      return interfaceBlock(name, vlanLines(change.before, vlansAfter(change)));
    }
    case "define-vlan":
    case "undefine-vlan":
      return vlanDatabaseLines(change);
    case "set-mtu":
      return interfaceBlock(change.port.port, [change.mtu === undefined ? "no mtu" : `mtu ${change.mtu}`]);
    case "filter-gateway":
      return [`! with an access list: ${describeChange(change)}`];
    case "add-gateway-address":
    case "remove-gateway-address": {
      const at = gatewayAddressOf(fabric, change.device, change.gateway, change.address);
      return at === undefined ? [] : addressLines(at, change.kind === "add-gateway-address");
    }
  }
}

function vlanLines(before: PortVlans, after: PortVlans): readonly string[] {
  if (after.kind === "unknown") return [];
  if (after.kind === "access")
    return before.kind === "access" && before.tag === after.tag ? [] : [`vlan access ${after.tag}`];
  const former = before.kind === "trunk" ? before : undefined;
  const isSameNative = former?.native === after.native && former?.isNativeTagged === after.isNativeTagged;
  const native =
    isSameNative || after.native === undefined
      ? []
      : [`vlan trunk native ${after.native}${after.isNativeTagged === true ? " tag" : ""}`];
  if (after.trunks === "all") return [...(former?.trunks === "all" ? [] : ["vlan trunk allowed all"]), ...native];
  const { added, removed } = listChange(former === undefined ? [] : passing(former), passing(after));
  return [
    ...rangeChunks(added).map((list) => `vlan trunk allowed ${list}`),
    ...native,
    ...rangeChunks(removed).map((list) => `no vlan trunk allowed ${list}`),
  ];
}

function addressLines(at: GatewayAddress, isAdded: boolean): readonly string[] {
  const { gateway, address } = at;
  const version = at.isIpv6 ? "ipv6" : "ip";
  const no = isAdded ? "" : "no ";
  const name = `vlan ${at.vlan}`;
  switch (gateway.kind) {
    case "vrrp":
      return interfaceBlock(name, [
        `vrrp ${gateway.group ?? 0} address-family ${at.isIpv6 ? "ipv6" : "ipv4"}`,
        ` ${no}address ${address} primary`,
        ...(isAdded ? [" no shutdown"] : []),
      ]);
    case "anycast":
      return interfaceBlock(name, [
        ...(isAdded && at.mac !== undefined ? [`active-gateway ${version} mac ${at.mac}`] : []),
        `${no}active-gateway ${version} ${address}`,
      ]);
    case "hsrp":
    case "glbp":
      return [
        `! AOS-CX does not support ${gateway.kind.toUpperCase()}: gateway ${gateway.name} cannot have a member on this device`,
      ];
    case "mlag":
    case "central":
    case "proxy":
    case "static":
      return interfaceBlock(name, [`${no}${version} address ${address}/${at.prefixLength}`]);
  }
}
