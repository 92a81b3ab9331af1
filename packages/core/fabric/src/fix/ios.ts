/**
 * Cisco IOS and IOS XE on Catalyst switches. Sources: Catalyst command references, `switchport trunk`, `mac access-list
 * extended`, `standby`. Port access lists filter incoming frames in all VLANs of a trunk (Catalyst 3750 software
 * configuration guide, "Port ACLs"). MAC access lists match only non-IP frames.
 */
import type { Fabric } from "../fabric.ts";
import { ciscoLikeLines } from "./cisco-like.ts";
import type { ConfigChange } from "../config-change.ts";
import { missingParts } from "./gateway-frames.ts";
import type { GatewayFilter } from "./gateway-frames.ts";
import { dotted, filterName, interfaceBlock } from "./switchport.ts";
import { isHsrpVersion2 } from "./target.ts";
import type { GatewayAddress } from "./target.ts";

export function iosLines(fabric: Fabric, change: ConfigChange): readonly string[] {
  const lines = ciscoLikeLines(fabric, change, { mtuNotes: [], addressLines, filterLines });
  const isNewTrunk =
    (change.kind === "allow-vlan" || change.kind === "set-vlans") &&
    change.before.kind === "access" &&
    lines.includes(" switchport mode trunk");
  return isNewTrunk
    ? ["! if the switch also supports ISL, first: switchport trunk encapsulation dot1q", ...lines]
    : lines;
}

const addressLines = (at: GatewayAddress, isAdded: boolean): readonly string[] =>
  interfaceBlock(`Vlan${at.vlan}`, addressBlock(at, isAdded ? "" : "no "));

function addressBlock(at: GatewayAddress, no: string): readonly string[] {
  const { gateway, address } = at;
  const group = gateway.group ?? 0;
  const version = at.isIpv6 ? "ipv6" : "ip";
  if (gateway.kind === "hsrp") {
    const isVersion2 = at.isIpv6 || isHsrpVersion2(gateway);
    return [...(isVersion2 && no === "" ? ["standby version 2"] : []), `${no}standby ${group} ${version} ${address}`];
  }
  if (gateway.kind === "vrrp" || gateway.kind === "glbp")
    return [`${no}${gateway.kind} ${group} ${version} ${address}`];
  const assigned = at.isIpv6
    ? `${no}ipv6 address ${address}/${at.prefixLength}`
    : `${no}ip address ${address} ${netmask(at.prefixLength)}`;
  return at.mac === undefined ? [assigned] : [`${no}mac-address ${dotted(at.mac)}`, assigned];
}

function filterLines(filter: GatewayFilter, isAdded: boolean): readonly string[] {
  const name = filterName(filter.gateway.name);
  const isIpv6 = filter.gateway.address.includes(":");
  const family = isIpv6 ? "ipv6" : "ip";
  const attach = isIpv6 ? "ipv6 traffic-filter" : "ip access-group";
  const list = isIpv6 ? `ipv6 access-list ${name}` : `ip access-list extended ${name}`;
  const hellos = filter.hellos.map(({ ipProtocol, group, udpPort }) =>
    ipProtocol === "udp" ? ` deny udp any host ${group} eq ${udpPort ?? 0}` : ` deny 112 any host ${group}`,
  );
  const macs = [
    ...(filter.virtualMac === undefined
      ? []
      : [` deny host ${dotted(filter.virtualMac)} any`, ` deny any host ${dotted(filter.virtualMac)}`]),
    ...(filter.arp?.mac === undefined || isIpv6 ? [] : [` deny host ${dotted(filter.arp.mac)} any 0x0806 0x0000`]),
  ];
  const lists = [
    ...(hellos.length === 0
      ? []
      : [{ define: list, rules: [...hellos, ` permit ${family} any any`], attach: `${attach} ${name} in` }]),
    ...(macs.length === 0
      ? []
      : [
          {
            define: `mac access-list extended ${name}`,
            rules: [...macs, " permit any any"],
            attach: `mac access-group ${name} in`,
          },
        ]),
  ];
  const attached = interfaceBlock(
    filter.port,
    lists.map((each) => (isAdded ? each.attach : `no ${each.attach}`)),
  );
  if (!isAdded) return [...attached, ...lists.map((each) => `no ${each.define}`)];
  const missing = missingParts(filter, "mac").map((text) => `! ${text}`);
  if (lists.length === 0) return missing;
  return [
    "! a port access list filters every VLAN of the port; its MAC part only applies to frames without IP",
    ...missing,
    ...lists.flatMap((each) => [each.define, ...each.rules]),
    ...attached,
  ];
}

const netmask = (length: number): string =>
  [0, 8, 16, 24].map((shift) => 256 - 2 ** (8 - Math.min(8, Math.max(0, length - shift)))).join(".");
