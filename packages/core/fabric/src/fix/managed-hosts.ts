/**
 * Hosts of Proxmox VE and ESXi. A node of Proxmox VE gets lines for /etc/network/interfaces (interfaces(5) of
 * ifupdown2): settings of `bridge` and `ovs-vsctl` are lost at the next reload, and `pvesh set` removes the addresses
 * that it does not repeat. An uplink of a standard switch of ESXi carries all VLANs.
 */
import { commandLine } from "@trunkline/model";
import type { Fabric } from "../fabric.ts";
import type { ConfigChange } from "../config-change.ts";
import { describeChange } from "./describe.ts";
import { portOf, vlanPortOf } from "./target.ts";
import { listed, rangesOf, vlansAfter } from "./vlan-sets.ts";

export function proxmoxLines(fabric: Fabric, change: ConfigChange): readonly string[] {
  if (change.kind === "define-vlan" || change.kind === "undefine-vlan") return [];
  if (!("port" in change)) return [describeChange(change)];
  const { bridge, bridgeKind, hasOwnVlans, subinterfaces = [] } = portOf(fabric, change.port) ?? {};
  const port = vlanPortOf(fabric, change.port);
  const isOpenVswitch = bridgeKind === "open-vswitch";
  const edit = (stanza: string, setting: string): readonly string[] => [
    `on ${change.port.device}, in /etc/network/interfaces under "iface ${stanza}": ${setting}`,
    `on ${change.port.device}: ifreload -a`,
  ];
  if (change.kind === "set-mtu") return edit(port, `${isOpenVswitch ? "ovs_mtu" : "mtu"} ${change.mtu ?? 1500}`);
  const after = change.kind === "allow-vlan" || change.kind === "remove-vlans" ? vlansAfter(change) : undefined;
  if (after?.kind !== "trunk" || bridge === undefined) return [describeChange(change)];
  const ranges = rangesOf(listed(after.trunks).filter((vlan) => !subinterfaces.includes(vlan)));
  // An empty list means all VLANs.
  if (ranges.length === 0) return [describeChange(change)];
  return isOpenVswitch
    ? edit(port, `trunks=${ranges.join(",")} in ovs_options`)
    : edit(hasOwnVlans === true ? port : bridge, `bridge-vids ${ranges.join(" ")}`);
}

export function esxiLines(fabric: Fabric, change: ConfigChange): readonly string[] {
  if (change.kind === "define-vlan" || change.kind === "undefine-vlan") return [];
  const { bridge, bridgeKind, lag } = ("port" in change ? portOf(fabric, change.port) : undefined) ?? {};
  if (change.kind === "allow-vlan" && bridgeKind === "distributed")
    return [
      `in vCenter, add VLAN ${change.vlan} to the trunk range of the uplink port group of ${bridge}${lag === undefined ? "" : ", or of the LAG if it has its own range"}`,
    ];
  if (change.kind !== "set-mtu" || bridge === undefined) return [describeChange(change)];
  const mtu = change.mtu ?? 1500;
  if (bridgeKind === "distributed") return [`in vCenter, set the MTU of the distributed switch ${bridge} to ${mtu}`];
  return [
    `on ${change.port.device}: ${commandLine`esxcli network vswitch standard set --vswitch-name=${bridge} --mtu=${mtu}`}`,
  ];
}
