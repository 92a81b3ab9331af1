/**
 * Cumulus Linux with NCLU (`net add`) or NVUE (`nv set`), for the default bridge of each. A port without its own VLAN
 * list has all VLANs of the bridge, and its first own VLAN replaces them. The commands therefore set the whole list.
 */
import type { Fabric } from "../fabric.ts";
import { isSamePortVlans } from "../ports.ts";
import type { FabricEnd } from "../ports.ts";
import type { ConfigChange } from "../config-change.ts";
import { describeChange } from "./describe.ts";
import { gatewayAddressOf, portOf, vlanPortOf } from "./target.ts";
import type { Dialect, GatewayAddress } from "./target.ts";
import { listChange, rangeText, vlansAfter } from "./vlan-sets.ts";
import type { VlanChange } from "./vlan-sets.ts";

interface CommandSet {
  readonly add: string;
  readonly remove: string;
  readonly commit: string;
  readonly port: (name: string, isBond: boolean) => string;
  readonly access: string;
  readonly tagged: string;
  readonly untagged: string;
  readonly mtu: string;
  readonly bridgeVlan: string;
  readonly svi: (vlan: number) => string;
  readonly anycast: (at: GatewayAddress, isAdded: boolean) => readonly string[] | undefined;
  readonly vrrp: (at: GatewayAddress) => string;
}

const nclu: CommandSet = {
  add: "net add",
  remove: "net del",
  commit: "net commit",
  port: (name, isBond) => `${isBond ? "bond" : "interface"} ${name}`,
  access: "bridge access",
  tagged: "bridge vids",
  untagged: "bridge pvid",
  mtu: "mtu",
  bridgeVlan: "bridge bridge vids",
  svi: (vlan) => `vlan ${vlan}`,
  anycast: ({ mac, address, prefixLength, isIpv6 }) =>
    mac === undefined ? undefined : [`${isIpv6 ? "ipv6" : "ip"} address-virtual ${mac} ${address}/${prefixLength}`],
  vrrp: ({ gateway, address, prefixLength }) => `vrrp ${gateway.group ?? 0} ${address}/${prefixLength}`,
};

const nvue: CommandSet = {
  add: "nv set",
  remove: "nv unset",
  commit: "nv config apply",
  port: (name) => `interface ${name}`,
  access: "bridge domain br_default access",
  tagged: "bridge domain br_default vlan",
  untagged: "bridge domain br_default untagged",
  mtu: "link mtu",
  bridgeVlan: "bridge domain br_default vlan",
  svi: (vlan) => `interface vlan${vlan}`,
  anycast: ({ mac, address, prefixLength }, isAdded) => [
    `ip vrr address ${address}/${prefixLength}`,
    ...(isAdded && mac !== undefined ? [`ip vrr mac-address ${mac}`] : []),
    ...(isAdded ? ["ip vrr state up"] : []),
  ],
  vrrp: ({ gateway, address }) => `ip vrrp virtual-router ${gateway.group ?? 0} address ${address}`,
};

export const ncluLines: Dialect = (fabric, change) => committed(nclu, fabric, change);
export const nvueLines: Dialect = (fabric, change) => committed(nvue, fabric, change);

function committed(set: CommandSet, fabric: Fabric, change: ConfigChange): readonly string[] {
  const lines = linesOf(set, fabric, change);
  if (lines === undefined) return [`# by hand: ${describeChange(change)}`];
  return lines.length === 0 ? [] : [...lines, set.commit];
}

/** Returns undefined if no safe command is known. */
function linesOf(set: CommandSet, fabric: Fabric, change: ConfigChange): readonly string[] | undefined {
  const portText = (end: FabricEnd): string =>
    set.port(vlanPortOf(fabric, end), portOf(fabric, end)?.lag !== undefined);
  switch (change.kind) {
    case "allow-vlan":
    case "remove-vlans":
    case "set-native":
    case "set-vlans":
      return vlanLines(set, portText(change.port), change);
    case "define-vlan":
      return [`${set.add} ${set.bridgeVlan} ${change.vlan}`];
    case "undefine-vlan":
      return [`${set.remove} ${set.bridgeVlan} ${change.vlan}`];
    case "set-mtu": {
      const setting = `${portText(change.port)} ${set.mtu}`;
      return [change.mtu === undefined ? `${set.remove} ${setting}` : `${set.add} ${setting} ${change.mtu}`];
    }
    case "filter-gateway":
      return undefined;
    case "add-gateway-address":
    case "remove-gateway-address": {
      const at = gatewayAddressOf(fabric, change.device, change.gateway, change.address);
      if (at === undefined) return [];
      const isAdded = change.kind === "add-gateway-address";
      return addressSettings(set, at, isAdded)?.map(
        (setting) => `${isAdded ? set.add : set.remove} ${set.svi(at.vlan)} ${setting}`,
      );
    }
  }
}

function vlanLines(set: CommandSet, port: string, change: VlanChange): readonly string[] | undefined {
  const [before, after] = [change.before, vlansAfter(change)];
  if (before.kind === "unknown" || after.kind === "unknown") return undefined;
  if (isSamePortVlans(before, after)) return [];
  const [add, remove] = [`${set.add} ${port}`, `${set.remove} ${port}`];
  if (after.kind === "access")
    return [...(before.kind === "trunk" ? [`${remove} ${set.tagged}`] : []), `${add} ${set.access} ${after.tag}`];
  // An empty list would give the port all VLANs of the bridge, and the native VLAN is always untagged.
  if (after.trunks.length === 0 || after.isNativeTagged === true) return undefined;
  const former = before.kind === "trunk" ? before : undefined;
  if (former?.native !== undefined && after.native === undefined) return undefined;
  const { removed } = listChange(former === undefined || former.trunks === "all" ? [] : former.trunks, after.trunks);
  return [
    ...(former === undefined ? [`${remove} ${set.access}`] : []),
    after.trunks === "all" ? `${remove} ${set.tagged}` : `${add} ${set.tagged} ${rangeText(after.trunks)}`,
    ...(removed.length === 0 ? [] : [`${remove} ${set.tagged} ${rangeText(removed)}`]),
    ...(after.native === former?.native ? [] : [`${add} ${set.untagged} ${after.native}`]),
  ];
}

function addressSettings(set: CommandSet, at: GatewayAddress, isAdded: boolean): readonly string[] | undefined {
  switch (at.gateway.kind) {
    case "anycast":
      return set.anycast(at, isAdded);
    case "vrrp":
      return [set.vrrp(at)];
    case "hsrp":
    case "glbp":
      return undefined;
    case "mlag":
    case "central":
    case "proxy":
    case "static":
      return [`${at.isIpv6 && set === nclu ? "ipv6" : "ip"} address ${at.address}/${at.prefixLength}`];
  }
}
