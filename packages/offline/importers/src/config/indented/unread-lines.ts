/**
 * Finds the lines that may stop a VLAN and that no reader understands. In switched ports, SVIs, VLANs and the settings
 * of a pair, every line must be known. At the top level, this holds for the lines that name a VLAN.
 */
import { parseVlans, vlanRange } from "@trunkline/fabric";
import { unreadIn } from "../switch-config.ts";
import type { FilterConfig, InterfaceConfig, SwitchConfig } from "../switch-config.ts";
import type { Line } from "../text/saved-lines.ts";
import type { Block } from "./blocks.ts";

const beginsWith = (...groups: readonly string[]): RegExp =>
  new RegExp(`^(?:no |default )?(?:${[...groups, "exit|end|description|do|wr|write|copy|vsx-sync"].join("|")})\\b`);

/** The lines of an interface that port-features.ts reads, or that leave the frames of a VM alone. */
const ofInterfaces = beginsWith(
  "cdp|lldp|udld|logging|log|snmp|load-interval|sflow|flow|ptp|ntp|rmon|beacon|bfd|counters?|statistics|macro description|comment|keepalive|mop|datalink|et-analytics|queue-monitor|hardware counter",
  "speed|duplex|negotiat\\w+|mdix|fec|error-co\\w+|flow-?control|media-type|medium|transceiver|link|link-debounce|carrier-delay|dampening|power|poe|energywise|eee|phy|bandwidth|delay|mtu",
  "service-policy|service-profile|mls qos|qos|auto qos|trust|priority-flow-control|priority-queue|[sw]rr-queue|queue-set|hold-queue|(?:uc-|mc-)?tx-queue|priority|random-detect|shape|dcbx|ets|storm-control|rate-limit|apply qos",
  "lacp|port-channel|channel-protocol|hash|vpc orphan-port|fex associate|evpn|route-target import|designated-forwarder|df-election|ethernet-segment|system-mac|identifier|redundancy all-active|state enabled|max-ports",
  "spanning-tree|loop-protect|vtp|mvrp|switchport (?:nonegotiate|port-security|host|autostate|priority|block multicast|trunk (?:encapsulation|pruning)|dot1q ethertype|tap|tool|phone|voice|device-tracking)|device-tracking",
  "ip(?! verify source| source-lockdown| (?:port )?access-group| admission)|ipv6|arp|pim|isis|ospfv3|mpls|autostate|management|mac-address|mac address virtual-router|active-gateway|vsx|fabric forwarding|track|l3-\\w+",
);
const ofVlans = beginsWith(
  "name|vn-segment|trunk group|state|shutdown|mode ce|voice|ip (?:igmp|flow)|ipv6|dhcpv[46]-snooping|client track|member (?:evpn-instance|vni)|service-policy|device-tracking|datalink|[\\d,-]+",
);
const ofPairs = beginsWith(
  "peer-\\w+|role|system-\\w+|domain-id|local-interface|keepalive|inter-switch-link|auto-recovery|delay|reload-delay|linkup-delay-timer|ip arp|ipv6 nd|layer3|graceful|dual-\\w+|heartbeat-interval|primary-priority|fast-convergence|split-recovery|config-sync|track|self-isolation|mac-address|shutdown",
);
const namingVlans = beginsWith(
  "vlan (?:\\d+|filter|access-map|dot1q|configuration|internal|group)|interface|spanning-tree|ip|ipv6|otv site-vlan|monitor|mac[ -]address-table (?:aging-time|notification)|snmp-server|logging|ntp|tacacs|radius|sflow|track|lldp|errdisable|passive-interface|switchport|instance|name|alias|sh|show|system vlan long-name",
);

/** @param lines the lines of the interface that chose neither its VLANs nor its addresses. */
export function noteUnreadPort(
  { unreadLines, interfaces, filters }: SwitchConfig,
  port: InterfaceConfig,
  lines: readonly Line[],
): void {
  const { name, role, vlan, parent = name } = port;
  const isSvi = role === "svi" && vlan !== undefined;
  if (
    port.isShutDown === true ||
    !(isSvi || ((role === "port" || role === "lag") && (interfaces.get(parent) ?? port).vlans.kind !== "routed"))
  )
    return;
  // Access lists of an SVI are firewall rules: they do not touch bridged frames.
  for (const { text, number } of lines)
    if (isSvi ? !/access-(?:group|list)/.test(text) : !appliesOpenList(filters, text))
      unreadLines.push({
        ...unreadIn(`in ${name}`, number, text),
        ...(isSvi ? { vlans: vlanRange(vlan) } : { port: name }),
      });
}

/** A feature that is turned off drops no frames. */
export const isHarmlessAtPort = (text: string): boolean =>
  ofInterfaces.test(text) || /^no (?!channel-group|lag|vpc|mlag)/.test(text);

export function noteUnreadBlocks(
  { unreadLines, interfaces, filters, platform }: SwitchConfig,
  blocks: readonly Block[],
): void {
  const names = blocks.filter(({ text }) => /^hostname \S+$/.test(text));
  const second = names.find(({ text }) => text !== names[0]?.text);
  if (second !== undefined)
    unreadLines.push({
      text: "has a second host name, so its file may mix two switches",
      command: "hostname",
      line: second.number,
    });
  for (const block of blocks) {
    const { text, children } = block;
    if (text.startsWith("interface ")) continue;
    const list = /(?:^| )vlan(?: configuration)? (\d[\d,-]*)/.exec(text)?.[1];
    const known = /^vlan (?:configuration )?\d/.test(text)
      ? ofVlans
      : /^(?:vpc domain|mlag conf|vsx$)/.test(text)
        ? ofPairs
        : undefined;
    const add = (line: Line): void => {
      unreadLines.push({
        ...unreadIn(list === undefined ? "about its pair" : "about a VLAN", line.number, line.text),
        vlans: parseVlans(list ?? ""),
      });
    };
    if (known !== undefined)
      for (const child of children) if (!known.test(child.text) && !appliesOpenList(filters, child.text)) add(child);
    if (known === undefined && list !== undefined && !namingVlans.test(text)) add(block);
  }
  for (const { name, vlans, accessLists = {}, accessListLine = 0, isShutDown } of interfaces.values())
    if (
      vlans.kind !== "routed" &&
      isShutDown !== true &&
      Object.entries(accessLists).some(([kind, list]) => !passesHosts(filters, `${kind} ${list}`))
    )
      unreadLines.push({
        text: `has an access list at ${name} that may drop the frames of VMs`,
        command: platform === "aos-cx" ? "apply access-list" : "access-group",
        line: accessListLine,
        port: name,
      });
  for (const { kind, name, vlans, line } of filters.applied) {
    const entries = filters.maps.get(name) ?? [];
    const open = entries.findIndex(({ drops, lists }) => !drops && lists.every((list) => passesHosts(filters, list)));
    const isNarrow = entries
      .slice(0, open)
      .every(
        ({ drops, lists }) =>
          !drops ||
          (lists.length > 0 &&
            lists.every(
              (list) => filters.lists.get(list)?.every((rule) => rule[0] === "deny" || isNarrowRule(rule)) === true,
            )),
      );
    if (kind === "map" && (open < 0 || !isNarrow))
      unreadLines.push({
        text: "has a VLAN filter that may drop the frames of VMs",
        command: "vlan filter",
        line,
        vlans,
      });
  }
}

/** True for a rule about single services, multicast or the MAC addresses of gateways. */
const isNarrowRule = (words: readonly string[]): boolean =>
  / (?:eq |(?:112|vrrp|igmp|pim|ospf) |22[4-9]\.|0000\.(?:0c07|0c9f|5e00)\.|0007\.b4)/i.test(words.join(" "));

/** True if the line applies an access list that lets the frames of VMs pass, in any direction. */
function appliesOpenList(filters: FilterConfig, text: string): boolean {
  const [, kind, name] =
    /^(ip|mac) (?:port )?access-group (\S+)(?: in| out)?$/.exec(text) ??
    /^apply access-list (ip|mac) (\S+) (?:in|out)$/.exec(text) ??
    [];
  return name !== undefined && passesHosts(filters, `${kind} ${name}`);
}

function passesHosts({ lists }: FilterConfig, name: string): boolean {
  const decisive = lists
    .get(name)
    ?.find((rule) =>
      rule[0] === "deny" ? !isNarrowRule(rule) : /^permit (?:ip |any )?any any(?: log)?$/.test(rule.join(" ")),
    );
  return decisive?.[0] === "permit";
}
