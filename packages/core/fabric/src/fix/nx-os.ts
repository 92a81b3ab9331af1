/**
 * Cisco NX-OS. Sources: Nexus security command references, `deny (MAC)` with its `vlan` match, `mac port access-group`,
 * `mac packet-classify` (makes MAC lists match IP frames and excludes an IP list on the same port); Nexus interfaces
 * guide, "system jumbomtu": several models accept only 1500 and the jumbo value on a layer-2 port.
 */
import type { Fabric } from "../fabric.ts";
import { ciscoLikeLines, macListLines, macRules } from "./cisco-like.ts";
import type { ConfigChange } from "../config-change.ts";
import { missingParts } from "./gateway-frames.ts";
import type { GatewayFilter } from "./gateway-frames.ts";
import { dotted, filterName, interfaceBlock } from "./switchport.ts";
import { isHsrpVersion2 } from "./target.ts";
import type { GatewayAddress } from "./target.ts";

export const nxosLines = (fabric: Fabric, change: ConfigChange): readonly string[] =>
  ciscoLikeLines(fabric, change, {
    mtuNotes: [
      "! if the switch accepts only 1500 and the system's jumbo MTU, use the jumbo MTU: show running-config all | include jumbomtu",
    ],
    addressLines,
    filterLines,
  });

function addressLines(at: GatewayAddress, isAdded: boolean): readonly string[] {
  const { gateway, address } = at;
  const group = gateway.group ?? 0;
  const version = at.isIpv6 ? "ipv6" : "ip";
  const no = isAdded ? "" : "no ";
  const name = `Vlan${at.vlan}`;
  switch (gateway.kind) {
    case "hsrp": {
      const isVersion2 = at.isIpv6 || isHsrpVersion2(gateway);
      const block = isAdded
        ? [...(isVersion2 ? ["hsrp version 2"] : []), `hsrp ${group}${at.isIpv6 ? " ipv6" : ""}`, ` ip ${address}`]
        : [`hsrp ${group}${at.isIpv6 ? " ipv6" : ""}`, ` no ip ${address}`];
      return [...(isAdded ? ["feature hsrp"] : []), ...interfaceBlock(name, block)];
    }
    case "vrrp":
      return at.isIpv6
        ? [
            ...(isAdded ? ["feature vrrpv3"] : []),
            ...interfaceBlock(name, [`vrrpv3 ${group} address-family ipv6`, ` ${no}address ${address} primary`]),
          ]
        : [
            ...(isAdded ? ["feature vrrp"] : []),
            ...interfaceBlock(name, [
              `vrrp ${group}`,
              ` ${no}address ${address}`,
              ...(isAdded ? [" no shutdown"] : []),
            ]),
          ];
    case "glbp":
      return [
        ...(isAdded ? ["feature glbp"] : []),
        ...interfaceBlock(name, [`glbp ${group}`, ` ${no}${version} ${address}`]),
      ];
    case "anycast":
      return [
        ...(isAdded && at.mac !== undefined
          ? [`! if the switch has none yet: fabric forwarding anycast-gateway-mac ${dotted(at.mac)}`]
          : []),
        ...interfaceBlock(name, [
          `${no}${version} address ${address}/${at.prefixLength}`,
          ...(isAdded ? ["fabric forwarding mode anycast-gateway"] : []),
        ]),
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
  const tag = filter.tag === undefined ? "" : ` vlan ${filter.tag}`;
  const rules = macRules(filter, (mac) => `${dotted(mac)} 0000.0000.0000`, tag);
  if (!isAdded)
    return [
      ...interfaceBlock(filter.port, [`no mac port access-group ${name}`, "no mac packet-classify"]),
      `no mac access-list ${name}`,
    ];
  const missing = missingParts(filter, "mac").map((text) => `! ${text}`);
  if (rules.length === 0) return missing;
  return [
    "! with mac packet-classify, the port does not support an IP access list",
    ...missing,
    ...macListLines(name, rules),
    ...interfaceBlock(filter.port, ["mac packet-classify", `mac port access-group ${name}`]),
  ];
}
